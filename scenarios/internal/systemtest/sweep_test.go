package systemtest

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/examples/paxos"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/ranges"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/tool"
	"schism/sim"
)

// The scripts of three sweeps. The calls after the range ask both sides.
const (
	sweptWrite    = "1s call put x 0; 2s call put x 1 at leader; 2s..2.02s split any; 3.5s call put y 1; 5s heal"
	sweptElection = "0s..700ms split any; 1.5s call put x 1 at n1; 1.6s call put x 2 at n5; 3s heal"
	sweptFailover = "1s call put x 0; 2s crash leader for 1200ms; 2s..2.7s split any; 3.5s call put x 1 at n1; " +
		"3.6s call put x 2 at n5; 5s heal"
)

// randomSplits is the number of the splits at random instants in each sweep. The nightly tests raise it.
var randomSplits = 12

// stepDigest covers the steps of all machines, and no fault.
type stepDigest struct{ sum sim.Digest }

func (d *stepDigest) Observe(_ sim.View, s *sim.StepInfo) error {
	if s.Machine != nil {
		d.sum = d.sum.Mix(uint64(s.At)).Mix(uint64(s.Node)<<32 | uint64(s.Event.From)<<8 | uint64(s.Event.Kind))
		if s.Event.Msg != nil {
			d.sum = s.Event.Msg.Fold(d.sum)
		}
	}
	return nil
}

// testClaim strikes at random instants, half of them soon after a moment, where most of the runs lie. Each run must
// have the steps of the run of the sweep that stands for its instant.
func testClaim(t *testing.T, s *scenarios.Scenario, script string, samples int) {
	s = s.WithFaults(script)
	plan, err := harness.PlanSweep(s, 1)
	if err != nil {
		t.Fatal(err)
	}
	stepsOf := func(line string) sim.Digest {
		var d stepDigest
		if r := harness.WithLine(s, line).Run(1, scenarios.Options{Watch: &d}); r.Verdict != checker.Valid {
			t.Fatalf("%s: %v %s", line, r.Violations, r.Reasons())
		}
		return d.sum
	}

	random := rand.New(rand.NewPCG(1, 2))
	known := map[int]sim.Digest{}
	for i := range samples {
		chosen := random.IntN(len(plan.Runs))
		run := plan.Runs[chosen]
		if i%2 == 0 { // a long pause hides the moments that the sweep has missed
			at := plan.From + sim.Time(random.Int64N(int64(plan.To-plan.From)))
			for k := len(plan.Runs) - 1; k >= 0 && plan.Runs[k].At >= at; k-- {
				if plan.Runs[k].Line.Do.String() == run.Line.Do.String() {
					chosen = k
				}
			}
			run = plan.Runs[chosen]
		}
		earliest := plan.From + 1
		for _, earlier := range plan.Runs[:chosen] {
			if earlier.Line.Do.String() == run.Line.Do.String() {
				earliest = earlier.At + 2
			}
		}

		line := run.Line
		line.When.After -= time.Duration(random.Int64N(int64(max(1, run.At-earliest))))
		if known[chosen] == 0 {
			known[chosen] = stepsOf(run.Line.String())
		}
		if stepsOf(line.String()) != known[chosen] {
			t.Errorf("%q has other steps than %q", line, run.Line)
		}
	}
	t.Logf("%d runs", len(plan.Runs))
}

func TestSplitAtAnyInstantHasTheStepsOfARunOfTheSweep(t *testing.T) {
	t.Parallel()
	for _, s := range []*scenarios.Scenario{scenarios.Must("raft/kv/calm"), scenarios.Must("zab/zk/calm"),
		paxos.Table.Must("paxos/calm").WithServers(5)} {
		for name, script := range map[string]string{"write": sweptWrite, "election": sweptElection,
			"failover": sweptFailover} {
			t.Run(s.Name+"/"+name, func(t *testing.T) { testClaim(t, s, script, randomSplits) })
		}
	}
}

// sweep returns the table of the sweep of seed 1, and the result of its hunt.
func sweep(s *scenarios.Scenario, o scenarios.HuntOptions) (*ranges.Table, *scenarios.Result) {
	o.Seeds = scenarios.Seeds{First: 1, Last: 1}
	r := scenarios.HuntAll(context.Background(), scenarios.Table{s}, o)
	if r.TrialError != nil {
		panic(r.TrialError)
	}
	return &r.Summaries[0].Sweeps[0], r.Result(huntreport.ResultOptions{})
}

