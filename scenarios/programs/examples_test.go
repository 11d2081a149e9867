//go:build expensive && linux

package programs_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/sim"
)

var (
	first = flag.Uint64("schism.first", 1, "the first seed of the healthy examples")
	seeds = flag.Uint64("schism.runs", 2, "the number of runs of each healthy example")
)

// examples returns the cluster of each example with a planted bug, or healthy for "".
var examples = map[string]func(bug string) programs.Cluster{"kv": kv, "counter": counter, "raft": ruledRaft}

func kv(bug string) programs.Cluster {
	return programs.Cluster{
		Server:  programs.Program{Package: "./examples/kv", Args: []string{"-bug", bug}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}"},
		Sizes:   []int{1},
	}
}

func counter(bug string) programs.Cluster {
	spec := &checker.Spec[int, string, int]{
		Init: func() int { return 0 },
		Step: func(n int, in *string, out *int) (int, bool) {
			if *in == "add 25" {
				n += 25
			}
			return n, out == nil || *out == n
		},
	}
	return programs.Cluster{
		Server: programs.Program{Package: "./examples/counter", Args: []string{"-bug", bug}},
		Clients: programs.Client(programs.Program{Package: "./examples/counter/client"},
			scenarios.ServiceOf[string, int]{
				Op:       func(pick func(int) int, _ string) string { return [...]string{"read", "add 25"}[pick(2)] },
				ReadOnly: func(op string) bool { return op == "read" },
				Judge:    scenarios.Linearizable(spec),
			}),
		Sizes: []int{1},
	}
}

func raft(bug string) programs.Cluster {
	return programs.Cluster{
		Server: programs.Program{
			Package: "./examples/raft", Args: []string{"-name", "{name}", "-peers", "{peers}", "-bug", bug},
			Log: programs.Log{Leads: `leads term (\d+)`, Follows: `steps down`, NoOp: `applied (\d+): {\d+  }`,
				Applied: `applied (\d+): (.*),`, State: `applied (\d+).* state (\w+)`},
		},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}", Refused: []int{503}},
	}
}

// ruledRaft is raft with the rules of Raft. They report most of its bugs before any other check does.
func ruledRaft(bug string) programs.Cluster {
	c := raft(bug)
	c.Raft = &programs.Raft{Names: map[string]string{
		"lastLogIndex": "Index", "lastLogTerm": "LogTerm", "prevLogIndex": "Index", "prevLogTerm": "LogTerm"}}
	return c
}

// appendingRaft is raft with a workload in which no later write hides a lost one.
func appendingRaft(bug string) programs.Cluster {
	c := raft(bug)
	c.Clients = programs.HTTP{Port: 8080, Get: "GET /{key}", Refused: []int{503},
		Requests: map[string]string{"append": "POST /{key}?v={value}"}, Workload: services.Workload{Model: "kv"}}
	return c
}

// usual returns one of the default scenarios of a cluster. It states the time scale, since measuring that takes several
// runs for each cluster.
func usual(t testing.TB, c programs.Cluster, title string) *scenarios.Scenario {
	t.Helper()
	y := c.System(t)
	y.TimeScale = 1
	return scenarios.Table(scenarios.Usual("example", y)).Must("example/" + title)
}

// mixed returns a function that runs a seed of a healthy cluster, and requires the run to be valid. Odd seeds are in
// the swarm, and the even ones in all default scenarios in turn.
func mixed(t *testing.T, c programs.Cluster) func(seed uint64) *scenarios.Report {
	c.Settings = map[string][]string{"strict-sync": {"false", "true"}}
	swarm := usual(t, c, "swarm")
	all := scenarios.Usual("example", c.System(t))
	return func(seed uint64) *scenarios.Report {
		s := swarm
		if seed%2 == 0 {
			s = all[int(seed/2)%len(all)]
		}
		r := s.Run(seed, scenarios.Options{})
		if r.Verdict != checker.Valid {
			t.Errorf("%s seed %d: %s %v %v", s.Name, seed, r.Verdict, r.Violations, r.Judgements)
		}
		return r
	}
}

