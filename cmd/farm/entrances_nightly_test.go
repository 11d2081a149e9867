//go:build expensive && nightly && unix

package farm

import (
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/tool"
	"schism/sim/printable"
)

// TestAllEntrancesAgree sends drawn jobs through every entrance. The single runs of the subcommand run are the
// reference, from which the test derives each result by the rules of docs/reference/results.md. Every printed command
// must repeat the result beside which it stands. ENTRANCE_JOBS names the jobs, as in 7-9.
func TestAllEntrancesAgree(t *testing.T) {
	const count = 200
	first := rand.Uint64N(1 << 40)
	jobs := scenarios.Seeds{First: first, Last: first + count - 1}
	if text := os.Getenv("ENTRANCE_JOBS"); text != "" {
		jobs = must(scenarios.ParseSeeds(text))
	}

	for i := range jobs.Count() {
		t.Run(fmt.Sprint(jobs.At(i)), func(t *testing.T) {
			e := &examination{site: newSite(t, "job"), job: drawJob(jobs.At(i)), executed: map[string]bool{}}
			t.Setenv(jobVariable, string(must(json.Marshal(e.job))))
			t.Logf("%+v", e.job)
			e.makeSingleRuns()
			e.checkHunt()
			e.checkTimeLimit()
			e.checkMerge()
			if e.Rows != nil { // the other entrances take no such flags
				return
			}
			e.checkCI()
			e.checkGoTest()
			if e.OnFarm {
				e.checkFarm()
			}
		})
	}
}

// examination is the work on one job.
type examination struct {
	site
	job
	// findings lists those of the single runs.
	findings []finding
	executed map[string]bool
}

// finding is a run that is not valid.
type finding struct {
	part
	seed     uint64
	line, id string
}

// shell runs a command line, in which farm is the command for the job's table.
func (e *examination) shell(line string) (code int, stdout, all string) {
	c := exec.Command("sh", "-c", `farm() { `+tableVariable+`=job "$0" "$@"; }; `+line, must(os.Executable()))
	c.Dir = e.dir
	c.Env = append(os.Environ(), "FARM_TEST_SOURCE="+must(os.Getwd()), "TMPDIR="+e.dir, "SCHISM_ARTIFACTS="+e.dir)
	var stderr strings.Builder
	c.Stderr = &stderr
	must(c.StdinPipe()) // see TestMain
	out, _ := c.Output()
	return c.ProcessState.ExitCode(), withFarm(string(out)), withFarm(string(out) + stderr.String())
}

// withFarm names the executable in printed commands as go test does.
func withFarm(text string) string { return strings.ReplaceAll(text, must(os.Executable()), "farm") }

// expect runs a command line that must have an exit code, and then the commands that it prints.
func (e *examination) expect(want int, line string) (stdout string) {
	e.Helper()
	code, stdout, all := e.shell(line)
	if code != want || e.failsTrial() && !strings.Contains(all, trialMessage) {
		e.Fatalf("%s: exit code %d, want %d\n%.3000s", line, code, want, all)
	}
	for _, m := range printedCommand.FindAllStringSubmatch(all, -1) {
		e.repeat(m[2], map[string][]int{"again": {code}, "replay": {1}, "inspect": {1, 3}}[m[1]]...)
	}
	if strings.Contains(all, "VIOLATION") && !printedCommand.MatchString(all) && !printedTest.MatchString(all) &&
		!strings.Contains(line, "--json") {
		e.Errorf("%s has printed no command:\n%.3000s", line, all)
	}
	return stdout
}

var (
	printedCommand = regexp.MustCompile(`(?m)^ *(again|replay|inspect) +(farm .*)`)
	commandOnPage  = regexp.MustCompile(`(?s)<h2>Command</h2>.*?(farm [^<]*)<`)
	printedTest    = regexp.MustCompile(`(?m)^ *(?:again|replay|inspect) +((?:SCHISM_\w+=\S+ )*)go test .*(-run \S+)`)
)

// repeat runs a printed command, which must have one of the exit codes.
func (e *examination) repeat(line string, codes ...int) {
	e.Helper()
	if e.executed[line] {
		return
	}
	e.executed[line] = true
	if code, _, all := e.shell(line); !slices.Contains(codes, code) {
		e.Errorf("the printed command %s: exit code %d, want %v\n%.2000s", line, code, codes, all)
	}
}

// repeatPage runs the command on the page in a folder.
func (e *examination) repeatPage(dir string, code int) {
	e.Helper()
	page, err := os.ReadFile(e.path(dir + "/index.html"))
	if m := commandOnPage.FindStringSubmatch(withFarm(string(page))); m != nil {
		e.repeat(html.UnescapeString(m[1]), code)
	} else if !e.failsTrial() {
		e.Errorf("the page in %s has no command: %v", dir, err)
	}
}