func TestFateInTheTableAgreesWithTheLastRead(t *testing.T) {
	t.Parallel()
	s := scenarios.Must("raft/kv/calm").WithServers(3).WithFaults(sweptWrite)
	table, _ := sweep(s, scenarios.HuntOptions{})
	seen := map[ranges.Outcome]bool{}
	for _, row := range table.Rows {
		for _, cell := range row.Cells {
			want := ranges.Gone
			for _, op := range harness.WithLine(s, cell.Line).Run(1, scenarios.Options{}).History {
				switch input := fmt.Sprint(op.Input); {
				case input == "put x 1" && op.Outcome == sim.OK:
					want = ranges.Acknowledged
				case input == "get x" && want == ranges.Gone && strings.Contains(fmt.Sprint(op.Output), "x=1"):
					want = ranges.Kept
				}
			}
			seen[want] = true
			if cell.Outcome != want {
				t.Errorf("%s: got %q, want %q", cell.Line, cell.Outcome, want)
			}
		}
	}
	if len(seen) != 3 || !table.Counts().IsComplete {
		t.Error(table.Text(), table.Claim())
	}
}

func TestIncompleteSweepHasNoVerdict(t *testing.T) {
	t.Parallel()
	calm := scenarios.Must("raft/kv/calm").WithServers(3)
	known := *calm.WithSetting("election-quorum", "2").WithSetting("commit-quorum", "1").WithFaults(sweptWrite)
	known.Known = []scenarios.KnownFinding{{ID: "raft-leader-completeness", Reason: "the quorums are unsafe"}}

	table, result := sweep(&known, scenarios.HuntOptions{})
	if claim := table.Claim(); result.ExitCode() != 3 || len(claim) != 1 || !strings.HasPrefix(claim[0], "no claim") {
		t.Errorf("with a known finding: %s", result.Text())
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o := scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}, Workers: 1,
		Progress: func(int, int, *scenarios.HuntReport) { cancel() }}
	if r := scenarios.HuntAll(ctx, scenarios.Table{calm.WithFaults(sweptWrite)}, o); r.Verdict() != checker.Unknown {
		t.Errorf("a sweep that its caller has ended is %v", r.Verdict())
	}

	if r := calm.WithFaults(sweptWrite).Run(1, scenarios.Options{}); r.Verdict != checker.Unknown {
		t.Errorf("a single run without the fault is %v", r.Verdict)
	}
}

func TestRunThatDiffersBeforeItsFaultHasStrayed(t *testing.T) {
	t.Parallel()
	calm := scenarios.Must("raft/kv/calm")
	plan, err := harness.PlanSweep(calm.WithFaults(sweptWrite), 1)
	if err != nil {
		t.Fatal(err)
	}
	other := calm.WithFaults("0s links all latency 2ms; " + sweptWrite)
	_, result := harness.RunOfSweep(other, plan, len(plan.Runs)-1, scenarios.Options{})
	if result.Outcome != ranges.Strayed {
		t.Errorf("got %q", result.Outcome)
	}
}

func TestHuntOfATestSweepsTheFirstSeed(t *testing.T) {
	t.Parallel()
	seeds := map[uint64]int{}
	s := scenarios.Must("raft/kv/calm").WithServers(3).WithFaults(sweptWrite)
	scenarios.Hunt(t, s.WithProperty("counted", func(r *scenarios.Report) error {
		seeds[r.Seed]++
		return nil
	}))
	if len(seeds) != 1 || seeds[1] < 10 {
		t.Errorf("the seeds have had these numbers of runs: %v", seeds)
	}
}

func TestTimeLimitEndsSweepsOnlyBetweenSeeds(t *testing.T) {
	t.Parallel()
	calm := scenarios.Must("raft/kv/calm").WithServers(3)
	other := *calm.WithFaults("2s..2.001s isolate n1")
	other.Name = "raft/kv/other"
	table := scenarios.Table{calm.WithFaults(sweptWrite), scenarios.Hosting(other, other.System)}
	o := scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 9}, Time: 1}
	r := scenarios.HuntAll(t.Context(), table, o)
	for _, sum := range r.Summaries {
		if len(sum.Sweeps) != 1 || !sum.Sweeps[0].Counts().IsComplete {
			t.Errorf("%s has %d sweeps, want one complete one", sum.Scenario, len(sum.Sweeps))
		}
	}
	if r.Verdict() != checker.Valid || !r.Interrupted {
		t.Errorf("the hunt is %v, and has ended as %v", r.Verdict(), r.End)
	}
}

