package result

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/observe/writegap"
	"schism/scenarios/tool/ending"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the golden files")

var (
	wrongAnswer = Kind{ID: "linearizability"}
	aPanic      = Kind{ID: "panic:store.(*Log).Append"}
)

// violation returns a failure of some runs, whose example has the given seed and faults.
func violation(kind Kind, runs int, seed uint64, faults Faults) *Failure {
	return &Failure{Status: Failed, Kind: kind, Runs: runs, HasSeed: true,
		Run: Run{Seed: seed, Faults: faults, Headline: "Something is wrong", Command: "schism run"}}
}

// shrunkTo gives f the story of a case with one fault for each kind in needs, and returns f.
func shrunkTo(f *Failure, name, headline string, needs Faults) *Failure {
	f.Headline = headline
	f.Command = "schism replay found/" + name + ".txtar"
	account := brief.Report{Headline: headline, Violations: []string{f.ID + ": the detail"},
		Steps: []string{"at 1s n1 answers c1"}}
	f.Story = Story{Account: account, Case: "found/" + name + ".txtar", Page: "found/" + name + ".html",
		Shrunk: &Shrunk{Needs: needs, Faults: needs.count(), Events: 30, HasRestart: true}}
	return f
}

// scenario returns a check of the seeds 1 to 40, of which those in outcomes are not valid.
func scenario(name string, outcomes map[uint64]Outcome, failures ...*Failure) *Check {
	c := &Check{Scenario: name, Seeds: "1-40", Runs: 40, Spent: time.Second, Failures: failures}
	for seed := uint64(1); seed <= 40; seed++ {
		c.Spread.Add(SpreadOf(seed, outcomes[seed]))
	}
	return c
}

// failing returns a result that has something of each kind.
func failing() *Result {
	wrong, panics, known := Outcome{Kind: wrongAnswer}, Outcome{Kind: aPanic}, Outcome{Kind{ID: "dual-serve"}, true}
	stale := &Failure{Status: Stale, Kind: Kind{ID: "stale"}, Title: "its run has changed", HasSeed: true,
		Run: Run{Seed: 4, Headline: "if this change is intended, run schism save",
			Command: "schism replay cases/old.txtar"},
		Text: "mismatch its digest is 1, and was 2\n"}
	notShrunk := violation(aPanic, 1, 21, Crash)
	notShrunk.Headline = "A node panicked in store.(*Log).Append at log.go:31"
	notShrunk.Command = "schism run store/blackout --seed 21"
	late := func() *Failure {
		return &Failure{Status: Unknown, Kind: Kind{ID: "out of time"},
			Run: Run{Headline: "40 of 50 seeds were run", Command: "schism hunt"}}
	}
	return &Result{Title: "ci", IsCI: true, Commit: "710cbf4b16fe", Shard: "1/1", Wall: 5 * time.Second,
		Plan: "seeds 1-50 of each scenario", Again: "schism hunt all --seeds 1-40 --keep-going",
		Checks: []*Check{
			{File: "cases/old.txtar", Scenario: "store/calm", Seeds: "4", Runs: 1, Failures: []*Failure{stale}},
			{File: "cases/vote.txtar", Scenario: "store/dense", Seeds: "9", Runs: 3, Failures: []*Failure{shrunkTo(
				violation(Kind{ID: "double-vote"}, 0, 9, 0), "vote", "A server voted twice in one term", Crash)}},
			scenario("store/calm", nil, late()),
			scenario("store/split", map[uint64]Outcome{7: wrong, 30: wrong, 33: known}, late(),
				shrunkTo(violation(wrongAnswer, 2, 7, network), "split-7", "A read returned an old value", network)),
			scenario("store/blackout", map[uint64]Outcome{3: wrong, 12: wrong, 20: wrong, 21: panics},
				shrunkTo(violation(wrongAnswer, 3, 3, PowerLoss|Crash|network), "blackout-3",
					"An acknowledged write was lost in a power failure", PowerLoss),
				notShrunk),
			{Scenario: "store/swarm", IsUnfinished: true},
		},
		Guarantees: &Table{Title: "what held", Header: []string{"faults", "strongest level", "oldest lost write"},
			Rows:  [][]string{{"none", "linearizable", ""}, {"power losses", "eventual", "1.9 s"}},
			Below: []string{"to pin this:", "  system.Promises = promises"}},
		Known: []string{"known: store/split seed 33: dual-serve: not fixed yet (1 run)"}, KnownRuns: 1,
		Notices:   []string{"n1 polls without a pause"},
		NotTested: []string{"1 of 4 scenarios had no run: store/swarm", "never fired: store/blackout: crash n1"},
		Figures:   []string{"950 of 1000 operations succeeded (95.0 %)"},
		Charts: []Chart{{Title: "outage of a run", Counted: "never ended", Meaning: "It lies between two writes.",
			End: 2 * time.Second, Rows: []ChartRow{
				{Scenario: "store/split", Median: 1234 * time.Millisecond, P90: 1800 * time.Millisecond,
					Worst: writegap.Never, Seed: 7, Bars: []int{0, 10, 39, 1}, Count: new(2)},
				{Scenario: "store/calm", Median: 3 * time.Millisecond, P90: 5 * time.Millisecond,
					Worst: 9 * time.Millisecond, Seed: 2, Bars: []int{50, 0, 0, 0}}}}},
		IsExperiment: true,
		Call:         "schism hunt store/split store/calm --seeds 1-50 --set 'name=<b>' --faults '2s crash n1 for 5s'",
		Rows: []Row{{"store/split", "2s crash n1 for 5s", []string{"3 servers", "name=<b>"}},
			{Scenario: "store/calm", Settings: []string{"name=<b>"}}},
		End: ending.TimeLimit}
}

