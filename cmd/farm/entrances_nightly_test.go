//go:build expensive && nightly && unix

package farm

import (
	"encoding/json"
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