func TestBugsAreFoundShrunkAndExplained(t *testing.T) {
	const vote = `at \S+ n\d receives from n\d RequestVote Term=\d+ Index=\d+ LogTerm=\d+ Commit=0` +
		`( \(last \d+ of \d+ bytes\))?: (no longer leads term \d+; )?durably writes state; replies [^:]*OK=true`
	for _, tt := range []struct {
		example, bug, scenario string
		seed                   uint64
		story                  string
	}{
		{"kv", "no-directory-sync", "crash-storm", 5, `PUT /.*renames data/new to data/values.*` +
			`undid the rename of data/new to data/values.*answers c\d: get`},
		{"counter", "ignored-fsync-error", "swarm", 24,
			`disk error \(fsync journal: input/output error\).*fsync lost the write`},
		{"counter", "short-read", "calm", 1, `"add 25\\n" \(first \d of 7 bytes\): short read`},
		// The gap of the bug begins after an Unlock and ends at a Lock, so a delay at either end shows it.
		{"counter", "lost-update", "calm", 8, `is (delayed for \S+|interrupted) ` +
			`(at sync.Mutex.Lock|after sync.Mutex.Unlock) \(main.go:\d+ from main.go:\d+\); ` +
			`(meanwhile|while goroutine \d+ waits,) .*these operations overlap.*needed`},
		{"planted", "sync-map", "calm", 5, `passes sync.Map.Load \(main.go:[^)]+\), and is interrupted at ` +
			`sync.Map.Store \(main.go:[^)]+\);.* (meanwhile|waits,) goroutine \d+[^;]* sync.Map.Store.*needed`},
		{"planted", "directory-order", "dense", 1, `starts again; reads data/\d+, then data/\d+.*needed`},
		{"planted", "no-sync", "crash-storm", 5, `before its write to wal is synced.*undid the write of .*; ` +
			`it has lost its copy of \S+.*needed.*writes wal; replies 200 OK before`},
		// The story must show that the voter is ahead: it has applied more, or it has stored an entry before its vote.
		{"raft", "any-log-wins", "isolate-leader", 57, `(` + vote + `; by now n\d has applied up to |` +
			`AppendEntries [^:]*Entries=[^:]*: durably writes state.*` + vote + `).*leads term.*needed`},
		{"raft", "local-reads", "isolate-leader", 1,
			`answers c\d: get .* this involved only n\d, 1 of 3 servers.*needed`},
		// The story must show that the followers lack the entry: by their answer to it, or by the count of its copies.
		{"raft", "unsaved-entries", "crash-storm", 3, `(AppendEntries [^:]*Entries=|` +
			`has been written to files of n\d, 1 of 3 servers).*starts again.*needed`},
	} {
		t.Run(tt.bug, func(t *testing.T) {
			cluster := examples[tt.example]
			if cluster == nil {
				cluster = plantedCluster
			}
			unruled := cluster(tt.bug)
			unruled.Raft = nil // these stories explain the harm that a bug does
			s := usual(t, unruled, tt.scenario)
			r := failureOf(t, s, tt.seed)
			c := scenarios.DrawCase(s, r.Seed, sim.NewSeeded(r.Seed))
			c.Expect = r.ID()
			runs := 80
			if tt.scenario == "swarm" { // each removal moves the random disk errors
				runs = 300
			}
			small, err := scenarios.Shrink(context.Background(), c, scenarios.ShrinkOptions{Runs: runs})
			if err != nil {
				t.Fatal(err)
			}
			shrunk, story, err := small.Case.Explain()
			if err != nil {
				t.Fatal(err)
			}
			text := shrunk.Opening(story) + "needed\n" + story.String()
			t.Logf("seed %d: %s, %v\n%s", r.Seed, r.ID(), small, text)
			if wide := regexp.MustCompile(`.{121,}`).FindString(text); wide != "" {
				t.Errorf("this line is too wide: %s", wide)
			}
			if len(shrunk.Schedule) > 6 || len(shrunk.History) > 30 ||
				!regexp.MustCompile(tt.story).MatchString(strings.Join(strings.Fields(text), " ")) {
				t.Errorf("want at most 6 faults, 30 operations, and a story with %s", tt.story)
			}
			if strings.Contains(tt.story, "interrupted") {
				checkListedRace(t, small.Case)
			}
		})
	}
}