// renderings returns r in each format, by the extension of its golden file.
func renderings(r *Result) map[string]string {
	return map[string]string{".txt": r.Text(), ".md": r.Markdown(1 << 20), ".xml": r.JUnit(),
		".json": string(r.JSON()) + "\n", ".html": r.Page("found"), ".log": r.Annotations(filepath.ToSlash)}
}

// TestRenderers compares each format with its golden file. The browser tests open failing.html.
func TestRenderers(t *testing.T) {
	clean := &Result{Title: "hunt", Checks: []*Check{scenario("store/calm", nil)}}
	for name, r := range map[string]*Result{"failing": failing(), "clean": clean} {
		for extension, got := range renderings(r) {
			file := filepath.Join("testdata", name+extension)
			if got == "" || name == "clean" && extension == ".html" { // that page would mostly repeat the style
				continue
			}
			if *rewrite {
				if err := os.WriteFile(file, []byte(got), 0o666); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(file)
			if diff := cmp.Diff(string(want), got); diff != "" || err != nil {
				t.Errorf("%s: %v; -rewrite accepts this change (-want +got):\n%s", file, err, diff)
			}
		}
	}
}

func TestEveryFormatShowsTheLists(t *testing.T) {
	r := failing()
	for extension, got := range renderings(r) {
		verdict := r.Sentence()[1:]
		if extension == ".html" {
			verdict = "<h1>Failed: " + strings.TrimSuffix(r.Sentence(), ": failed")
		}
		for _, want := range []string{verdict, r.NotTested[1], r.Notices[0], r.Guarantees.Rows[1][2],
			r.Guarantees.Below[1]} {
			if !strings.Contains(got, want) && extension != ".log" {
				t.Errorf("%s lacks %q", extension, want)
			}
		}
		// The object of hunt --json has the figures as numbers.
		if !strings.Contains(got, r.Figures[0]) && extension != ".log" && extension != ".json" {
			t.Errorf("%s lacks the figures", extension)
		}
	}
}

// TestStoredFailureKeepsItsMeaning reads a failure as the farm has stored it.
func TestStoredFailureKeepsItsMeaning(t *testing.T) {
	const stored = `{"id":"linearizability","subkind":"lost","Seed":3,"Headline":"A write was lost","Report":"whole",
		"Brief":"short","Case":"case.txtar","Page":"case.html","Shrunk":{"Needs":160,"Faults":2,"HasRestart":true}}`
	want := Failure{Kind: Kind{ID: "linearizability", Subkind: "lost"}, Run: Run{Seed: 3, Headline: "A write was lost"},
		Story: Story{Report: "whole", Brief: "short", Case: "case.txtar", Page: "case.html",
			Shrunk: &Shrunk{Needs: PowerLoss | network, Faults: 2, HasRestart: true}}}
	var got Failure
	err := json.Unmarshal([]byte(stored), &got)
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
	if text := (Located{&Check{}, &got}).report().String(); text != "short" {
		t.Errorf("its report is %q", text)
	}
}

func TestEachFindingHasItsWholeReportInEachFormat(t *testing.T) {
	r := failing()
	findings, _ := r.Findings()
	for _, f := range findings {
		report := f.report().String()
		if !strings.HasSuffix(report, " "+f.Command+"\n") || !strings.Contains(report, f.Account.String()) {
			t.Errorf("the report lacks its steps or its command:\n%s", report)
		}
		for format, has := range map[string]bool{
			"text":     strings.Contains(r.Text(), indented(report)),
			"Markdown": strings.Contains(r.Markdown(1<<20), report),
			"JUnit":    strings.Contains(r.JUnit(), report),
			"GitHub":   strings.Contains(r.Annotations(filepath.ToSlash), annotationMessage.Replace(report)),
		} {
			if !has {
				t.Errorf("%s lacks\n%s", format, report)
			}
		}
	}
	for _, text := range []string{r.Text(), r.Summary()} {
		if !strings.HasSuffix(text, "\n"+r.Sentence()+"\n") || strings.Contains(text, r.Again) {
			t.Errorf("want the verdict last, and no command for the whole hunt:\n%s", text)
		}
	}
}

func TestOnlyACommandThatRepeatsTheFailureIsCalledReplay(t *testing.T) {
	for _, test := range []struct {
		file, id string
		hasSeed  bool
		want     string
	}{
		{"", "linearizability", true, "replay   schism\n"},
		{"a.txtar", "unreadable", false, "replay   schism\n"},
		{"", "not-deterministic", true, "inspect  schism\n"},
		{"", "out of time", false, "inspect  schism\n"},
	} {
		f := &Failure{Kind: Kind{ID: test.id}, Run: Run{Command: "schism"}, HasSeed: test.hasSeed}
		if got := (Located{&Check{File: test.file}, f}).report().String(); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

func TestChecksThatAreOffTakeOneLine(t *testing.T) {
	off := []remark.Remark{remark.Offer("leaders", "set A"), remark.Offer("store: replicas", "set B"),
		remark.Plain("mine")}
	passing := &Result{Checks: []*Check{scenario("store/calm", nil)}, ChecksOff: off}
	if got := passing.Text(); !strings.Contains(got, "checks off: leaders (set A); store: replicas (set B); mine\n") {
		t.Errorf("the details are %q", got)
	}

	passing.ChecksOff = append(slices.Clone(off), remark.Plain("recovery: unset C"), remark.Plain("entries: set D"))
	const asked = "checks off: mine; recovery (unset C); entries (set D)\n"
	if got := passing.Gaps(); got != asked || !strings.Contains(passing.ShortText(), asked) {
		t.Errorf("got %q and %q, want %q", got, passing.ShortText(), asked)
	}

	r := failing()
	r.ChecksOff = off
	r.NotTested = []string{"never fired: crash n1"}
	want := "not tested:\n  never fired: crash n1\nchecks off: leaders (set A); store: replicas (set B); mine\n"
	if got := r.Gaps(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPageReplacesOnlyItsOwnEarlierPage(t *testing.T) {
	dir := t.TempDir()
	own := filepath.Join(dir, "index.html")
	if err := os.WriteFile(own, []byte("the user's site"), 0o666); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		title, want     string
		passes, hasPage bool
	}{
		{"ci", "index-2.html", false, false},
		{"TestStore", "index-3.html", false, false},
		{"ci", "index-2.html", true, true},
	} {
		r := &Result{Title: test.title, Checks: []*Check{scenario("store/calm", nil)}, HasFailedTest: !test.passes}
		hasPage := r.HasPage(dir)
		file, err := r.SavePage(dir)
		page, _ := os.ReadFile(file)
		if err != nil || filepath.Base(file) != test.want || string(page) != r.Page(dir) || hasPage != test.hasPage {
			t.Errorf("%+v: got %s, %v, %t", test, file, err, hasPage)
		}
	}
	if text, _ := os.ReadFile(own); string(text) != "the user's site" {
		t.Errorf("the user's file has %q", text)
	}
}

func TestLinksAreRelativeAndEscaped(t *testing.T) {
	for file, want := range map[string]string{
		"found/a.html":                   "a.html",
		"found/store-1f/case.html":       "store-1f/case.html",
		"found/50% #1?.html":             "50%25%20%231%3F.html",
		"found/javascript:alert(1).html": "./javascript:alert%281%29.html",
	} {
		if got := link("found", file); got != want {
			t.Errorf("%s: got %s, want %s", file, got, want)
		}
	}
}
