//go:build expensive

package saved_test

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/replicated"
	"schism/sim"
)

// This file makes ordinary edits after a case has been saved, and checks that the case still guards its bug.

// origin is a project in which a case is found, and saved after the fix.
type origin struct {
	bug   string
	setUp func(p *project)
}

func (o origin) project(hasBug bool) *project {
	p := cellProject("")
	if hasBug {
		p.bug = o.bug
	}
	if o.setUp != nil {
		o.setUp(p)
	}
	return p
}

var origins = map[string]origin{
	"loss":       {bug: "unsynced"},
	"no startup": {"unsynced", func(p *project) { p.system.Startup = 0 }},
	"forming": {"unsynced", func(p *project) {
		p.scenario.DuringStartup = true
		p.system.Startup = 10 * time.Millisecond
	}},
	"formed": {"unsynced", func(p *project) {
		p.scenario.DuringStartup = true
		p.scenario.Plan = scenarios.Scripted("1300ms crash all losing 100%\n1310ms restart all\n1900ms recover")
		p.scenario.HealAt = 2 * time.Second
	}},
	"five": {"unsynced", func(p *project) {
		p.scenario.Servers = 5
		p.system.Sizes = []int{5}
	}},
	"setting": {"unsynced", func(p *project) { p.system.Setup = picking("buffer") }},
	"property": {"unsynced", func(p *project) {
		p.service.Judge = nil
		p.properties = []string{"no-loss"}
	}},
	"stale read": {"impatient", func(p *project) {
		p.scenario.Plan = scenarios.Scripted("0s clog n3 <-> {n1 n2} for 800ms\n900ms recover")
	}},
	"stuck":       {bug: "mute"},
	"observed":    {"mute", func(p *project) { p.system.Observers = findsMuteness }},
	"conformance": {"mute", func(p *project) { p.system.Conformance = findsMuteness }},
	"retry": {"twice", func(p *project) {
		p.scenario.Name = "tally/calm"
		p.scenario.Plan = nil
		p.scenario.Settle = time.Minute
		useApp(p, additions(p))
	}},
}

func picking(name string) func(*scenarios.Run) scenarios.System {
	return func(r *scenarios.Run) scenarios.System {
		scenarios.Pick(r, name, "small", "large")
		return scenarios.System{}
	}
}

// edit is a change of a project.
type edit struct {
	name, origin string
	// fields lists the fields of System, Scenario and replicated.App that it stands for.
	fields string
	change func(p *project)
	// mend, if not nil, holds a pattern and its replacement, with which the manual tells users to correct the file.
	// Saving alone never drops a check or a setting, and cannot know a new name.
	mend []string
	// isWeakened is set if only the advice in the refusal of save ends the complaints.
	isWeakened bool
}