// checkListedRace checks the shrunk case of a race between two goroutines.
func checkListedRace(t *testing.T, c *scenarios.Case) {
	t.Helper()
	line := regexp.MustCompile(`^n1 incarnation 1 point \w+ (switch|delay \S+) at main.go:\d+$`)
	if len(c.Interruptions) > 2 || !slices.ContainsFunc(c.Interruptions, line.MatchString) {
		t.Fatalf("want one or two interruptions with their lines, not %q", c.Interruptions)
	}
	parsed, err := harness.ParseCase(c.Text(), func(string) (*scenarios.Scenario, error) { return c.Scenario, nil })
	if err != nil {
		t.Fatal(err)
	}
	if r, err := parsed.Run(scenarios.Options{}); err != nil || parsed.Drift(r) != nil {
		t.Errorf("the case does not replay from its text: %v\n%s", err, c.Text())
	}
	parsed.Interruptions = []string{}
	if r, err := parsed.Run(scenarios.Options{}); err != nil || r.Verdict != checker.Valid {
		t.Errorf("the case does not pass without interruptions: %v", err)
	}
	for text, want := range map[string]string{
		"n1 switch":                       `want "n1 incarnation 1 point`,
		"n9 incarnation 1 point 1 switch": "the case has no server n9",
	} {
		parsed.Interruptions = []string{text}
		if _, err := parsed.Run(scenarios.Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error for %q is %v, want %s", text, err, want)
		}
	}
}

func TestHealthyExamples(t *testing.T) {
	for name, cluster := range examples {
		t.Run(name, func(t *testing.T) {
			run := mixed(t, cluster(""))
			succeeded := 0
			all := 0
			for seed := range *seeds {
				for _, op := range run(*first + seed).History {
					all++
					if op.Outcome == sim.OK {
						succeeded++
					}
				}
			}
			t.Logf("%d of %d operations succeeded", succeeded, all)
			if succeeded < all/2 {
				t.Error("want at least half")
			}
		})
	}
}

// elsewhere returns a directory in which the examples are built from another path.
func elsewhere(t *testing.T) string {
	root := t.TempDir()
	for _, dir := range []string{"sim", "nemesis", "checker", "scenarios"} {
		if err := os.CopyFS(filepath.Join(root, dir), os.DirFS("../../"+dir)); err != nil {
			t.Fatal(err)
		}
	}
	for _, file := range []string{"go.mod", "go.sum"} {
		writeFile(t, filepath.Join(root, file), readFile(t, "../../"+file))
	}
	return filepath.Join(root, "scenarios", "programs")
}

// A seed must give the same run even if the garbage collector runs more often. For other seeds, here and in
// TestHealthyExamples, give the first one with -schism.first, and the number of runs with -schism.runs.
func TestRunsRepeat(t *testing.T) {
	other := elsewhere(t)
	for name, cluster := range examples {
		t.Run(name, func(t *testing.T) {
			here := mixed(t, cluster(""))
			t.Chdir(other)
			there := mixed(t, cluster(""))
			for seed := *first; seed < *first+*seeds; seed++ {
				r := here(seed)
				t.Run(fmt.Sprint(seed), func(t *testing.T) {
					t.Setenv("GOGC", "30")
					t.Setenv("GOMAXPROCS", "2")
					if again := there(seed); again.Digest != r.Digest {
						t.Errorf("%s: digest %s, then %s", r.Scenario.Name, r.Digest, again.Digest)
					}
				})
			}
		})
	}
}

func TestObservingChangesNoRun(t *testing.T) {
	s := usual(t, raft(""), "swarm")
	observed := s.Run(1, scenarios.Options{Story: true, Attachments: true,
		Trace: sim.NewTextTrace(new(strings.Builder))})
	if plain := s.Run(1, scenarios.Options{}); plain.Digest != observed.Digest {
		t.Errorf("digest %s, but %s when observed", plain.Digest, observed.Digest)
	}
}

func TestOwnDecoderIsCalledOnlyInTracedRuns(t *testing.T) {
	c := counter("")
	calls := 0
	c.Decoder = func(int) programs.Decoder {
		return func(data []byte, fromDialer bool) programs.Decoded {
			calls++
			line, _, complete := strings.Cut(string(data), "\n")
			clear(data)
			if !complete {
				return programs.Decoded{}
			} else if fromDialer {
				return programs.Decoded{Size: len(line) + 1, Method: "Call", Fields: line}
			}
			return programs.Decoded{Size: len(line) + 1, Fields: "Sum=" + line, Reply: true}
		}
	}
	s := usual(t, c, "calm")
	trace := new(strings.Builder)
	plain := s.Run(1, scenarios.Options{Story: true})
	if calls > 0 {
		t.Errorf("%d calls in a run without a trace", calls)
	}
	if traced := s.Run(1, scenarios.Options{Trace: sim.NewTextTrace(trace)}); traced.Digest != plain.Digest {
		t.Errorf("digest %s, but %s with the decoder", plain.Digest, traced.Digest)
	}
	contains(t, trace, `: Call add 25`, `: Call reply Sum=25`)
}

