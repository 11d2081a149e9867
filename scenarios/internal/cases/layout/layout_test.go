package layout

import (
	"testing"
	"time"

	"schism/nemesis"
	"schism/sim"
)

func TestMaskRemovesOnlyTheSelectorOfAStall(t *testing.T) {
	const want = "stall goroutine n1 across restarts for 1s then crash"
	schedule, err := nemesis.ParseSchedule("0s stall goroutine n1 draw 1 for 1s")
	if err != nil {
		t.Fatal(err)
	}

	fault := schedule[0].Do.(nemesis.StallGoroutine)
	for _, fault.Stall = range []sim.Stall{
		{At: "a.go:1"},
		{At: "grammar.y:10", From: "b.go:2", Pass: 3},
		{Draw: 4711, Pass: 1},
		{Draw: 2, NewAfter: 1500 * time.Microsecond},
	} {
		fault.Stall.For = time.Second
		fault.Stall.Crash = true
		fault.Stall.AcrossRestarts = true
		if got := (Mask{}).MaskFault(fault.String()); got != want {
			t.Errorf("%s: got %q, want %q", fault, got, want)
		}
	}
}

func TestMaskRemovesOnlyNamesThatMayHaveAPlace(t *testing.T) {
	for _, tt := range []struct {
		kind       sim.EffectKind
		name, want string
	}{
		{sim.EffectExit, "exit status 1 after the log line: main.go:7: no space", ""},
		{sim.EffectMark, "main-go-12", ""},
		{sim.EffectMark, "leader-elected", "leader-elected"},
		{sim.EffectRemove, "main-go-12", "main-go-12"},
	} {
		if got := (Mask{}).MaskName(tt.kind, tt.name); got != tt.want {
			t.Errorf("%v %q: got %q, want %q", tt.kind, tt.name, got, tt.want)
		}
	}
}