func (e *examination) rowFlags(values ...string) (flags string) {
	if e.RowFlag == "--servers" {
		values = []string{strings.Join(values, ",")}
	}
	for _, value := range values {
		flags += " " + e.RowFlag + " " + printable.ShellWord(value)
	}
	return flags
}

// makeSingleRuns sets e.findings.
func (e *examination) makeSingleRuns() {
	rows := []string{""}
	if e.Rows != nil {
		rows = []string{e.rowFlags(e.Rows[0]), e.rowFlags(e.Rows[1])}
	}
	for _, p := range e.Parts {
		for _, flags := range rows {
			for i := 0; i < e.Seeds.Count() && !e.failsTrial(); i++ {
				if e.makeSingleRun(p, e.Seeds.At(i), flags) && p.IsPlanted { // a hunt needs no further run
					break
				}
			}
		}
	}
}

// makeSingleRun adds the findings of a run or a sweep, and reports whether there are any.
func (e *examination) makeSingleRun(p part, seed uint64, flags string) bool {
	var run struct {
		Findings   []tool.Finding
		Violations json.RawMessage // a sweep has their number
	}
	line := fmt.Sprintf("farm run %s --json --seed %d%s", p.Name, seed, flags)
	code, out, all := e.shell(line)
	if err := json.Unmarshal([]byte(out), &run); err != nil {
		e.Fatalf("%s: %v\n%s", line, err, all)
	}

	var violations []struct{ ID string }
	if json.Unmarshal(run.Violations, &violations) == nil && len(violations) > 0 {
		run.Findings = []tool.Finding{{ID: violations[0].ID}}
	}
	if code != 0 && len(run.Findings) == 0 {
		e.Fatalf("%s: exit code %d without a finding\n%s", line, code, all)
	}
	for _, f := range run.Findings {
		e.findings = append(e.findings, finding{p, seed, f.Line, f.ID})
	}
	return len(run.Findings) > 0
}

// failsTrial reports whether a hunt ends at a trial run. A scenario with a planted bug has none.
func (e *examination) failsTrial() bool {
	return slices.ContainsFunc(e.Parts, func(p part) bool { return p.FailsTrial && !p.IsPlanted })
}

// policy holds the documented differences between the entrances.
type policy struct{ sweepsOneSeed, owesPlanted bool }

// exitCode returns the exit code that the job must have.
func (e *examination) exitCode(of policy) int {
	fails, isUnknown := e.failsTrial(), false
	for _, f := range e.findings {
		switch {
		case f.IsPlanted, f.IsSwept && of.sweepsOneSeed && f.seed != e.Seeds.First:
		case f.IsKnown:
			isUnknown = isUnknown || f.IsSwept // the sweep is incomplete
		default:
			fails = true
		}
	}
	for _, p := range e.Parts {
		fails = fails || of.owesPlanted && p.IsPlanted && !p.HasBug
		isUnknown = isUnknown || p.WantsMark && e.Seeds.Count() >= enoughForMarks
	}

	switch {
	case fails:
		return 1
	case isUnknown:
		return 3
	}
	return 0
}

