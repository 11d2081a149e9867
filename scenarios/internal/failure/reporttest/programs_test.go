//go:build expensive && linux

package reporttest

import (
	"slices"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/programs"
)

// stepsOfProgram returns the opening of the report on a run of testdata/primary.
func stepsOfProgram(t *testing.T, mode, workload, schedule string) string {
	t.Helper()
	return stepsOf(t, asShrunk(caseOfProgram(t, mode, workload, schedule)))
}

func caseOfProgram(t *testing.T, mode, workload, schedule string, edits ...func(*programs.Cluster)) *scenarios.Case {
	t.Helper()
	cluster := programs.Cluster{
		Server: programs.Program{Package: "./testdata/primary", Args: []string{"{name}", mode},
			Limits: programs.Limits{Goroutines: 200}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /kv/{key}", Put: "PUT /kv/{key}?v={value}", Refused: []int{503}},
		Sizes:   []int{3},
	}
	for _, edit := range edits {
		edit(&cluster)
	}
	system, err := cluster.Build()
	if err != nil {
		t.Fatal(err)
	}
	c := parseCase(t, scenarios.Usual("register", system), workload, schedule)
	c.Probe = true
	return c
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

		// The violation has a line of each log, but the steps must have only the cause.
		wantInOrder(t, steps, "the ping has failed", "  rule: ")
		_, steps, _ = strings.Cut(steps, "  rule: ")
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

func TestOppositeBugsOfDurabilityGetDifferentReports(t *testing.T) {
	const (
		put    = "c1 1s n1 put x 1.1\n"
		get    = "c1 3s n1 get x\n"
		crash  = "2s crash n1\n3s recover\n"
		tear   = "500ms stall goroutine n1 at records.go:15 pass 1 for 1ms then crash\n6s crash n1\n7s recover\n"
		stayed = " after a restart, "
	)
	for _, tt := range []struct {
		mode, workload, schedule string
		want                     []string
	}{
		{"memory", put + get, crash,
			[]string{`the fate of "1.1": n1 received it, but no write of it to a file is seen`}},
		{"log", put + get, crash, []string{"n1 still had it in log" + stayed + "but no read of that file is seen"}},
		{"records", put + "c2 4s n1 put x 2.1\nc2 4s n1 get x\n", tear, []string{
			"n1 still had it in records" + stayed + "and read that file in main.readRecords (records.go:22)",
			"from main.main"}},
		{"file", put + "c1 3s n1 put y 1.2\n" + get, crash, []string{"PUT /kv/y?v=1.2",
			"the rename of values.new to values in main.apply (main.go:", "from main.put (main.go:",
			`loses its copy of "1.1"`, "but lost its last known copy at 4.0"}},
	} {
		t.Run(tt.mode, func(t *testing.T) {
			wantInOrder(t, stepsOfProgram(t, tt.mode, tt.workload, tt.schedule), tt.want...)
		})
	}
}

// Of three crashes at lines, only the last one does damage.
func TestARestartSaysWhereTheProcessCrashed(t *testing.T) {
	const (
		crash    = " pass 1 across restarts for 1ms then crash\n"
		workload = "c1 1s n1 put z 1.1\nc1 1s n1 put z 1.2\nc1 1s n1 put x 1.3\nc1 1s n1 put z 1.4\nc1 1s n1 get x\n"
		schedule = "1ms stall goroutine n1 at journal.go:28 from journal.go:23" + crash +
			"2ms stall goroutine n1 at journal.go:28 from journal.go:13" + crash +
			"3ms stall goroutine n1 at journal.go:29 from journal.go:13" + crash
	)
	c := caseOfProgram(t, "fold", workload, schedule)
	wantInOrder(t, stepsOf(t, c), "starts again", "in main.save (journal.go:28) from main.fold (journal.go:23)")
	wantInOrder(t, stepsOf(t, asShrunk(c)), ", after a crash\n", "this strikes at ", "from main.fold")
}

func TestAPowerLossAtALineIsNoStall(t *testing.T) {
	steps := stepsOfProgram(t, "fold", "c1 1s n1 put x 1.1\nc1 1s n1 put z 1.2\nc1 3s n1 get x\n",
		"1ms stall goroutine n1 at journal.go:28 from journal.go:23 pass 1 for 1s\n"+
			"2.1s crash n1 losing 1%\n3s recover\n")
	wantInOrder(t, steps, "a power failure\n", "lost power at 2.1", "while a goroutine was stalled at journal.go:28")
	wantNone(t, steps, "a stall of a goroutine")
}

// If the steps show the power loss of an idle process and its damage, the restart does not repeat its time.
// TestAPowerLossAtALineIsNoStall has a process that was not idle.
func TestARestartSaysHowTheProcessEnded(t *testing.T) {
	const workload = "c1 1s n1 put x 1.1\nc1 1.5s n1 put y 1.2\nc1 3s n1 get x\n"
	for _, tt := range []struct {
		fault string
		want  []string
	}{
		{"crash n1", []string{"the last process of n1 was killed at 2.0"}},
		{"crash n1 losing 100%", []string{"at 2.000000s fault: crash n1 losing 100%",
			"starts again; the power loss undid"}},
		{"disk n1 write-error 100%", []string{"the last process of n1 ended at 2.5", "(exit status 1)",
			"from main.apply (main.go:", "after a disk error at 2.5", "input/output error"}},
	} {
		t.Run(tt.fault, func(t *testing.T) {
			wantInOrder(t, stepsOfProgram(t, "log", workload, "2s "+tt.fault+"\n2.9s recover\n"), tt.want...)
		})
	}
}

func TestTheWrongAnswerShowsItsRedirectAndReply(t *testing.T) {
	c := caseOfProgram(t, "redirect", "c1 1s n1 put x 1.1\nc1 3s n1 get x\n", "2s crash n1\n3s recover\n")
	// With learned replies, this 404 is an error, since it differs from the one for a missing key.
	at := slices.IndexFunc(c.Settings, func(s scenarios.Setting) bool { return s.Name == "client.replies" })
	c.Settings[at].Value = "strict"
	wantInOrder(t, stepsOf(t, c), "n1 answers c1: get x", "on the wire: GET /kv/x to n1 -> 307",
		`, then GET /warming to n1 -> 404 Not Found "404 page not found"`)
}

func TestACountOfCopiesShowsTheReplyWithoutOne(t *testing.T) {
	c := caseOfProgram(t, "careless", "c1 1s n1 put x 1.1\nc1 1s n1 get x\n",
		"500ms disk n2 write-error 100%\n3s recover\n")
	steps := stepsOf(t, c)
	wantInOrder(t, steps, "input/output error) in main.replicate", "files of n1, 1 of 3 servers",
		`n2 got "1.1" and replied 200 OK at 1.0`, "before it was seen to write it")
	wantOnce(t, steps, "disk error (")
}

func TestARunawayIsAViolationWithItsMostCommonStack(t *testing.T) {
	c := caseOfProgram(t, "circle", "c1 1s n1 put y 1.1\nc1 1s n1 put x 1.2\n", "")
	report := stepsOf(t, c)
	wantInOrder(t, report, "limit:goroutines", "more than the 200 of Limits.Goroutines", "at main.post", "main.forward")
	wantNone(t, report, "slices/", "readLoop")
	if again := stepsOf(t, c); again != report {
		t.Errorf("the report has changed from\n%s\nto\n%s", report, again)
	}

	c.Expect = "limit:goroutines"
	small, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: 12})
	if err != nil {
		t.Fatal(err)
	}
	wantInOrder(t, string(small.Case.Text()), "needs check Limits.Goroutines")
	if ops := small.Case.Workload.Ops(); ops > 1 {
		t.Errorf("the shrunk case has %d operations", ops)
	}
}

func TestAStallNamesTheServerThatNoLongerVotes(t *testing.T) {
	steps := stepsOfProgram(t, "rounds", "c1 1s n1 put x 1.1\nc1 4s n1 put x 1.2\n", "2s crash n3\n5s recover\n")
	wantInOrder(t, steps, "VIOLATION liveness-", "log -> caught up", "after this, n3 is silent")
	wantNone(t, steps, "n1 is silent", "n2 is silent", "lags")
}

func TestAFaultBeforeTheFirstStartDoesNotEndWithIt(t *testing.T) {
	for _, fault := range []string{"stall goroutine n1 starting 4s at 25% for 10ms", "disk n1 sync 2ms"} {
		t.Run(fault, func(t *testing.T) {
			steps := stepsOfProgram(t, "memory", "c1 1s n1 put x 1.1\nc1 3s n1 get x\n",
				"0s "+fault+"\n2s crash n1\n3s recover\n")
			wantInOrder(t, steps, fault, "crash n1", "this lasts until 3.0")
			wantNone(t, steps, "this lasts until 0.0")
		})
	}
}