var edits = []edit{
	{name: "Startup grows", origin: "loss", fields: "System.Startup",
		change: func(p *project) { p.system.Startup += 100 * time.Millisecond }},
	{name: "Startup shrinks", origin: "loss", change: func(p *project) { p.system.Startup = 100 * time.Millisecond }},
	{name: "a first Startup", origin: "no startup", change: func(p *project) { p.system.Startup = 30 * time.Second }},
	{name: "faults wait for the Startup", origin: "forming", fields: "Scenario.DuringStartup",
		change: func(p *project) {
			p.scenario.DuringStartup = false
			p.system.Startup = 50 * time.Millisecond
		}},
	{name: "Startup grows, and allows faults", origin: "formed",
		change: func(p *project) { p.system.Startup += 3 * time.Second }},
	{name: "shorter runs", origin: "loss", fields: "Scenario.Plan Scenario.HealAt Scenario.Settle Scenario.Whole",
		change: func(p *project) {
			p.scenario.Plan = nil
			p.scenario.HealAt = 0
			p.scenario.Settle = 20 * time.Second
			p.scenario.Whole = true
		}},
	{name: "longer timeouts", origin: "stale read", fields: "System.TimeScale System.Cost",
		change: func(p *project) {
			p.retry += 20 * time.Millisecond
			p.system.TimeScale = 2
			p.system.Cost = 4
		}},
	{name: "other clients", origin: "loss", fields: "Scenario.Clients Scenario.Pace Scenario.Busy",
		change: func(p *project) {
			p.scenario.Clients = 1
			p.scenario.Pace = 3
			p.scenario.Busy = true
		}},
	{name: "more servers", origin: "loss", fields: "Scenario.Servers", change: func(p *project) {
		p.scenario.Servers = 5
		p.system.Sizes = []int{5}
	}},
	{name: "fewer servers", origin: "five", fields: "System.Sizes", change: toThree},
	{name: "fewer servers are supported", origin: "five", isWeakened: true, change: func(p *project) {
		toThree(p)
		p.needsThree = true
	}},
	{name: "another world", origin: "loss", fields: "Scenario.Network Scenario.Disk Scenario.Budget",
		change: func(p *project) {
			p.scenario.Network = sim.Link{Min: time.Millisecond, Max: time.Millisecond}
			p.scenario.Disk = sim.DiskProfile{}
			p.scenario.Budget = nemesis.Budget{Takes: nemesis.TakesLatency}
		}},
	{name: "a new Assumes", origin: "stale read", fields: "System.Assumes", change: func(p *project) {
		p.scenario.Plan = nil
		p.system.Assumes = nemesis.TakesLatency
	}},
	{name: "the bug returns through a map", origin: "loss", fields: "System.Server",
		change: func(p *project) { p.usesMap = true }},
	{name: "the judge moves", origin: "loss", fields: "System.Service", change: func(p *project) {
		p.system.Judge = p.service.Judge
		p.service.Judge = nil
	}},
	{name: "only safety is checked", origin: "stuck", fields: "System.SafetyOnly",
		mend:   []string{"(?m)^guards .*\n(assumes .*\n)?(needs check .*\n)?", "guards linearizability\n"},
		change: func(p *project) { p.system.SafetyOnly = true }},
	{name: "only answers are checked", origin: "observed", fields: "System.Outside", isWeakened: true,
		change: func(p *project) {
			p.system.Outside = true
			p.system.SafetyOnly = true
		}},
	{name: "only harm is checked", origin: "conformance", fields: "System.HarmOnly", isWeakened: true,
		change: func(p *project) {
			p.system.HarmOnly = true
			p.system.SafetyOnly = true
		}},
	{name: "the violation is excused", origin: "loss", fields: "Scenario.Known", change: func(p *project) {
		p.scenario.Known = []scenarios.KnownFinding{{ID: checker.Linearizability, Reason: "another bug"}}
	}},
	{name: "the violation is planted", origin: "loss", fields: "Scenario.Finds",
		change: func(p *project) { p.scenario.Finds = []string{checker.Linearizability} }},
	{name: "a setting is renamed", origin: "setting", fields: "System.Setup", mend: []string{"buffer", "queue"},
		change: func(p *project) { p.system.Setup = picking("queue") }},
	{name: "a property is added", origin: "loss", change: func(p *project) { p.properties = []string{"no-loss"} }},
	{name: "a property is renamed", origin: "property", fields: "Scenario.Name", mend: []string{"no-loss", "keeps"},
		change: func(p *project) { p.properties = []string{"keeps"} }},
	{name: "an operation gains a field", origin: "retry", fields: "App.New App.Op", change: gainField,
		mend: []string{`\{Amount:`, "{Adds:true Amount:"}},
	{name: "operations are described anew", origin: "retry", fields: "App.Generator App.ReadOnly App.Parse",
		change: func(p *project) {
			app := additions(p)
			app.Op = nil
			app.Generator = rapid.Map(rapid.IntRange(0, 9), func(n int) addition { return addition{n} })
			app.ReadOnly = func(op addition) bool { return op.Amount == 0 }
			app.Parse = func(text string) (op addition, err error) {
				_, err = fmt.Sscanf(text, "{%d}", &op.Amount)
				return op, err
			}
			useApp(p, app)
		}},
}

// gainField gives the operations a field without which they do nothing.
func gainField(p *project) {
	type op struct {
		Adds   bool
		Amount int
	}
	amount := func(o op) int { return o.Amount * int(sim.Bit(o.Adds)) }
	useApp(p, tallyOf(p, func(n int) op { return op{n > 2, n} }, amount))
}

func toThree(p *project) {
	p.scenario.Servers = 3
	p.system.Sizes = []int{3}
}

// These are the fields that no row stands for. docs/guides/cases.md lists the unseen ones.
const (
	harmlessFields = `Scenario.Doc Scenario.Swarm Scenario.Want Scenario.Weight Scenario.System System.Build
		System.Trial System.Contents System.Entry System.Timeline App.NoClockCheck`
	unseenFields = `App.Model App.NoRetries System.Judge System.Observers System.Conformance System.Replica
		System.Decisions System.Eventual System.Replies System.Members System.Topics System.Pending System.Bounds
		System.Availability System.Protocol System.Workload System.Client`
)

