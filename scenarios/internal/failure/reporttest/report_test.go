//go:build expensive

// Package reporttest tests the packages explain and recording on whole runs. It has only tests.
//
// These tests import the package scenarios, which imports both. Beside the internal tests of either package, they would
// make go test compile scenarios and the lesson a second time.
package reporttest

import (
	"math"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/services"
)

// caseOf returns a case of three servers, in which only the answers are checked.
func caseOf(t *testing.T, server newServer, workload, schedule string) *scenarios.Case {
	t.Helper()
	table := scenarios.Usual("register", scenarios.System{Server: server, SafetyOnly: true,
		Service: services.Workload{Operations: []string{"read", "write"}, Keys: []int{1}}.Service()})
	return parseCase(t, table, workload, schedule)
}

// parseCase returns a case of the scenario register/calm with three servers, and a network without chance.
func parseCase(t *testing.T, table scenarios.Table, workload, schedule string) *scenarios.Case {
	t.Helper()
	c, err := table.ParseCase([]byte(`-- case --
schema 2
scenario register/calm
seed 1
servers 3
world links * loss 0% latency 1ms tail 0% to 0s duplicate 0% within 0s reorder 0% within 0s queue 0 spacing 0s
world disk * sync 100us read 0s sync-error 0% write-error 0% capacity 0 honest names-honest
-- workload --
` + workload + "-- schedule --\n" + schedule))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// explained returns the report on the result of caseOf.
func explained(t *testing.T, server newServer, workload, schedule string) string {
	t.Helper()
	return reportOn(t, caseOf(t, server, workload, schedule))
}

// asShrunk returns c, marked as the result of shrinking.
func asShrunk(c *scenarios.Case) *scenarios.Case {
	original := *c
	c.Guard = &harness.Guard{Original: &original}
	return c
}

// reportOn returns the opening and the lines of the report on a case, without the padding of columns.
func reportOn(t *testing.T, c *scenarios.Case) string {
	t.Helper()
	r, slice, err := c.Explain()
	if err != nil {
		t.Fatal(err)
	}
	slice.Width = math.MaxInt
	var text string
	for line := range strings.Lines(r.Opening(slice) + slice.String()) {
		text += strings.Join(strings.Fields(line), " ") + "\n"
	}
	return text
}

// wantInOrder fails unless the report has the texts in the given order.
func wantInOrder(t *testing.T, report string, texts ...string) {
	t.Helper()
	rest := report
	for _, text := range texts {
		_, after, found := strings.Cut(rest, text)
		if !found {
			t.Fatalf("%q is missing, or too early:\n%s", text, report)
		}
		rest = after
	}
}

// n2 promises the ballot of n3, restarts, and then accepts the lower ballot of n1, which was slow to arrive.
const (
	racingProposers = "c1 100ms write x 1.1\nc3 150ms read x\nc3 100ms read x\n"
	quickRestart    = `0s cut n1 -> n3
0s cut n3 -> n1
0s links n1 -> n2 latency 40ms
0s links n3 -> n2 latency 20ms
173ms crash n2
175ms restart n2
`
	forgottenPromise = `n2 <- n3 Prepare {1 3} "": replies Promise {1 3} ""; writes nothing`
	fatalAccept      = `n2 <- n1 Accept {1 1} "1.1": writes state`
)

func TestASmallRunShowsEveryCause(t *testing.T) {
	report := explained(t, newForgetful, racingProposers, quickRestart)
	wantInOrder(t, report, "n1 <- c1 Request #1 write x 1.1", "n1 n2 <- n1 Prepare {1 1}", "n1 <- n2 Promise {1 1}",
		"n1 <- n1 Accept {1 1}", forgottenPromise, "n3 <- n2 Promise {1 3}", "crash n2", "restart n2", fatalAccept,
		"n1 <- n2 Accepted {1 1}", "n3 <- n2 Promise {2 3}", `c3 <- n3: read x -> nothing`, "(the run has")
	if strings.Contains(report, "after asking") {
		t.Errorf("a round with a quorum is described as forwarding:\n%s", report)
	}
}

func TestALongRunShowsTheLastRepliesBeforeACrash(t *testing.T) {
	report := explained(t, pinging(newForgetful), racingProposers, quickRestart)
	wantInOrder(t, report, forgottenPromise, "crash n2", "restart n2", fatalAccept)
	if strings.Contains(report, "n3 <- n2 Promise {2 3}") {
		t.Errorf("the run is so small that all its steps are shown:\n%s", report)
	}
}

func TestAReadIsFollowedThroughAForwardingServer(t *testing.T) {
	report := explained(t, pinging(newForwarder), "c1 10ms write x 1.1\nc3 200ms read x\n", "100ms cut n1 -> n2\n")
	wantInOrder(t, report,
		`n2 receives from n3 Fetch "": answers n3; this involved only n2, 1 of 3 servers; n2 is cut off from n1`,
		`n3 answers c3: read x -> nothing, after asking n2`,
		"n3 <- c3 Request #1 read x", `n2 <- n3 Fetch "": answers n3`, `n3 <- n2 Fetched "": answers c3`)
	if strings.Contains(report, "Ping") {
		t.Errorf("the run is so small that all its steps are shown:\n%s", report)
	}
}

const (
	writeThenRead = "c1 10ms n1 write x 1.1\nc1 200ms n1 read x\n"
	powerFailure  = "100ms crash n1 losing 100%\n110ms restart n1\n"
)

func TestTheHeadlineClaimsOnlyWhatTheRunShows(t *testing.T) {
	const missed = "A read missed an acknowledged write"
	for _, test := range []struct {
		name string
		c    *scenarios.Case
		want string
	}{
		{"an undone write", caseOf(t, newHasty, writeThenRead, powerFailure),
			"An acknowledged write was lost in a power failure"},
		{"no write to undo", asShrunk(caseOf(t, newForwarder, writeThenRead, powerFailure)),
			missed + ", after a power failure"},
		{"a run that was not shrunk", caseOf(t, newForwarder, writeThenRead, powerFailure), missed},
		{"a wiped disk", asShrunk(caseOf(t, newHasty, writeThenRead, "90ms crash n1\n95ms wipe n1\n"+powerFailure)),
			missed + ", after a crash, a loss of durable data and a power failure"},
		{"a lasting cut", asShrunk(caseOf(t, newForwarder, writeThenRead, "50ms isolate n2\n"+powerFailure)),
			missed + ", after a power failure, during a partition"},
		{"a late fault", asShrunk(caseOf(t, newForwarder, "c1 10ms n1 write x 1.1\nc1 10ms n2 read x\n",
			powerFailure)), missed},
	} {
		r, slice, err := test.c.Explain()
		if err != nil {
			t.Fatalf("%s: %v", test.name, err)
		}
		if got := r.Headline(slice); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

func TestTheFaultsOfAShrunkRunFillTheRoomThatTheDamageLeaves(t *testing.T) {
	report := reportOn(t, asShrunk(caseOf(t, newForgetful, racingProposers, quickRestart)))
	wantInOrder(t, report, "1. at 0.000000s fault: ", "2. at 0.000000s fault: ",
		"3. at 0.173000s fault: crash n2; this lasts until 0.175000s",
		"4. at 0.175000s n2: starts again; its memory no longer has state.Promised.Round=1",
		"6. at 0.182100s n1 answers c1", "8. at 0.334200s n3 answers c3",
		`the run passes without the fault "173ms crash n2"`+"\n")
	if strings.Contains(report, "fault: restart") {
		t.Errorf("the end of a fault is numbered:\n%s", report)
	}
}

func TestAMachineIsToldWhatThePowerFailureUndid(t *testing.T) {
	wantInOrder(t, reportOn(t, asShrunk(caseOf(t, newHasty, writeThenRead, powerFailure))),
		"An acknowledged write was lost in a power failure\nVIOLATION linearizability: ",
		`n1 answers c1: write x 1.1 -> ok`, `written to files of n1, 1 of 3 servers, but not synced on n1`,
		"fault: crash n1 losing 100%", `the power loss undid a write to value; it has lost its copy of "1.1"`,
		"n1 answers c1: read x -> nothing")
}

func TestThePassingRunHasAMilderFaultIfThatIsEnough(t *testing.T) {
	c := asShrunk(caseOf(t, newHasty, writeThenRead, powerFailure))
	wantInOrder(t, reportOn(t, c), `the run passes if the fault "100ms crash n1 losing 100%" becomes "crash n1"`,
		"; then c1's read x returns 1.1\n")
}