func TestSweepThatIsTooLongIsRefusedBeforeAnyRun(t *testing.T) {
	t.Parallel()
	calm := scenarios.Must("raft/kv/calm")
	table := scenarios.Table{calm.WithFaults(sweptWrite), calm.WithServers(15).WithFaults("2s..2.01s split 3|3|3|3|3")}
	r := scenarios.HuntAll(t.Context(), table, scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}})
	if !tool.IsRefusedSweep(r.TrialError) || r.Runs > 0 {
		t.Errorf("got the error %v after %d runs", r.TrialError, r.Runs)
	}
}

// The base run of seed 1 has few events in the range, and that of a later seed has too many.
func TestSweepThatIsRefusedAtALaterSeedKeepsTheRunsBefore(t *testing.T) {
	t.Parallel()
	y := scenarios.System{SafetyOnly: true, Setup: func(r *scenarios.Run) scenarios.System {
		period := scenarios.Pick(r, "period", 300*time.Millisecond, 10*time.Microsecond)
		return scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return &ticking{period, 20_000} }}
	}}
	s := scenarios.Hosting(scenarios.Scenario{Name: "ticks", Servers: 1, Plan: scenarios.Scripted("")}, y).
		WithFaults("0s..1s pause n1 for 1ms")
	seeds := scenarios.Seeds{First: 1, Last: 20}
	for ; seeds.First < seeds.Last; seeds.First++ {
		if _, err := harness.PlanSweep(s, seeds.First); err == nil {
			break
		}
	}

	r := scenarios.HuntAll(t.Context(), scenarios.Table{s}, scenarios.HuntOptions{Seeds: seeds})
	text := r.Result(tool.ResultOptions{}).Text()
	refusal := fmt.Sprintf("seed %d: the sweep of", r.Summaries[0].RefusedSeed)
	if r.TrialError != nil || r.Runs == 0 || r.Verdict() != checker.Unknown || !strings.Contains(text, refusal) {
		t.Errorf("the error %v, and the result\n%s", r.TrialError, text)
	}
}

// ticking sets a timer for a number of times.
type ticking struct {
	period time.Duration
	left   int
}

func (m *ticking) Step(_ sim.Time, _ sim.Event, out *sim.Effects) {
	m.left--
	if m.left > 0 {
		out.SetTimer(1, m.period, m.period)
	}
}

func TestShardAnswersForItsRunsWithAKnownFinding(t *testing.T) {
	t.Parallel()
	s := scenarios.Must("raft/kv/calm").WithServers(3).WithSetting("commit-quorum", "1").WithFaults(sweptWrite)
	o := scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}, KeepGoing: true}
	o.Shard = harness.Shard{Index: 1, Of: 2}
	for _, f := range scenarios.HuntAll(t.Context(), scenarios.Table{s}, o).Findings {
		s.Known = append(s.Known, scenarios.KnownFinding{ID: f.ID, Reason: "unsafe"})
	}
	if r := scenarios.HuntAll(t.Context(), scenarios.Table{s}, o); r.Known == 0 || r.Verdict() != checker.Unknown {
		t.Errorf("%v, with %d known findings", r.Verdict(), r.Known)
	}
}

func TestShardsOfATestDivideItsSweep(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithServers(3).WithFaults(sweptWrite)
	runsOf := func(shard string) map[string]bool {
		t.Setenv("SCHISM_SHARD", shard)
		schedules := map[string]bool{}
		scenarios.Hunt(t, s.WithProperty("counted", func(r *scenarios.Report) error {
			schedules[r.Schedule.String()] = true
			return nil
		}))
		return schedules
	}
	whole, first, second := runsOf(""), runsOf("1/2"), runsOf("2/2")
	sizes := []int{len(first), len(second)}
	maps.Copy(first, second)
	if !maps.Equal(first, whole) || slices.Max(sizes) > len(whole)/2+2 { // each shard also has the base run
		t.Errorf("the shards have had %v different runs, %d together, and the whole sweep %d", sizes, len(first),
			len(whole))
	}
}
