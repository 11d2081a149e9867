//go:build expensive && linux

package programs_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/sim"
)

var (
	onlyGraceful = []services.Promise{{UpTo: services.Pauses, GracefulRestarts: true}}
	lossyCrashes = services.Promise{UpTo: services.Crashes, MayLose: 5 * time.Minute}
)

// stopper returns the server of testdata/stopper, which saves its data only at SIGTERM.
func stopper(mode string, within time.Duration, w services.Workload) programs.Cluster {
	return programs.Cluster{Sizes: []int{1}, Clients: programs.Redis{Port: 6379, Workload: w},
		Server:   programs.Program{Package: "./testdata/stopper", Args: []string{mode}, StopsWithin: within},
		Settings: map[string][]string{"lag": {"0s"}}} // only a stall may cause a backlog
}

// killed returns c with a server that may ignore SIGTERM.
func killed(c programs.Cluster) programs.Cluster {
	c.Server.MayIgnoreSIGTERM = true
	return c
}

func TestRollingRestartJudgesShutdowns(t *testing.T) {
	const bound = 30 * time.Second
	store := services.Workload{Promises: onlyGraceful}
	queue := services.Workload{Model: "queue", Level: "total-queue", Promises: onlyGraceful}
	twoPromises := services.Workload{Promises: []services.Promise{onlyGraceful[0], lossyCrashes}}
	window := services.Workload{Promises: []services.Promise{lossyCrashes}}
	gracefulWindow := services.Workload{Promises: []services.Promise{lossyCrashes}}
	gracefulWindow.Promises[0].GracefulRestarts = true
	// The window is longer than a run, so it excuses every loss at a restart.
	const blind = `^valid .*may lose the last 5m0s\), but none of its runs could have shown a lost update;`

	for _, tt := range []struct {
		name    string
		cluster programs.Cluster
		seeds   uint64
		want    string
	}{
		{"saves", stopper("correct", bound, store), 6, `^valid .*graceful restarts; writes lost in a crash`},
		{"saves a queue", stopper("correct", bound, queue), 2, `^valid .*graceful restarts`},
		{"saves slowly", stopper("slow", bound, store), 3, `^valid .*graceful restarts`},
		{"deadlock", stopper("deadlock", bound, store), 1, `^invalid .*hang:shutdown`},
		{"idle connection", stopper("awaits-connections", bound, store), 12, `^invalid .*hang:shutdown`},
		{"backlog", stopper("drops-backlog", bound, queue), 40, `^invalid .*total-queue`},
		{"no handler", stopper("no-handler", bound, store), 2, `^invalid .*linearizability`},
		{"no handler for a queue", stopper("no-handler", bound, queue), 2, `^invalid .*total-queue`},
		{"window of a later promise", stopper("no-handler", bound, twoPromises), 2, `^invalid .*linearizability`},
		{"window of the same promise", stopper("no-handler", bound, gracefulWindow), 2, `^invalid .*linearizability`},
		{"window alone", stopper("no-handler", bound, window), 2, blind},
		{"slow by default", stopper("slow", 0, store), 2, `^valid .*graceful restarts`},
		{"deadlock by default", stopper("deadlock", 0, store), 1, `^invalid .*hang:shutdown`},
		{"killed", killed(stopper("deadlock", 0, twoPromises)), 2, blind},
		{"killed without a promise", killed(stopper("slow", 0, store)), 1, `^unknown .*set Program.StopsWithin, and`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := usual(t, tt.cluster, "rolling-restart")
			h := huntSeeds(t, s, tt.seeds)
			reasons := ""
			if h.Verdict() == checker.Unknown {
				reasons = s.Run(1, scenarios.Options{}).Reasons()
			}
			claims := h.Result(huntreport.ResultOptions{}).Claims
			contains(t, fmt.Sprint(h.Verdict(), h.Findings, claims, h.Notices, reasons), tt.want)
		})
	}
}

// The restart comes after the clients' last write, since a write repairs the key.
func TestKeyThatARestartMakesUnreadableIsFound(t *testing.T) {
	s := usual(t, stopper("unreadable", 0, services.Workload{}), "late-crash")
	s.Plan = scenarios.Scripted("40s provoke n1 sigterm")
	contains(t, s.Run(1, scenarios.Options{}).Violations, `liveness-answer.*no server answers`)
}

func TestMaintenanceCompactsAnEmptyStore(t *testing.T) {
	c := stopper("skips-empty", 0, services.Workload{})
	c.Clients = programs.Redis{Port: 6379, Commands: map[string]string{"delete": "DEL {key}"},
		Workload: services.Workload{Promises: onlyGraceful}}
	c.Operator = map[string]programs.OperatorRequest{"compact": {Send: "COMPACT all"}}
	found := huntSeeds(t, usual(t, c, "maintenance"), 20).First()
	if found == nil || found.ID != checker.Linearizability {
		t.Fatalf("got %v", found)
	}

	c.Server.Args = []string{"correct"}
	if r := usual(t, c, "maintenance").Run(found.Seed, scenarios.Options{}); r.Verdict != checker.Valid {
		t.Errorf("the correct server: %v %v", r.Verdict, r.Violations)
	}
}

