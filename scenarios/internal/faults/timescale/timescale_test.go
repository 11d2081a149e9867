package timescale

import (
	"strings"
	"testing"
	"time"

	"schism/nemesis"
)

func TestFactorCoversTheFailover(t *testing.T) {
	const s = time.Second
	for failover, want := range map[time.Duration]int{0: 1, 2 * s: 1, 2*s + 1: 2, 4 * s: 2, 6 * s: 4, 9 * s: 8,
		time.Hour: 8} {
		if got := FactorFor(failover); got != want {
			t.Errorf("%v: got %d, want %d", failover, got, want)
		}
	}
}

func TestOnlyTheFourFactorsAreRead(t *testing.T) {
	for text, isValid := range map[string]bool{"1": true, "8": true, "0": false, "3": false, "-2": false, "": false} {
		if _, err := Parse(text); (err == nil) != isValid {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestStretch(t *testing.T) {
	for _, tt := range []struct{ entry, want string }{
		{"3s split leader | rest", "12s split leader | rest"},
		{"1s rule delay * by 1s from * to * for 2s", "4s rule delay * by 4s from * to * for 8s"},
		{"1s stall goroutine n1 draw 7 for 1s", "4s stall goroutine n1 draw 7 for 4s"},
		{"1s stall goroutine n1 new 7 after 1s for 1s", "4s stall goroutine n1 new 7 after 4s for 4s"},
		{"5ms when wrote since 2s before 3s crash n1", "5ms when wrote since 8s before 12s crash n1"},
		{"1.2s after leader-elected before 9s heal", "4.2s after leader-elected before 36s heal"},
		{"0s when wrote before 9s rule drop * from * to * for 300ms",
			"0s when wrote before 36s rule drop * from * to * for 600ms"},
	} {
		schedule, err := nemesis.ParseSchedule(tt.entry)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.TrimSpace(Stretch(schedule, 4).String()); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
		if got := strings.TrimSpace(schedule.String()); got != tt.entry {
			t.Errorf("the original has become %q", got)
		}
	}
}

func TestFaultsThatEndByThemselvesLastLonger(t *testing.T) {
	const s = time.Second
	for _, tt := range []struct{ fault, want nemesis.Fault }{
		{nemesis.Clog{For: s}, nemesis.Clog{For: 2 * s}},
		{nemesis.FillDisk{In: s}, nemesis.FillDisk{In: 2 * s}},
		{nemesis.SlewWall{By: s, Over: s}, nemesis.SlewWall{By: s, Over: 2 * s}},
		{nemesis.RestoreDisk{AsOf: s}, nemesis.RestoreDisk{AsOf: 2 * s}},
		{nemesis.Slow{Min: s, Max: s}, nemesis.Slow{Min: s, Max: s}},
	} {
		if got := Stretch(nemesis.Schedule{{Do: tt.fault}}, 2)[0].Do; got.String() != tt.want.String() {
			t.Errorf("got %v, want %v", got, tt.want)
		}
	}
}
