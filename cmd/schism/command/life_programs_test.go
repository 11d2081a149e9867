//go:build expensive && linux

package command_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/services"
)

func TestLivesOfCasesOfPrograms(t *testing.T) {
	checkLives(t, programLives, programStore(t)).require(t, "present: fails")
}

// programStore returns the store in testdata/cabinet. Its edits are switches too, so that all revisions share a build.
func programStore(t *testing.T) bugStore {
	source, err := os.ReadFile("testdata/cabinet/main.go")
	if err != nil {
		t.Fatal(err)
	}
	before, _, _ := strings.Cut(string(source), "// AIM")
	crash := fmt.Sprintf("1s stall goroutine n1 at main.go:%d pass 2 for 1ms then crash", 1+strings.Count(before, "\n"))

	systems := map[string]scenarios.System{}
	return bugStore{
		bugs: []lifeBug{
			{"tears", "linearizability", crash, "renamed new-caller new-outer-caller"},
			{"hangs", "hang:shutdown", "2s provoke n1 sigterm", "unbounded patient"},
		},
		edits:   []string{"renamed", "unbounded", "patient", "may-lose", "new-caller", "new-outer-caller"},
		servers: "1",
		system: func(r revision) scenarios.System {
			words := slices.Sorted(maps.Keys(r))
			words = slices.DeleteFunc(words, func(w string) bool { return !r[w] || strings.HasPrefix(w, "known-") })
			key := strings.Join(words, " ")
			if _, isBuilt := systems[key]; !isBuilt {
				y := cabinetCluster(r, key).System(t)
				y.Cost = 40
				systems[key] = y
			}
			return systems[key]
		},
	}
}

func cabinetCluster(r revision, words string) programs.Cluster {
	server := programs.Program{Package: "./testdata/cabinet", StopsWithin: 3 * time.Second,
		Env: []string{"REVISION=" + words, "MODE={" + r.setting() + "}"},
		Log: programs.Log{Marks: map[string]string{"tears": "tears$", "hangs": "hangs$"}}}
	switch {
	case r["unbounded"]:
		server.StopsWithin = 0
		server.MayIgnoreSIGTERM = true
	case r["patient"]:
		server.StopsWithin = 2 * time.Minute
	}

	clients := programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key} {value}", Workload: lifeWorkload(r)}
	clients.Workload.Keys = []int{2} // a torn file must have had a value
	clients.Workload.Promises[0].UpTo = services.Crashes
	return programs.Cluster{Server: server, Clients: clients, Sizes: []int{1},
		Settings: map[string][]string{r.setting(): {"safe", "fast"}}}
}

func TestCaseFollowsItsCaller(t *testing.T) {
	s := newStory(t, programStore(t), 0, "")
	for _, words := range []string{"tears new-caller", "tears new-outer-caller", "moved-window"} {
		s.expect(words, "replay DIR/bug.txtar", 4, "still fails")
		s.expect(words, "replay DIR/cases", 1, "linearizability")
	}
	s.expect("new-caller new-outer-caller", "replay DIR/cases", 0, "passed")
	s.expect("tears known-tears new-outer-caller", "replay DIR/cases", 3, "weakened: a known finding hides")
	s.expect("other-caller", "replay DIR/cases", 3, "weakened: the stall in write .* called in store")
	s.expect("other-caller", "replay DIR/bug.txtar", 4, "missed its fault")

	// Older cases do not record the caller.
	s.edit("cases/bug.txtar", "; called from .*", "")
	s.expect("tears new-caller", "replay DIR/cases", 1, "linearizability")
}

func TestCaseNeedsItsBound(t *testing.T) {
	s := newStory(t, programStore(t), 1, "")
	const needs = "it needs the check Program.StopsWithin, which "
	s.expect("hangs unbounded", "replay DIR/bug.txtar", 4, "no verdict: .*"+needs+"none")
	s.expect("hangs unbounded", "save DIR/bug.txtar -o DIR/blind.txtar", 3, "weakened: "+needs+"none")
	s.expect("hangs patient", "replay DIR/cases", 3, "weakened: "+needs+"now allows 2m0s instead of 3s")
	s.expect("hangs", "hunt store/calm --seeds 1", 0, "^  Program.StopsWithin: no server")

	// Older cases do not record the check.
	s.edit("cases/bug.txtar", "^needs check .*", "")
	s.expect("hangs unbounded", "replay DIR/cases", 3, "weakened: "+needs+"none")
	s.expect("", "replay DIR/cases", 0, "passed")
}

// The answer 202 leaves the outcome of a write open. The bug does not depend on that.
func TestCaseOutlivesAnOpenOutcome(t *testing.T) {
	setUpLives(t)
	s := &story{T: t, store: programStore(t), dir: t.TempDir()}
	faults := "500ms call put later 5; " + s.store.bugs[1].faults + "; 3s recover"
	if err := os.WriteFile(s.dir+"/faults", []byte(faults), 0o666); err != nil {
		t.Fatal(err)
	}

	s.expect("hangs accepts", "save store/calm --faults @DIR/faults -o DIR/bug.txtar", 0, "hang:shutdown$")
	s.expect("accepts", "save DIR/bug.txtar -o DIR/cases/", 0, "guards against hang:shutdown$")
	s.expect("", "replay DIR/cases", 0, "passed")
	s.expect("hangs", "replay DIR/cases", 1, "is back")
}

func TestOnlyANeededStallCanMiss(t *testing.T) {
	var stalls string
	for draw := range 40 {
		stalls += fmt.Sprintf("; 1200ms stall goroutine n1 draw %d for 1ms", draw+1)
	}
	s := newStory(t, programStore(t), 1, stalls)
	const unshrunk = "store-calm-1-hang-shutdown.txtar"
	s.expect("hangs", "shrink DIR/"+unshrunk+" --runs 2 --time 0 --workers 1 -o DIR/partly.txtar", 3, "")

	const passes = "no longer fails: .*that the failure may not need"
	s.expect("other-caller", "replay DIR/"+unshrunk, 4, passes)
	s.expect("other-caller", "replay DIR/partly.txtar", 4, "no longer fails")
	s.edit(unshrunk, "^hits ", "needs ")
	s.expect("other-caller", "replay DIR/"+unshrunk, 4, "missed its fault")
}
