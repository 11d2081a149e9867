package replicated_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"schism/checker"
	"schism/raft"
	"schism/scenarios"
	"schism/scenarios/internal/builtin/splitbrain"
	"schism/scenarios/rapidtest"
	"schism/scenarios/replicated"
	"schism/scenarios/steps"
	"schism/zab"
)

func TestCorrectMachinesAreValid(t *testing.T) { testCorrectMachines(t, 1) }

func testCorrectMachines(t *testing.T, seeds uint64) {
	for row, tt := range correctApps {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			onEither(t, row, tt.app, func(t *testing.T, table scenarios.Table) {
				confirmed := 0
				for _, s := range table {
					for seed := range seeds {
						r := s.Run(seed+1, scenarios.Options{Audit: seed == 0, Story: seed == 0, NoDigest: true})
						if r.Verdict != checker.Valid || seed == 0 && !strings.HasPrefix(r.SplitBrain, "valid") {
							t.Fatal(s.Name, seed+1, r.Verdict, findingsOf(r))
						}
						if seed == 0 && judgementOf(r, checker.Linearizability).Confirmed {
							confirmed++
						}
					}
				}

				t.Logf("%d runs; porcupine confirms %d of %d", int(seeds)*len(table), confirmed, len(table))
				if confirmed < len(table) {
					t.Error("porcupine gives too few second opinions")
				}
			})
		})
	}
}

func findingsOf(r *scenarios.Report) string { return fmt.Sprint(r.Violations, r.Reasons()) }

func judgementOf(r *scenarios.Report, check string) checker.Report {
	for _, j := range r.Judgements {
		if j.Check == check {
			return j.Report
		}
	}
	return checker.Report{}
}

// firstFailure returns the first of 100 runs that is not valid. The scenarios take turns, as in a hunt of the command.
func firstFailure(t *testing.T, table scenarios.Table) *scenarios.Report {
	t.Helper()
	for i := range 100 {
		if r := table[i%len(table)].Run(uint64(1+i/len(table)), scenarios.Options{}); r.Verdict != checker.Valid {
			t.Logf("run %d: %v", i+1, findingsOf(r))
			return r
		}
	}
	t.Fatal("100 runs are valid")
	return nil
}

func wantMatch(t *testing.T, text any, pattern string) {
	t.Helper()
	if !regexp.MustCompile(pattern).MatchString(fmt.Sprint(text)) {
		t.Errorf("want %q in: %v", pattern, text)
	}
}

func TestBugsAreFoundShrunkAndReplayed(t *testing.T) {
	const retry = `was applied at position \d+, and as a retry at \d+`
	wrongReply := counter(correct)
	wrongReply.New = machineOf(correct, func(n *int, amount int) int {
		*n += amount
		return min(*n, 20)
	})

	for row, tt := range []struct {
		name       string
		app        app
		id, detail string
	}{
		// The bank may refuse the retry, which then changes only the reply.
		{"bank without deduplication", bank(noDeduplication), "linearizability", `as a retry at \d+`},
		{"counter without deduplication", counter(noDeduplication), "linearizability", retry},
		{"queue without deduplication", queue(noDeduplication), "linearizability", retry},
		{"register without deduplication", register(noDeduplication), "linearizability", retry},
		{"wrong reply", wrongReply, "linearizability", `-> 20 by c\d cannot be linearized[^;]*(;[^;]* show it)?$`},
		{string(omitsSessions), bank(omitsSessions), "state-divergence", `first differs at position \d+ \(a retry of`},
		{string(omitsData), counter(omitsData), "state-divergence", `first differs at position .*: its reply is`},
		{string(mergesOnRestore), bank(mergesOnRestore), "state-divergence", `Restore must replace the whole state`},
		{"order of a map", anyKey(), "nondeterministic-machine", `nondeterminism of the machine.* replies 0 and 1`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			onEither(t, row, tt.app, func(t *testing.T, table scenarios.Table) {
				first := firstFailure(t, table)
				if first.ID() != tt.id {
					t.Fatalf("got %s, want %s", first.ID(), tt.id)
				}

				c := caseToShrink(first.Scenario, first.Seed)
				shrunk, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: 20, Workers: 1})
				must(err)
				c, err = table.ParseCase(shrunk.Case.Text())
				must(err)
				r, err := c.Run(scenarios.Options{})
				must(err)
				must(c.Repeats(r))
				wantMatch(t, r.Violations[0].Detail, tt.detail)
			})
		})
	}
}

