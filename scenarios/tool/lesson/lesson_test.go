package lesson

import (
	"slices"
	"strings"
	"testing"

	"schism/scenarios/tool/recording"
)

// first is an experiment without Classroom, as in links of version 1.
func first(protocol string) Experiment {
	return Experiment{Protocol: protocol, Servers: 5, Seed: 1, Seconds: 9,
		Schedule: "2.74169s split {n1 n5 c1} | {n2 n3 n4 c2}\n6.121565s heal\n",
		Work:     [][]string{{"2.9s put z 1.6"}, {"970ms put y 2.3", "3.9s put x 2.7"}}}
}

// TestSplitFreezesTheTwo checks what the page shows first: the client that is cut off with two servers waits until the
// heal, and the one with three gets its answer before.
func TestSplitFreezesTheTwo(t *testing.T) {
	for _, protocol := range []string{"raft", "zab"} {
		x := first(protocol)
		r, err := x.Run()
		if err != nil {
			t.Fatal(err)
		}
		heal := r.Cuts[len(r.Cuts)-1].At
		if z := find(t, r, "1.6"); z.Return >= 0 && z.Return < heal && z.Outcome == "ok" {
			t.Errorf("%s: the write of c1 is done at %v, before the heal at %v", protocol, z.Return, heal)
		}
		if w := find(t, r, "2.7"); w.Outcome != "ok" || w.Return > heal {
			t.Errorf("%s: the write of c2 is %s at %v, want ok before %v", protocol, w.Outcome, w.Return, heal)
		}
	}
}

// find returns the operation that writes value.
func find(t *testing.T, r *recording.Recording, value string) recording.Op {
	t.Helper()
	i := slices.IndexFunc(r.Ops, func(o recording.Op) bool { return strings.HasSuffix(o.Text, " "+value) })
	if i < 0 {
		t.Fatalf("no operation writes %s: %v", value, r.Ops)
	}
	return r.Ops[i]
}

// TestCallsAreRefused checks the lines that the page would otherwise show as faults, but never carry out.
func TestCallsAreRefused(t *testing.T) {
	for _, line := range []string{"1s call put x 1", "1s call get x at n2", "1s end"} {
		x := first("raft")
		x.Schedule = line
		if _, err := x.Run(); err == nil || !strings.Contains(err.Error(), "cannot have") {
			t.Errorf("%q has the error %v", line, err)
		}
	}
}