func TestEachFieldOfATestHasItsKindOfEdit(t *testing.T) {
	assigned := strings.Fields(harmlessFields + " " + unseenFields)
	for _, e := range edits {
		assigned = append(assigned, strings.Fields(e.fields)...)
	}

	var all []string
	for _, of := range []any{scenarios.System{}, scenarios.Scenario{}, replicated.App[int, int]{}} {
		name, _, _ := strings.Cut(reflect.TypeOf(of).Name(), "[")
		for field := range reflect.TypeOf(of).Fields() {
			if field.IsExported() {
				all = append(all, name+"."+field.Name)
			}
		}
	}
	for _, field := range all {
		if !slices.Contains(assigned, field) {
			t.Errorf("%s needs a row in edits, or a place in harmlessFields or unseenFields", field)
		}
	}
	if len(assigned) > len(all) {
		t.Errorf("%d entries for %d fields: one is repeated or outdated", len(assigned), len(all))
	}

	manual, err := os.ReadFile("../../../../docs/guides/cases.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(manual), "### Edits that schism cannot see\n")
	section, _, _ = strings.Cut(section, "\n#")
	for field := range strings.FieldsSeq(unseenFields) {
		if name := strings.TrimPrefix(field, "System."); !strings.Contains(section, "`"+name+"`") {
			t.Errorf("the manual does not list %s", field)
		}
	}
}

func TestCasesGuardAfterOrdinaryEdits(t *testing.T) {
	for _, e := range edits {
		t.Run(e.name, func(t *testing.T) {
			file := keep(t, savedCase(t, e.origin))
			edited := func(hasBug bool) *scenarios.Scenario {
				p := origins[e.origin].project(hasBug)
				e.change(p)
				return p.hosted()
			}

			for _, r := range tryEntrances(t, edited(true), file) {
				if !r.fails {
					t.Errorf("with the bug back, %s is green: %s", r.entrance, r.text)
				}
			}

			fixed := edited(false)
			hasComplaint := false
			for _, r := range tryEntrances(t, fixed, file) {
				hasComplaint = hasComplaint || r.fails
				if strings.Contains(r.text, "VIOLATION") {
					t.Errorf("with the fix, %s reports a violation: %s", r.entrance, r.text)
				}
			}
			if !hasComplaint {
				return
			}

			if e.mend != nil {
				rewrite(t, file, e.mend[0], e.mend[1])
			} else if e.isWeakened {
				followAdvice(t, fixed, file)
			}
			save(t, fixed, file)
			for _, r := range tryEntrances(t, fixed, file) {
				if r.fails {
					t.Errorf("after saving the case again, %s complains: %s", r.entrance, r.text)
				}
			}
		})
	}
}

// savedCases holds the results of savedCase.
var savedCases = map[string]string{}

// savedCase returns the text of the regression case of an origin.
func savedCase(t *testing.T, name string) string {
	t.Helper()
	if savedCases[name] != "" {
		return savedCases[name]
	}

	dir := t.TempDir()
	found := observe(t, "Hunt", func(tb scenarios.TB) {
		scenarios.Hunt(tb, origins[name].project(true).hosted(), scenarios.WithArtifacts(dir),
			scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 50}), scenarios.WithShrinking(150))
	})
	files, _ := scenarios.CaseFiles(dir)
	if len(files) != 1 {
		t.Fatalf("the hunt has saved no case: %s", found.text)
	}
	savedCases[name] = save(t, origins[name].project(false).hosted(), files[0])
	return savedCases[name]
}

// save saves a case again, and returns its text.
func save(t *testing.T, s *scenarios.Scenario, file string) string {
	t.Helper()
	c, err := scenarios.Table{s}.ReadCase(file)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := (&scenarios.CorpusCase{File: file, Case: c}).Accept(t.Context()); err != nil || !c.Regression() {
		t.Fatalf("the fixed case expects %s: %v", c.Expect, err)
	}
	return write(t, file, string(c.Rewrite([]byte(read(t, file)))))
}