// compare checks the findings of a hunt against those of the single runs. If isPart is set, some may be missing.
func (e *examination) compare(entrance string, hunt huntResult, isPart bool) {
	e.Helper()
	var got, want []string
	for _, f := range hunt.Findings {
		name, _, _ := strings.Cut(f.Scenario, " [")
		got = append(got, fmt.Sprint(name, " ", f.Seed, " ", f.Line, " ", f.ID))
	}
	for _, f := range e.findings {
		text := fmt.Sprint(f.Name, " ", f.seed, " ", f.line, " ", f.id)
		if !isPart || slices.Contains(got, text) {
			want = append(want, text)
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if diff := cmp.Diff(slices.Compact(want), slices.Compact(got)); diff != "" && !e.failsTrial() {
		e.Errorf("%s (-run +hunt):\n%s", entrance, diff)
	}
}

func (e *examination) hunt() string {
	return "farm hunt all --seeds " + e.Seeds.String() + e.rowFlags(e.Rows...)
}

// timeFlag returns the flag for e.Time.
func (e *examination) timeFlag() string {
	if e.Time == "" {
		return ""
	}
	return " --time " + e.Time
}

func decoded(object string) (r huntResult) {
	must(0, json.Unmarshal([]byte(object), &r))
	return r
}

func (e *examination) checkHunt() {
	code := e.exitCode(policy{})
	e.compare("hunt", decoded(e.expect(code, e.hunt()+e.timeFlag()+" --keep-going --json")), false)
	e.expect(code, e.hunt()+e.timeFlag()+" --artifacts hunt")
	e.repeatPage("hunt", code)
}

// checkTimeLimit ends a hunt at some point. The runs until then decide, and a trial run is never skipped.
func (e *examination) checkTimeLimit() {
	code, out, all := e.shell(e.hunt() + " --time 3ms --keep-going --json")
	r := decoded(out)
	e.compare("hunt --time", r, true)
	fails := r.Violations > 0 || e.failsTrial()
	if fails != (code == 1) || !r.Interrupted && code != e.exitCode(policy{}) {
		e.Errorf("hunt --time: exit code %d\n%.3000s", code, all)
	}
}

func (e *examination) checkMerge() {
	e.shell(e.hunt() + " --keep-going --json --shard 1/2 > 1.json" + e.timeFlag())
	e.shell(e.hunt() + " --keep-going --json --shard 2/2 > 2.json")
	code := e.exitCode(policy{})
	e.compare("merge", decoded(e.expect(code, "farm merge 1.json 2.json --json")), false)
	e.expect(code, "farm merge 1.json 2.json --artifacts merge")
	e.repeatPage("merge", code)
}

func (e *examination) checkCI() {
	e.expect(e.exitCode(policy{sweepsOneSeed: true, owesPlanted: true}),
		fmt.Sprintf("farm ci --commit %012x --corpus= --shrink-time 20ms --seeds-per-scenario %d%s", e.Seeds.First,
			e.Seeds.Count(), e.timeFlag()))
}

func (e *examination) checkGoTest() {
	variables := "SCHISM_SEEDS=" + e.Seeds.String()
	if e.Time != "" {
		variables += " SCHISM_TIME=" + e.Time
	}
	out := e.expect(min(1, e.exitCode(policy{owesPlanted: true})), variables+` "$0" -test.run TestHuntOfAJob`)
	for _, m := range printedTest.FindAllStringSubmatch(out, -1) {
		e.repeat(m[1]+`"$0" -test.`+strings.TrimPrefix(m[2], "-"), 1)
	}
}

func (e *examination) checkFarm() {
	serve, address := e.serve("all --json --seeds", e.Seeds.String(), e.timeFlag())
	work := e.start("work --slots 1 --url", address)
	if e.failsTrial() { // another worker may have the missing configuration
		work.exits(2, trialMessage)
		return
	}

	r := parse[farmResult](serve.exits(e.exitCode(policy{})))
	e.compare("farm", r.Hunt, false)
	if len(r.Cases) == 0 && r.Hunt.Violations > 0 {
		e.Error("the farm has kept no case")
	}
	for _, c := range r.Cases {
		e.repeat("farm replay "+strconv.Quote(c.Dir+"/case.txtar"), 1)
	}
}

// job is a hunt. A new feature joins its draws.
// It is the value of jobVariable, from which each process makes its table.
type job struct {
	Parts []part
	Seeds scenarios.Seeds
	// Rows holds the values of one flag, each of which makes a row.
	RowFlag string
	Rows    []string
	// Time is a limit that no hunt reaches, or "".
	Time   string
	OnFarm bool
}

// part is a scenario.
type part struct {
	Name string
	// System is register, raft or program.
	System, Faults                                    string
	HasBug, IsKnown, IsPlanted, FailsTrial, WantsMark bool
	IsSwept, HasRule                                  bool
}

const jobVariable = "FARM_TEST_JOB"

// enoughForMarks is the number of runs from which a mark is owed.
const enoughForMarks = 30

// In these scripts, a commit by two of five servers loses a write.
const (
	raftWrites = "1s call put x 0; 2.001s call put x 1 at leader; 3.5s call put y 1; 5s heal; 6s call get x; "
	raftSplit  = raftWrites + "2s split leader+1 | rest"
	raftSweep  = raftWrites + "2s..2.002s split leader+1 | rest"
	raftSteady = "1.5s call member-list; 2s split leader+1 | rest for 3s"
)

// raftState is legal with each number of servers and each quorum that a job draws.
const raftState = "0s state {n1 n2 n3 n4} log 1:x=a 2:y=b 2x3 commit 2; "

func drawJob(number uint64) job {
	r := rand.New(rand.NewPCG(number, 0))
	oneIn := func(n int) bool { return r.IntN(n) == 0 }
	system := []string{"register", "register", "raft"}[r.IntN(3)]
	if oneIn(40) {
		system = "program"
	}

	first := []uint64{1, 2, 1 + r.Uint64N(1<<47)}[r.IntN(3)]
	j := job{Seeds: scenarios.Seeds{First: first, Last: first + 1 + r.Uint64N(3)}, OnFarm: oneIn(5)}
	if system == "register" && oneIn(3) {
		j.Seeds.Last += enoughForMarks
	}
	if oneIn(3) {
		j.Time = "1h"
	}

	for i := range 1 + r.IntN(2) {
		p := part{Name: fmt.Sprint(system, "/", i), System: system, HasBug: oneIn(2), FailsTrial: oneIn(10)}
		p.IsSwept = system != "program" && oneIn(4)
		switch {
		case p.IsSwept:
			p.Faults = map[string]string{"register": briefSweep, "raft": raftSweep}[system]
		case system == "raft":
			p.Faults = []string{raftSplit, raftSteady}[r.IntN(2)]
		case system == "register":
			p.IsPlanted = oneIn(4)
			p.WantsMark = !p.IsPlanted && oneIn(4)
		}
		p.IsKnown = system == "register" && !p.IsPlanted && oneIn(3)
		j.Parts = append(j.Parts, p)
	}

	if system == "raft" && oneIn(2) {
		j.RowFlag = []string{"--servers", "--set", "--faults"}[r.IntN(3)]
		j.Rows = map[string][]string{
			"--servers": {"4", "5"},
			"--set": [][]string{{"no-pre-vote=true", "no-pre-vote=false"},
				{"write-every=0s", "write-every=250ms"}}[r.IntN(2)],
			"--faults": {"1s crash leader for 1s", []string{raftSplit, raftSweep}[r.IntN(2)]},
		}[j.RowFlag]
		if strings.HasPrefix(j.Rows[0], "write-every") { // calls of data would refuse it
			for i := range j.Parts {
				j.Parts[i].Faults = raftSteady
				j.Parts[i].IsSwept = false
			}
		}
	}
	for i := range j.Parts {
		if system == "raft" && oneIn(3) {
			j.Parts[i].Faults = raftState + j.Parts[i].Faults
		}
		j.Parts[i].HasRule = system == "raft" && oneIn(2)
	}
	return j
}

// tableOfJob returns the table of the job in the environment.
func tableOfJob() (table scenarios.Table) {
	var j job
	must(0, json.Unmarshal([]byte(os.Getenv(jobVariable)), &j))
	for _, p := range j.Parts {
		table = append(table, p.scenario())
	}
	return table
}

func init() { tables["job"] = tableOfJob }

func (p part) scenario() *scenarios.Scenario {
	var s scenarios.Scenario
	switch {
	case p.System == "program":
		server := programs.Program{Dir: os.Getenv("FARM_TEST_SOURCE") + "/../../scenarios/programs",
			Package: "./examples/kv"}
		if p.HasBug {
			server.Args = []string{"-bug", "no-directory-sync"}
		}
		cluster := programs.Cluster{Server: server, Sizes: []int{1},
			Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}"}}
		s = *scenarios.Table(scenarios.Usual("kv", must(cluster.Build()))).Must("kv/crash-storm")
	case p.System == "raft" && p.HasBug:
		rule := map[bool]string{false: "2", true: "any of (2, all of (n1:w2 n2 n3))"}[p.HasRule] // both mean the same
		s = *scenarios.Must("raft/kv/calm").WithSetting("commit-quorum", rule)
	case p.System == "raft" && p.HasRule:
		s = *scenarios.Must("raft/kv/calm").WithSetting("commit-quorum", "all of (majority, any of (n1 n2))")
	case p.System == "raft":
		s = *scenarios.Must("raft/kv/calm")
	case p.HasBug:
		s = *registerWith(p.Name, "forget")
	default:
		s = *registerWith(p.Name)
	}

	s.Name = p.Name
	if p.IsKnown {
		s.Known = []scenarios.KnownFinding{{ID: "linearizability", Reason: "forgets"}}
	}
	if p.IsPlanted {
		s.Finds = []string{"linearizability"}
	}
	if p.WantsMark {
		s.Want = []string{"never"}
	}
	if p.FailsTrial {
		s.System.Trial = func(*scenarios.Scenario) ([]string, error) { return nil, errors.New(trialMessage) }
	}
	if p.Faults != "" {
		return s.WithFaults(p.Faults)
	}
	return &s
}

const trialMessage = "the trial finds no configuration"

// TestHuntOfAJob is the Go test of a job. It is a part of TestAllEntrancesAgree.
func TestHuntOfAJob(t *testing.T) {
	if os.Getenv(jobVariable) == "" {
		t.Skip("no job")
	}
	scenarios.HuntEach(t, tableOfJob(), scenarios.WithShrinking(10))
}
