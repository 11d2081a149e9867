package interruptions

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/sim"
)

// fakeFailure fails if a run has all needed interruptions, each at least as long.
type fakeFailure struct {
	left, needed []Interruption
	runs, budget int
}

func (f *fakeFailure) Left() []Interruption { return f.left }

func (f *fakeFailure) Spent() bool { return f.runs >= f.budget }

func (f *fakeFailure) Try(list []Interruption) bool {
	if f.Spent() {
		return false
	}
	f.runs++
	for _, n := range f.needed {
		serves := func(i Interruption) bool { return i.identity() == n.identity() && i.Delay >= n.Delay }
		if !slices.ContainsFunc(list, serves) {
			return false
		}
	}
	f.left = list
	return true
}

// many returns interruptions in three processes and at 20 places. Every hundredth is a delay.
func many(count int) (list []Interruption) {
	for n := range count {
		i := Interruption{Node: sim.Server(1 + n%3), Incarnation: 1, Point: int64(n / 3)}
		i.Place = fmt.Sprint("at main.go:", n%20)
		if n%100 == 0 {
			i.Delay = 80 * time.Millisecond
		}
		list = append(list, i)
	}
	return list
}

func TestMinimizeLeavesTheNeededSwitches(t *testing.T) {
	all := many(3000)
	for _, needed := range [][]Interruption{nil, {all[1]}, {all[2999]}, {all[77], all[1502]}} {
		f := &fakeFailure{left: all, needed: needed, budget: 70}
		Minimize(f)
		if diff := cmp.Diff(Lines(needed), Lines(f.left)); diff != "" {
			t.Errorf("after %d runs (-want +got):\n%s", f.runs, diff)
		}
	}
}

func TestMinimizeShortensADelay(t *testing.T) {
	all := many(3000)
	for _, least := range []time.Duration{Overtake, 30 * time.Millisecond} {
		needed := all[700]
		needed.Delay = least
		f := &fakeFailure{left: all, needed: []Interruption{needed}, budget: 70}
		Minimize(f)
		if len(f.left) != 1 || f.left[0].Delay > least+least/4 {
			t.Errorf("a delay of %v is needed, and these are left: %v", least, f.left)
		}
	}
}

// overtakable also fails with a single delay at the point of its last needed switch.
type overtakable struct{ fakeFailure }

func (f *overtakable) Try(list []Interruption) bool {
	last := f.needed[len(f.needed)-1]
	last.Delay = Overtake
	if slices.Equal(list, []Interruption{last}) {
		f.left = list
		return true
	}
	return f.fakeFailure.Try(list)
}

func TestMinimizeReplacesSwitchesByOneDelay(t *testing.T) {
	all := many(90)
	f := &overtakable{fakeFailure{left: all, needed: []Interruption{all[3], all[40], all[41]}, budget: 100}}
	Minimize(f)
	if len(f.left) != 1 {
		t.Errorf("these are left: %v", f.left)
	}
}

func TestMinimizeEndsWithItsBudget(t *testing.T) {
	all := many(3000)
	f := &fakeFailure{left: all, needed: all[5:6], budget: 4}
	Minimize(f)
	if len(f.left) <= 1 || len(f.left) == len(all) {
		t.Errorf("4 runs leave %d of %d interruptions", len(f.left), len(all))
	}
}

func TestDistinctKeepsProcessesAndKindsApart(t *testing.T) {
	first := Interruption{Node: sim.Server(1), Incarnation: 1, Point: 7}
	restarted, delay := first, first
	restarted.Incarnation = 2
	delay.Delay = time.Second
	want := []Interruption{first, restarted, delay}
	if diff := cmp.Diff(want, Distinct(slices.Concat(want, want))); diff != "" {
		t.Error(diff)
	}
}

func TestLinesParseBack(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := Interruption{
			Node:        sim.Server(rapid.IntRange(1, 9).Draw(t, "node")),
			Incarnation: rapid.IntRange(1, 1000).Draw(t, "incarnation"),
			Point:       rapid.Int64().Draw(t, "point"),
			Delay:       time.Duration(rapid.Int64Min(0).Draw(t, "delay")),
			Place:       rapid.SampledFrom([]string{"", "at my store.go:31", "before fsync"}).Draw(t, "place"),
		}
		if got, err := Parse(want.String()); got != want || err != nil {
			t.Errorf("%q is read as %+v, %v", want, got, err)
		}
	})
}

var badLines = []string{"", "n1", "x1 incarnation 1 point 5 switch", "n1 incarnation 0 point 5 switch",
	"n1 incarnation 1 point z switch", "n1 incarnation 1 point 5 delay", "n1 incarnation 1 point 5 delay -1s",
	"n1 incarnation 1 point 5 jump", "n1 life 1 point 5 switch"}

func TestParseRefusesBadLines(t *testing.T) {
	for _, line := range badLines {
		if i, err := Parse(line); err == nil {
			t.Errorf("%q is read as %v", line, i)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, line := range append(badLines, "n2 incarnation 3 point 5f delay 5ms at a.go:1") {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		i, err := Parse(line)
		if err != nil {
			return
		}
		if again, err := Parse(i.String()); again != i || err != nil {
			t.Errorf("%q is read as %+v, and then as %+v, %v", line, i, again, err)
		}
	})
}