// followAdvice checks that save refuses a case, and then does exactly what the refusal says.
func followAdvice(t *testing.T, s *scenarios.Scenario, file string) {
	t.Helper()
	old := read(t, file)
	saveBy := func(guards string) result {
		t.Setenv("SCHISM_SAVE", "1")
		t.Setenv("SCHISM_CASE", file)
		t.Setenv("SCHISM_GUARDS", guards)
		defer t.Setenv("SCHISM_SAVE", "")
		defer t.Setenv("SCHISM_CASE", "")
		return observe(t, "save", func(tb scenarios.TB) { scenarios.Table{s}.Replay(tb, file) })
	}
	refusal := saveBy("")
	if !strings.Contains(refusal.text, "not saved, since") || read(t, file) != old {
		t.Fatalf("save has not refused the case: %s", refusal.text)
	}

	advice := func(pattern string) []string { return regexp.MustCompile(pattern).FindStringSubmatch(refusal.text) }
	if m := advice(`change its line "(\w+)" to "(.*?)"`); m != nil {
		rewrite(t, file, "(?m)^"+m[1]+" .*", m[2])
	}
	if m := advice(`add the lines "(.*?)" and "(.*?)"`); m != nil {
		rewrite(t, file, "(?m)^guards .*", "$0\n"+m[1]+"\n"+m[2])
	}
	if advice(`delete or lower its line "needs"`) != nil {
		rewrite(t, file, "(?m)^needs .*\n", "")
	}
	if m := advice(`with --guards ([\w:-]+)`); m != nil {
		if r := saveBy(m[1]); r.fails || !strings.Contains(r.log, "drops a need") {
			t.Errorf("save has not named the need that it drops: %s%s", r.text, r.log)
		}
	}

	for _, r := range tryEntrances(t, s, file) {
		if r.fails {
			t.Errorf("after the advice of %s\n%s complains: %s", refusal.text, r.entrance, r.text)
		}
	}
}

// keep makes a new directory the current one, and writes its only case.
func keep(t *testing.T, text string) (file string) {
	t.Helper()
	t.Chdir(t.TempDir())
	if err := os.MkdirAll(scenarios.CasesDir, 0o777); err != nil {
		t.Fatal(err)
	}
	file = filepath.Join(scenarios.CasesDir, "kept.txtar")
	write(t, file, text)
	return file
}

func read(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func write(t *testing.T, file, text string) string {
	t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return text
}

func rewrite(t *testing.T, file, pattern, replacement string) {
	t.Helper()
	write(t, file, regexp.MustCompile(pattern).ReplaceAllString(read(t, file), replacement))
}

// result is the outcome of a case at one entrance. text has the failures and the warnings.
type result struct {
	entrance, text, log string
	fails               bool
}

// tryEntrances checks the case in a file by a hunt's test, by Replay, and as ci does. It uses a copy in a new
// directory, since a process prints each report only once.
func tryEntrances(t *testing.T, s *scenarios.Scenario, file string) []result {
	t.Helper()
	keep(t, read(t, file))
	replay := observe(t, "Replay", func(tb scenarios.TB) { scenarios.Table{s}.Replay(tb, scenarios.CasesDir) })

	ci := result{entrance: "ci", fails: true}
	if c, err := (scenarios.Table{s}).ReadCase(file); err == nil {
		review := (&scenarios.CorpusCase{File: file, Case: c}).Review()
		r, err := review.Check(t.Context())
		ci.fails = err != nil || r.Effects().Corpus != corpus.Pass
		ci.text = fmt.Sprint(err)
		if err == nil {
			ci.text = r.Summary()
		}
	}
	return []result{hunt(t, s), replay, ci}
}

// hunt returns the result of the cases in a hunt of s, without that of its own run.
func hunt(t *testing.T, s *scenarios.Scenario) result {
	t.Helper()
	r := observe(t, "Hunt", func(tb scenarios.TB) {
		scenarios.Hunt(tb, s, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 1}), scenarios.WithShrinking(0),
			scenarios.WithArtifacts(t.TempDir()))
	})
	r.fails = false
	r.text = regexp.MustCompile(`(?s)\f.*?\f`).ReplaceAllStringFunc(r.text, func(failure string) string {
		if strings.Contains(failure, "kept.txtar") {
			r.fails = true
			return failure
		}
		return ""
	})
	return r
}

// recorder is a test that only records its log, and its failures, each between two form feeds.
type recorder struct{ name, failures, log string }

func (*recorder) Helper()        {}
func (r *recorder) Name() string { return r.name }

func (r *recorder) Logf(format string, args ...any) { r.log += fmt.Sprintf(format, args...) }

func (r *recorder) Errorf(format string, args ...any) {
	r.failures += "\f" + fmt.Sprintf(format, args...) + "\f"
}

func (r *recorder) Fatalf(format string, args ...any) {
	r.Errorf(format, args...)
	runtime.Goexit()
}

// observe returns the failures of a test, and its output on standard error.
func observe(t *testing.T, entrance string, test func(scenarios.TB)) result {
	t.Helper()
	t.Setenv("SCHISM_WATCH", "0")
	warnings, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer warnings.Close()
	stderr := os.Stderr
	os.Stderr = warnings
	defer func() { os.Stderr = stderr }()

	r := &recorder{name: t.Name()}
	var running sync.WaitGroup
	running.Go(func() { test(r) })
	running.Wait()
	return result{entrance, read(t, warnings.Name()) + r.failures, r.log, r.failures != ""}
}