func TestStopsWithinCountsOnlyUndisturbedTime(t *testing.T) {
	for _, tt := range []struct{ name, takes, faults, want string }{
		{"in time", "19s", "", `\n21\.\S+ +--- ends: exit status 0`},
		{"too late", "21s", "", `\n22\.\S+ +--- ends: it is still running 20s after SIGTERM`},
		{"partition", "1h", "7s isolate n1;50s heal", `\n6[56]\.\S+ +--- ends: it is still running`},
		{"peer down", "1h", "1s crash n2;50s restart n2", `\n70\.\S+ +--- ends: it is still running`},
		{"both hang", "1h", "9500ms provoke n2 sigterm", `\n29\.5\S+ +--- ends: it is still running`},
		{"fault without end", "1h", "1s crash n2", `\n22\.\S+ +--- ends: signal: killed`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p := probe("graceful " + tt.takes)
			p.StopsWithin = 20 * time.Second
			r := play(t, pair(p), "2s provoke n1 sigterm;"+tt.faults)
			contains(t, fmt.Sprint(r.Attachments["n1.log"], r.Attachments["n2.log"]), tt.want)
			if hangs := strings.Contains(tt.want, "still running"); hangs != (r.Violation != nil) {
				t.Errorf("got the violation %v", r.Violation)
			}
		})
	}
}

func TestShutdownHasABoundByDefault(t *testing.T) {
	for _, tt := range []struct {
		name, takes    string
		mayIgnore      bool
		log, violation string
	}{
		{"in time", "89s", false, `\n91\.\S+ +--- ends: exit status 0`, `^<nil>$`},
		{"too late", "91s", false, `\n92\.\S+ +--- ends: it is still running 1m30s after SIGTERM`,
			`(?s)^hang:shutdown.*set only Program.MayIgnoreSIGTERM`},
		{"opted out", "1h", true, `\n12.*signal: killed\n12\.5.*starts`, `^<nil>$`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p := probe("graceful " + tt.takes)
			p.MayIgnoreSIGTERM = tt.mayIgnore
			r := play(t, pair(p), "2s provoke n1 sigterm")
			contains(t, r.Attachments["n1.log"], tt.log)
			contains(t, r.Violation, tt.violation)
		})
	}
}

func TestCaseOfAHungShutdown(t *testing.T) {
	w := services.Workload{Promises: onlyGraceful}
	s := usual(t, stopper("deadlock", 30*time.Second, w), "rolling-restart")
	small, err := scenarios.Shrink(t.Context(), scenarios.DrawCase(s, 1, sim.NewSeeded(1)),
		scenarios.ShrinkOptions{Runs: 20, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	replays(t, small.Case, s)

	r, err := small.Case.Run(scenarios.Options{Attachments: true})
	if err != nil {
		t.Fatal(err)
	}
	contains(t, r.Violation, `the main goroutine \[sync.Mutex.Lock\]\n.*Lock.*\n +at main.main \(.*main.go:\d+\)`,
		`1 goroutine \[chan receive\]`)
	contains(t, r.Attachments["n1.stacks"], `main\.main`)

	fixed := usual(t, stopper("slow", 30*time.Second, w), "rolling-restart")
	r, err = reread(t, small.Case, fixed).Run(scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if r.Verdict != checker.Valid {
		t.Errorf("with a shutdown that is merely slow: %v %v %v", r.Verdict, r.Violations, r.Judgements)
	}
}

func TestHolderMayKeepItsLeaseWhileItStops(t *testing.T) {
	c := workers("-stops-in=100s")
	c.Server.StopsWithin = 2 * time.Minute
	s := usual(t, c, "handover")
	s.Plan = scenarios.Scripted("3s provoke leader sigterm")
	if r := s.Run(1, scenarios.Options{}); r.Verdict != checker.Valid || r.Virtual < 100*time.Second {
		t.Errorf("after %v: %v %v %v", r.Virtual, r.Verdict, r.Violations, r.Judgements)
	}
}

// The example does not check its quorum, so a leader that is cut off keeps its role.
func TestTwoLeadersAreMeasuredAndBounded(t *testing.T) {
	isolated := func(bound time.Duration) *scenarios.Scenario {
		c := raft("")
		c.LeaderOverlap = bound
		s := usual(t, c, "isolate-leader")
		s.Plan = scenarios.Scripted("3s isolate leader\n9s heal")
		return s
	}

	s := isolated(0)
	h := huntSeeds(t, s, 1)
	text, err := json.Marshal(h.Summaries)
	if err != nil || h.Verdict() != checker.Valid {
		t.Fatal(err, h.Findings)
	}
	var parts []scenarios.HuntSummary
	if err := json.Unmarshal(text, &parts); err != nil {
		t.Fatal(err)
	}
	merged := huntreport.MergeHunts(scenarios.Table{s}, parts, huntreport.MergeOptions{})
	contains(t, workAndGaps(merged), `both claimed to lead for up to [3-6]\.\d+s \(example/isolate-leader seed 1\)`)

	contains(t, isolated(2*time.Second).Run(1, scenarios.Options{}).Violation, `leader-overlap`, `than the 2s`)
}
