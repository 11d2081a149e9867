//go:build expensive && linux

package reporttest

import (
	"testing"

	"schism/scenarios"
	"schism/scenarios/internal/edition"
	"schism/scenarios/programs"
)

// stepsOfProgram returns the opening of the report on a run of testdata/primary.
func stepsOfProgram(t *testing.T, mode, workload, schedule string) string {
	t.Helper()
	system, err := programs.Cluster{
		Server:  programs.Program{Package: "./testdata/primary", Args: []string{"{name}", mode}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /kv/{key}", Put: "PUT /kv/{key}?v={value}", Refused: []int{503}},
		Sizes:   []int{3},
	}.Build()
	if err != nil {
		t.Fatal(err)
	}
	c := parseCase(t, scenarios.Usual("register", system), workload, schedule)
	c.Probe = true
	if mode == "records" {
		c.Settings = append(c.Settings, scenarios.Setting{Name: edition.FileStalls.Setting(), Value: "on"})
	}
	return stepsOf(t, asShrunk(c))
}

// The cut holds up the reply of n1, so n2 sends its write again after that of c2.
func TestTheRepeatedWriteOfAProgramIsAStep(t *testing.T) {
	const (
		workload = "c1 1.1s n2 put x 1.1\nc2 1.15s n1 get x\nc2 50ms n1 put x 2.1\nc2 2s n1 get x\n"
		schedule = "1.05s cut n1 -> n2\n1.42s heal\n"
	)
	for mode, want := range map[string]string{
		"log":    `this writes the older "1.1" to log again, after "2.1"`,
		"file":   `this writes the older "1.1" to values again, after "2.1"`,
		"memory": `this brings it the older "1.1" after "2.1"`,
	} {
		wantInOrder(t, stepsOfProgram(t, mode, workload, schedule), "A replaced value came back",
			"n1 answers c2: put x 2.1", "n1 receives from n2 PUT /kv/x?v=1.1", want, `n1 already got "1.1" at 1.10`,
			"n1 answers c2: get x -> 1.1")
	}
}

func TestAProgramThatDoesNotServeSaysWhy(t *testing.T) {
	for mode, want := range map[string][]string{
		"locked": {"crash n1", "log -> cannot lock the directory: LOCK exists"},
		"unready": {"crash n1", "log -> error: the checksum of the index is wrong",
			`503 Service Unavailable "the store`},
	} {
		steps := stepsOfProgram(t, mode, "c1 1s n1 put x 1.1\n", "2s crash n1\n3s recover\n")
		wantInOrder(t, steps, want...)
		wantNone(t, steps, "ping", "waiting", "err=<nil>")
	}
}

func TestAMissingSyncIsMentionedOnlyIfAPowerLossUndoesTheWrite(t *testing.T) {
	const workload = "c1 1s n1 put x 1.1\nc1 3s n1 get x\n"
	wantNone(t, stepsOfProgram(t, "log", workload, "2s crash n1\n3s recover\n"), "synced")
	wantInOrder(t, stepsOfProgram(t, "log", workload, "2s crash n1 losing 100%\n3s recover\n"),
		"before its write to log is synced")
}

func TestTheCrashThatHasTornARecordIsAStep(t *testing.T) {
	const (
		workload = "c1 1s n1 put y 1.1\nc2 4s n1 put x 2.1\nc2 4s n1 get x\n"
		schedule = "500ms stall goroutine n1 at records.go:15 pass 1 for 1ms then crash\n6s crash n1\n7s recover\n"
	)
	wantInOrder(t, stepsOfProgram(t, "records", workload, schedule),
		"n1 crashes before this write to records is synced", "n1 answers c2: put x 2.1", "n1 answers c2: get x")
}
