package promise

import (
	"strings"
	"testing"
	"time"

	"schism/nemesis"
)

func TestClaimSaysWhatItAllows(t *testing.T) {
	w := &Workload{Model: "kv", Promises: []Promise{
		{UpTo: NoFaults, Level: "linearizable"},
		{UpTo: Pauses, Level: "local-reads"},
		{UpTo: Crashes, Level: "local-reads", MayLose: Unacknowledged},
		{UpTo: PowerLosses, Level: "eventual", MayLose: time.Second},
		{UpTo: DiskErrors, Level: Convergent},
	}}
	for class, want := range map[Class]string{
		NoFaults: "linearizable",
		Network:  "local-reads (reads may be stale)",
		Crashes:  "local-reads (reads may be stale, and a crash may lose only unacknowledged updates)",
		PowerLosses: "eventual (reads may be stale, and an acknowledged write may be lost to an older one, and a " +
			"power failure may lose the last 1s)",
		DiskErrors: "convergent (acknowledged writes may be lost)",
	} {
		if got := w.Claim(class); got != want {
			t.Errorf("%s: got %q, want %q", class, got, want)
		}
	}
	w.HasFewKeys = true
	if strings.Contains(w.Claim(NoFaults), "few keys") || !strings.Contains(w.Claim(Network), "few keys") {
		t.Errorf("with few keys: %q and %q", w.Claim(NoFaults), w.Claim(Network))
	}
}

func TestEveryAssumptionHasACaveat(t *testing.T) {
	for takes := nemesis.Takes(1); takes.String() != "Takes(?)"; takes <<= 1 {
		if FaultCaveat(takes) == "" {
			t.Errorf("%v has none", takes)
		}
	}
	for untested, want := range map[nemesis.Takes]string{
		0:               "",
		Pauses.Above():  "writes lost in a crash or a disk error go unnoticed",
		Crashes.Above(): "writes lost in a power failure or a disk error go unnoticed",
	} {
		if got := FaultCaveat(untested); got != want {
			t.Errorf("%v: got %q, want %q", untested, got, want)
		}
	}
}

func TestClausesNameTheClassesOfEachClaim(t *testing.T) {
	crashes := Check{Claim: "a", Class: Crashes, Struck: nemesis.TakesProcesses}
	for _, tt := range []struct {
		runs Checked
		want string
	}{
		{nil, ""},
		{Checked{{Claim: "a"}}, "no run has checked a"},
		{Checked{{Claim: "a"}, {Claim: "a", Class: NoFaults}}, "checked a without faults"},
		{Checked{crashes, {Claim: "a", Class: NoFaults}, {Claim: "a", Class: Network}},
			"checked a under network faults and crashes"},
		{Checked{crashes, {Claim: "b", Class: Pauses}, {Claim: "b", Class: Network}},
			"checked b under network faults, pauses and clocks; checked a under crashes"},
	} {
		if got := strings.Join(Checked(nil).Add(tt.runs).Add(tt.runs).Clauses(), "; "); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}