func TestIgnoredRetryIsNotBlamed(t *testing.T) {
	a := counter(correct)
	a.New = machineOf(countsEntries, func(n *int, amount int) int {
		*n += amount
		return min(*n, 100)
	})
	s := scenarios.Table(scenarios.Usual("app", a.OnRaft(nil))).Must("app/calm").WithSetting("lose-replies", "true")
	if r := s.Run(1, scenarios.Options{}); r.ID() != checker.Linearizability || r.Violations[0].Subkind == "retry" {
		t.Error(findingsOf(r))
	}
}

// A request behind a later one of its client gets that one's reply, on which the model of the register would panic.
func TestAbandonedRequestsMayArriveLate(t *testing.T) {
	for _, b := range []bug{correct, countsEntries} {
		s := scenarios.Table(scenarios.Usual("app", register(b).OnRaft(nil))).Must("app/calm")
		late := s.WithFaults("100ms links c1 -> all tail 60% to 5s reorder 100% within 1ms; 15s recover")
		for seed := range uint64(10) {
			if r := late.Run(seed+1, scenarios.Options{}); r.Verdict != checker.Valid {
				t.Error(b, seed+1, findingsOf(r))
			}
		}
	}
}

func TestPartitionWithoutPartsGivesNoVerdict(t *testing.T) {
	a := adder
	a.Model.Partition = func([]porcupine.Operation) [][]porcupine.Operation { return nil }
	r := scenarios.Usual("app", a.OnRaft(nil))[0].Run(1, scenarios.Options{})
	wantMatch(t, r.Reasons(), "partition drops all operations")
}

func TestTwoOfFiveIsASplitBrain(t *testing.T) {
	raftRules, zabRules := new(raft.Rules), new(zab.Rules)
	splitbrain.WeakenRaft(raftRules)
	splitbrain.WeakenZAB(zabRules)
	for _, y := range []scenarios.System{counter(correct).OnRaft(raftRules), counter(correct).OnZAB(zabRules)} {
		t.Run(y.Protocol.Reign, func(t *testing.T) {
			table := scenarios.Table(scenarios.Usual("app", y))
			if r := firstFailure(t, table); r.Verdict != checker.Invalid {
				t.Error(r.Verdict)
			}

			// Without the invariants, the logs fork, and the model must reject the replies of the two sides.
			split := table.Must("app/calm").WithFaults("2s split leader+1 | rest for 20s")
			for seed := range uint64(20) {
				if r := split.Run(seed+1, scenarios.Options{Outside: true}); r.ID() == checker.Linearizability {
					return
				}
			}
			t.Error("the model accepts 20 histories with two leaders")
		})
	}
}

// The run is made several times, since the order of a map is random.
func TestOneServerShowsTheFirstNondeterministicPosition(t *testing.T) {
	table := scenarios.Table(scenarios.Usual("app", anyKey().OnZAB(nil)))
	s := table.Must("app/calm").WithServers(1).WithFaults("2s call 0; 3s call 0; 4s call 1")
	first := s.Run(1, scenarios.Options{})
	for range 20 {
		r := s.Run(1, scenarios.Options{})
		wantMatch(t, findingsOf(r), `differ at position 3 \(c1's 1\)`)
		if r.Digest != first.Digest {
			t.Fatal("the digest depends on the replies")
		}
	}
}

// stepper counts in steps that its snapshot omits, and replies with nothing. So it differs before anybody can see it.
type stepper struct {
	sum
	step int
}

func (s *stepper) Apply(_ replicated.Request, op string) bool {
	switch op {
	case "double":
		s.step = 1
	case "count":
		s.sum += sum(1 + s.step)
	}
	return true
}

// anything is a model that allows every reply.
var anything = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, _, _ any) (bool, any) { return true, state },
}

func TestRerunFindsADifferenceBetweenSnapshots(t *testing.T) {
	a := replicated.App[string, bool]{
		New: func() replicated.Machine[string, bool] { return new(stepper) }, Model: anything, NoRetries: true,
		Op: func(func(int) int, string) string { return "idle" },
	}
	s := scenarios.Table(scenarios.Usual("app", a.OnZAB(nil))).Must("app/calm").WithServers(1).WithFaults(
		"2s call double; 3s provoke n1 snapshot; 4s crash n1 for 1s; 8s call idle; 9s call count; 10s call idle")
	for _, every := range []string{"5", "1000"} { // it is seen at a later snapshot, or at the end
		r := s.WithSetting("snapshot-every", every).Run(1, scenarios.Options{})
		wantMatch(t, findingsOf(r),
			"snapshot of position 1, and first differs at position 3 .*: its snapshot is `1`, but `2`")
	}
}

