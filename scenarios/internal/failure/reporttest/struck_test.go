//go:build expensive && linux

package reporttest

import (
	"fmt"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/programs"
)

// wantOnce fails unless the report has each of the texts exactly once.
func wantOnce(t *testing.T, report string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if n := strings.Count(report, text); n != 1 {
			t.Errorf("the report has %q %d times:\n%s", text, n, report)
		}
	}
}

func TestAFailedCallIsToldOnceWithThreeFrames(t *testing.T) {
	const workload = "c1 1s n1 put x 1.1\nc1 1.5s n1 put x 1.2\nc1 3s n1 get x\n"
	for _, tt := range []struct{ fault, call string }{{"write-error", "write"}, {"sync-error", "fsync"}} {
		t.Run(tt.call, func(t *testing.T) {
			c := caseOfProgram(t, "mirror", workload,
				"2s disk n1 "+tt.fault+" 100%\n3s recover\n4s crash n1 losing 100%\n5s recover\n")
			steps := stepsOf(t, c)
			wantInOrder(t, steps, "gets a disk error ("+tt.call+" history: input/output error) in main.persist (",
				") from main.apply (main.go:", ") from main.put (main.go:", "n1: starts again")
			wantOnce(t, steps, "input/output error", "disk error")
			wantNone(t, steps, "SyncFailed", "fsync ->", "cause")
		})
	}
}

// The disk of n2 fails too, and that of n1 both before and after the write that is lost.
func TestAmongManyFaultsTheFailedWriteOfTheMissedValueIsAStep(t *testing.T) {
	workload := "c1 1s n1 put x 1.1\nc1 1.5s n1 put x 1.2\nc1 9s n1 get x\n"
	for i := range 12 {
		workload += fmt.Sprintf("c2 300ms n1 put y 2.%d\n", i+1)
	}
	const schedule = "1.1s disk n1 write-error 100%\n1.2s disk n2 write-error 100%\n2s crash n3\n3.5s recover\n" +
		"5s crash n2\n6s crash n1\n7s recover\n"
	steps := stepsOf(t, caseOfProgram(t, "mirror", workload, schedule))
	wantInOrder(t, steps, "PUT /kv/x?v=1.2: gets a disk error (write history: input/output error) in main.persist")
	wantOnce(t, steps, "main.persist")
}

func TestAPowerLossNamesTheFunctionWhoseWriteItHasUndone(t *testing.T) {
	// The fate of a value names the function if the value can be recognized in the file. A digit is too short for that.
	for value, want := range map[string]string{"1.1": "n1 wrote it to ", "7": " was made in main.apply (main.go:"} {
		steps := stepsOf(t, caseOfProgram(t, "log", "c1 1s n1 put x "+value+"\nc1 3s n1 get x\n",
			"2s crash n1 losing 100%\n3s recover\n"))
		wantInOrder(t, steps, "the power loss undid", want)
		wantOnce(t, steps, " in main.apply (main.go:")
	}
}

// A traced step walks the stack of each operation on a file.
func TestTracingKeepsTheDigestOfAProgram(t *testing.T) {
	c := caseOfProgram(t, "mirror", "c1 1s n1 put x 1.1\nc1 1s n1 put y 1.2\nc1 1s n1 put x 1.3\nc1 3s n1 get x\n",
		"1.5s disk n1 sync-error 100%\n2.5s disk n1 write-error 100%\n4s crash n1 losing 100%\n5s recover\n")
	plain, err := c.Run(scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	traced, slice, err := c.Explain()
	if err != nil {
		t.Fatal(err)
	}
	wantInOrder(t, traced.Opening(slice), "main.persist")
	if traced.Digest != plain.Digest {
		t.Errorf("the digest is %v with a trace, and %v without", traced.Digest, plain.Digest)
	}
}

// n2 gets the value in the reply to a poll, and drops it.
func TestALocalReadThatDiffersIsFollowed(t *testing.T) {
	withLocalRead := func(c *programs.Cluster) { c.LocalRead = "GET /local/{key}" }
	c := caseOfProgram(t, "mirror", "c1 3s n1 put w 1.1\n", "2s isolate n2\n5s recover\n", withLocalRead)
	steps := stepsOf(t, c)
	wantInOrder(t, steps, "VIOLATION convergence", `n2 receives from n1 GET reply 200 OK "w 1.1`,
		`c1 gets "1.1" from n1`, `c1 gets "" from n2; the fate of "1.1": n1 wrote it to history and synced it`)
	wantNone(t, steps, "times since", "is silent", "503")
}

// Only the restart of n3 stops the votes. The runs are not shrunk.
func TestAStallShowsTheCrashesAndStallsThatHaveStruck(t *testing.T) {
	const workload = "c1 4s n1 put x 1.1\nc1 4s n1 put x 1.2\n"
	for _, tt := range []struct {
		name, schedule string
		want           []string
	}{
		{"before any success",
			"0s stall goroutine n2 at main.go:42 pass 1 across restarts for 50ms then crash\n1s crash n3\n2s recover\n",
			[]string{"n2: starts again", "in main.main (main.go:42)", "n3: starts again"}},
		{"around the last success",
			"0s stall goroutine n2 at main.go:42 pass 1 across restarts for 50ms\n5s crash n3\n6s recover\n",
			[]string{"a goroutine stalls at main.go:42", "n3: starts again"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			steps := stepsOf(t, caseOfProgram(t, "rounds", workload, tt.schedule))
			wantInOrder(t, steps, append([]string{"VIOLATION liveness-"}, tt.want...)...)
			wantNone(t, steps, "lags")
		})
	}
}

func TestBlockedGoroutinesAreCountedWithAllTheirPeers(t *testing.T) {
	steps := stepsOf(t, caseOfProgram(t, "pipelines", "c1 1s n1 put x 1.1\nc1 7s n1 put x 1.2\n",
		"2s crash n2\n4s crash n3\n6s recover\n"))
	wantInOrder(t, steps, "on n1 (now 2 such goroutines) since", "on n1 (now 2 such goroutines) for",
		"contacts n2:8080", ", n3:8080")
}