func TestNothingLeaks(t *testing.T) {
	c := kv("")
	short := scenarios.KV(1)
	clients := c.Clients.(programs.HTTP)
	short.PerClient, clients.Service = 1, &short
	c.Clients = clients
	s := usual(t, c, "calm")
	s.Plan = scenarios.Scripted("500ms crash all losing 50%\n600ms restart all")
	runner := scenarios.NewRunner(s)
	measure := func(runs uint64) (descriptors int, bytes uint64) {
		for seed := range runs {
			runner.Run(seed, scenarios.Options{})
		}
		open, _ := os.ReadDir("/proc/self/fd") // before finalizers close any
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return len(open), m.HeapAlloc + m.StackInuse
	}
	descriptors, bytes := measure(10)
	laterDescriptors, laterBytes := measure(max(12, 2**seeds))
	t.Logf("descriptors %d, then %d; bytes %d, then %d", descriptors, laterDescriptors, bytes, laterBytes)
	if laterDescriptors > descriptors || laterBytes > bytes+2<<20 {
		t.Error("want no more descriptors, and at most 2 MiB more")
	}
	if pid, err := syscall.Wait4(-1, nil, syscall.WNOHANG, nil); err != syscall.ECHILD {
		t.Errorf("a child is left: %d, %v", pid, err)
	}
}

func BenchmarkSwarm(b *testing.B) {
	for _, name := range []string{"kv", "counter", "raft"} {
		b.Run(name, func(b *testing.B) { benchmarkRuns(b, usual(b, examples[name](""), "swarm")) })
	}
}

// BenchmarkFixedFaults has the same faults in every run and release, for comparisons.
func BenchmarkFixedFaults(b *testing.B) {
	s := usual(b, kv(""), "crash-storm")
	s.Plan = scenarios.Scripted("3s crash all\n4s restart all\n9s crash all\n10s restart all\n30s recover")
	benchmarkRuns(b, s)
}

// benchmarkRuns reports the CPU time of a run, with that of its processes.
func benchmarkRuns(b *testing.B, s *scenarios.Scenario) {
	cpu := func() (ns int64) {
		for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
			var u syscall.Rusage
			_ = syscall.Getrusage(who, &u)
			ns += u.Utime.Nano() + u.Stime.Nano()
		}
		return ns
	}
	runner := scenarios.NewRunner(s)
	start := cpu()
	seed := uint64(0)
	for b.Loop() {
		seed++
		runner.Run(seed, scenarios.Options{})
	}
	b.ReportMetric(float64(cpu()-start)/1e6/float64(seed), "cpu-ms/op")
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func writeFile(t *testing.T, name, content string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(content), 0o666); err != nil {
		t.Fatal(err)
	}
}

// contains checks that text matches each pattern.
func contains(t *testing.T, text any, patterns ...string) {
	t.Helper()
	for _, p := range patterns {
		if !regexp.MustCompile(p).MatchString(fmt.Sprint(text)) {
			t.Errorf("want %s in\n%.3000s", p, fmt.Sprint(text))
		}
	}
}

func TestReportWithoutLogPatternsShowsTheElection(t *testing.T) {
	cluster := raft("any-log-wins")
	cluster.Server.Log = programs.Log{}
	s := usual(t, cluster, "new-leaders")
	seed := failureOf(t, s, 0).Seed
	r, story, err := scenarios.DrawCase(s, seed, sim.NewSeeded(seed)).Explain()
	if err != nil {
		t.Fatal(err)
	}
	opening := strings.Join(strings.Fields(r.Opening(story)), " ")
	if !regexp.MustCompile(`RequestVote .*OK=true.* log -> leads term`).MatchString(opening) {
		t.Errorf("want a vote and its winner in\n%s", r.Opening(story))
	}
}

func TestPartitionThatOnlyStopsDialsHasAnEffect(t *testing.T) {
	s := *usual(t, raft(""), "calm")
	s.Plan = scenarios.Scripted("0s isolate n1\n2s recover")
	r := s.Run(1, scenarios.Options{Coverage: true})
	if hit := r.Hits[0]; hit.Fault != "isolate" || hit.Missed != "" {
		t.Errorf("got %+v", hit)
	}
}

// workAndGaps returns the lines of a hunt's result on its work, its untested faults and claims, and the checks that
// were off.
func workAndGaps(r *scenarios.HuntReport) string {
	result := r.Result(huntreport.ResultOptions{})
	return strings.Join(slices.Concat(result.Figures, result.NotTested, r.ChecksOff), "\n")
}