func TestMachineWithoutDeduplicationNeedsNoRetries(t *testing.T) {
	a := counter(noDeduplication)
	a.NoRetries = true
	onBoth(t, a, func(t *testing.T, table scenarios.Table) {
		for _, s := range table {
			if r := s.Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
				t.Error(s.Name, findingsOf(r))
			}
		}
	})
}

// The machine keeps the slice of its first operation, changes it, and replies with it.
func TestMachineMayShareMemoryWithOperationsAndReplies(t *testing.T) {
	type add struct{ amounts *[]int }
	a := replicated.App[add, []int]{
		New: machineOf(noDeduplication, func(total *[]int, op add) []int {
			if *total == nil {
				*total = *op.amounts
			} else {
				(*total)[0] += (*op.amounts)[0]
			}
			return *total
		}),
		Op: func(pick func(int) int, _ string) add { return add{&[]int{1 + pick(9)}} },
		Model: porcupine.Model{Init: adder.Model.Init, Step: func(state, input, output any) (bool, any) {
			return adder.Model.Step(state, (*input.(add).amounts)[0], output.([]int)[0])
		}},
		NoRetries: true,
	}
	onBoth(t, a, func(t *testing.T, table scenarios.Table) {
		c, err := scenarios.CaseOf(table.Must("app/calm"), 1)
		must(err)
		r, err := c.Run(scenarios.Options{})
		must(err)
		must(c.Repeats(r))
		if r.Verdict != checker.Valid {
			t.Fatal(findingsOf(r))
		}
		if input := checker.Operations(r.History, nil)[0].Input; input.(add).amounts == nil {
			t.Error(input)
		}
	})
}

func TestStepsSeeLeaderAndLog(t *testing.T) {
	t.Setenv("SCHISM_RUNS", "3")
	onBoth(t, bank(correct), func(t *testing.T, table scenarios.Table) {
		steps.Run(t, table.Must("app/calm"), func(t *testing.T, c *steps.Cluster) {
			old := c.Leader()
			reply, err := c.Do("{to:1 amount:3}")
			c.Must(err)
			wantMatch(t, reply, "7")
			if !slices.ContainsFunc(c.State(old).Log, func(e steps.Entry) bool { return e.Operation == "{0 1 3}" }) {
				t.Error(c.State(old))
			}

			c.Fault("split leader+1 | rest")
			if _, err := c.At(old).Do("{0 1 3}"); err == nil || c.Leader() == old {
				t.Error("two of five servers continue")
			}
		})
	})
}

func TestRapidDrawsCases(t *testing.T) {
	t.Setenv("SCHISM_RUNS", "3")
	onBoth(t, bank(correct), func(t *testing.T, table scenarios.Table) {
		s := table.Must("app/swarm")
		rapidtest.CheckCases(t, s, rapidtest.Case(s))
	})
}

func TestAnyTextSurvivesInACase(t *testing.T) {
	texts := []string{"", " x", "a\nb", `"q"`, "n2 x", "a # b", "a  b", "-- x --", "\xff"}
	a := queue(noDeduplication)
	a.NoRetries = true
	a.Op = func(pick func(int) int, _ string) string { return texts[pick(len(texts))] }
	table := scenarios.Table(scenarios.Usual("app", a.OnRaft(nil)))
	c, err := scenarios.CaseOf(table.Must("app/calm"), 1)
	must(err)
	c, err = table.ParseCase(c.Text())
	must(err)
	r, err := c.Run(scenarios.Options{})
	must(err)
	if want := table.Must("app/calm").Run(1, scenarios.Options{}); r.Digest != want.Digest {
		t.Errorf("the case has another run than its seed:\n%s", c.Text())
	}
}

func TestIncompleteAppIsRefused(t *testing.T) {
	type counterApp = replicated.App[int, int]
	shared := new(sum)
	for _, tt := range []struct {
		want   string
		change func(*counterApp)
	}{
		{"needs New", func(a *counterApp) { a.New = nil }},
		{"either Op or Generator", func(a *counterApp) { a.Op = nil }},
		{"either Op or Generator", func(a *counterApp) { a.Generator = counter(correct).Generator }},
		{"needs a Model", func(a *counterApp) { a.Model = porcupine.Model{} }},
		{"a new machine", func(a *counterApp) { a.New = func() replicated.Machine[int, int] { return shared } }},
		{"is read as 0", func(a *counterApp) { a.Parse = func(string) (int, error) { return 0, nil } }},
		{"cannot store", func(a *counterApp) { a.Parse = func(string) (int, error) { return 0, fmt.Errorf("no") } }},
	} {
		t.Run(tt.want, func(t *testing.T) {
			defer func() { wantMatch(t, recover(), tt.want) }()
			a := adder
			tt.change(&a)
			a.OnRaft(nil)
		})
	}
}
