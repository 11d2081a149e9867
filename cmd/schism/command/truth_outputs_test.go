package command_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"schism/cmd/schism/command"
	"schism/scenarios"
	"schism/sim"
)

// outcome is the result of one command. verdicts holds the verdict that each form of its output gives.
type outcome struct {
	code         int
	stdout, text string
	verdicts     map[string]string
	// claims is the part of the sentence that names the claims.
	claims string
}

// huntObject holds the fields of hunt --json that the test reads.
type huntObject struct {
	Runs, Violations, Unknown, Known int
	Verdict                          string
	Slow                             []any
	Result                           struct{ Sentence string }
}

var (
	sentence = regexp.MustCompile(`(?mi)(?:(?:violation in|findings? in \d+ of) \d+ runs?|` +
		`(?-i:the trial run has failed))\b[^<\n"]*: (\w+)`)
	// claimsAbove matches the claims that ci has moved out of its last line.
	claimsAbove   = regexp.MustCompile(`\n(?:no run has )?(checked the [^:]*)\n.*: \w+\n`)
	verdictOfPage = regexp.MustCompile(`<h1>(\w+): `)
	redInJUnit    = regexp.MustCompile(`<(failure|error)\b`)
	exitVerdict   = map[int][]string{0: {"valid"}, 1: {"invalid", "failed"}, 3: {"unknown"},
		130: {"interrupted", "unknown", "invalid"}}
)

// checkOutputs hunts with the seeds of the subject, and then asks for the result in one more way.
func (e *examination) checkOutputs() {
	os.RemoveAll(e.dir)
	os.MkdirAll(e.dir, 0o755)
	e.alarms = 0
	hunt := []string{"hunt", e.scenario.Name, "--seeds", e.Seeds.String(), "--keep-going", "--workers", "1"}
	whole := e.execute(false, append(hunt, "--json")...)
	if !e.checkHunt(whole) {
		return
	}
	artifacts := filepath.Join(e.dir, "artifacts")
	interrupts := oneOf(e.chance, "interrupts", false, false, true)
	var other outcome
	switch oneOf(e.chance, "form", "text", "json", "merge", "merge", "ci", "ci") {
	case "text":
		other = e.execute(interrupts, append(hunt, "--artifacts", artifacts)...)
	case "json":
		other = e.execute(interrupts, append(hunt, "--json")...)
	case "merge":
		other = e.merge(hunt, interrupts)
	case "ci":
		other = e.execute(interrupts, "ci", e.scenario.Name, "--commit", fmt.Sprintf("%012x", e.Seeds.First),
			"--seeds-per-scenario", "2", "--workers", "1", "--corpus", "", "--artifacts", artifacts,
			"--junit", filepath.Join(e.dir, "junit.xml"), "--summary", filepath.Join(e.dir, "summary.md"))
	}
	if other.code != whole.code && !interrupts {
		e.Fatalf("the exit codes differ: %d and %d\n%s\n%s", whole.code, other.code, whole.text, other.text)
	}
	if other.claims != whole.claims && !interrupts {
		e.Fatalf("the sentences name different claims:\n%s\n%s", whole.text, other.text)
	}
	if other.code == 0 && whole.code != 0 {
		e.Fatalf("an interruption has turned the exit code %d into 0:\n%s", whole.code, other.text)
	}
	e.checkLibrary(whole)
}

// checkHunt compares the JSON object of a whole hunt with the runs. It returns false if the trial run has prevented
// the hunt.
func (e *examination) checkHunt(o outcome) bool {
	var got huntObject
	json.Unmarshal([]byte(o.stdout), &got)
	if got.Runs == 0 {
		e.checkTrial(o)
		return false
	}
	count := map[string]int{}
	isKept := true
	hidesLoss := false
	for _, f := range e.runs {
		status := statusOf(f.report)
		count[status]++
		isKept = isKept && f.keepsClaim()
		hidesLoss = hidesLoss || status == "known" && f.breach() == loss
	}
	if hidesLoss && o.code == 0 {
		e.checkHiddenLoss(o)
	}
	switch {
	case got.Runs != len(e.runs) || got.Violations != count["invalid"] || got.Known != count["known"] ||
		got.Unknown != count["unknown"]:
		e.Fatalf("the hunt does not agree with its runs, %v:\n%s", count, o.text)
	case count["invalid"] > 0 && o.code != 1, count["unknown"] > 0 && o.code == 0:
		e.Fatalf("the exit code is %d for the runs %v:\n%s", o.code, count, o.text)
	case isKept && o.code == 1:
		e.Fatalf("false alarm: the hunt fails although all its runs keep the claim:\n%s", o.text)
	case isKept && e.alarms > 0:
		e.Fatalf("the wrapped judge has seen a violation that did not happen")
	}
	e.checkClaim(got.Result.Sentence, o)
	e.seen[fmt.Sprint("hunts with the exit code ", o.code)]++
	return true
}

// checkHiddenLoss checks a hunt that has passed although a known finding has hidden a loss. Two runs cannot show that a
// finding with a condition hides every loss, so their result need only warn. But a longer hunt must not pass.
func (e *examination) checkHiddenLoss(o outcome) {
	if !strings.Contains(o.text, "hides") {
		e.Fatalf("the result does not say that a known finding hides losses:\n%s", o.text)
	}
	if !strings.HasPrefix(e.Known, "all") {
		return
	}
	longer := e.execute(false, "hunt", e.scenario.Name, "--seeds", "1-16", "--workers", "1", "--json")
	var got huntObject
	json.Unmarshal([]byte(longer.stdout), &got)
	if longer.code == 0 && got.Known >= 10 {
		e.Fatalf("the hunt passes although a known finding hides every loss:\n%s", longer.text)
	}
	e.seen["longer hunts with hidden losses"]++
}

// checkTrial checks a hunt without runs. A trial run has no faults, so the store must have misbehaved without any.
func (e *examination) checkTrial(o outcome) {
	e.seen["stopped by the trial run"]++
	calm := &facts{subject: e.subject, log: calmLog(e.subject), report: &scenarios.Report{Scenario: e.scenario,
		Result: new(sim.Result)}}
	if o.code == 0 || calm.keepsClaim() {
		e.Fatalf("a hunt without runs has the exit code %d:\n%s", o.code, o.text)
	}
}

// merge hunts in two shards, and merges their results.
func (e *examination) merge(hunt []string, interrupts bool) outcome {
	args := []string{"merge"}
	wasInterrupted := false
	for _, shard := range []string{"1/2", "2/2"} {
		o := e.execute(interrupts && shard == "2/2", append(slices.Clone(hunt), "--shard", shard, "--json")...)
		wasInterrupted = wasInterrupted || o.code == 130
		file := filepath.Join(e.dir, shard[:1]+".json")
		if err := os.WriteFile(file, []byte(o.stdout), 0o644); err != nil {
			e.Fatal(err)
		}
		args = append(args, file)
	}
	merged := e.execute(false, append(args, oneOf(e.chance, "merged form", "--json", "--json=false"))...)
	if wasInterrupted && merged.code == 0 {
		e.Fatalf("a merge with an interrupted shard passes:\n%s", merged.text)
	}
	e.seen["merged"]++
	return merged
}

// execute runs a command, and checks that all forms of its result agree with its exit code. If interrupts is set, the
// command gets an interrupt during its first run.
func (e *examination) execute(interrupts bool, args ...string) outcome {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if interrupts {
		e.beforeRun = cancel
		defer func() { e.beforeRun = nil }()
	}
	code, stdout, stderr := command.Execute(ctx, scenarios.Table{e.scenario}, args...)
	o := outcome{code: code, stdout: stdout, verdicts: map[string]string{}}
	o.text = fmt.Sprintln(args, "\n", stdout, stderr)
	read := func(form, text string) {
		if all := sentence.FindAllStringSubmatch(text, -1); all != nil {
			o.verdicts[form] = all[len(all)-1][1]
		}
	}
	read("text", stdout)
	o.claims = claimsInSentence.FindString(sentence.FindString(stdout))
	if above := claimsAbove.FindStringSubmatch(stdout); above != nil {
		o.claims = strings.NewReplacer("\n    ", " ", "\n", "; ").Replace(above[1])
	}
	var object huntObject
	if json.Unmarshal([]byte(stdout), &object) == nil {
		o.verdicts["JSON"] = object.Verdict
	}
	for _, name := range []string{"junit.xml", "summary.md", "artifacts/index.html"} {
		data, err := os.ReadFile(filepath.Join(e.dir, name))
		if err != nil {
			continue
		}
		o.verdicts[name] = "missing"
		read(name, string(data))
		if m := verdictOfPage.FindSubmatch(data); m != nil {
			o.verdicts[name] = strings.ToLower(string(m[1]))
		}
		if name == "junit.xml" && redInJUnit.Match(data) != (code != 0) {
			e.Fatalf("the JUnit report does not agree with the exit code %d:\n%s", code, data)
		}
		e.seen[name]++
	}
	e.checkAgreement(o)
	return o
}

// checkAgreement fails unless all forms of a result have one verdict, which fits the exit code.
func (e *examination) checkAgreement(o outcome) {
	if o.code == 130 {
		e.seen["interrupted"]++
	}
	if len(o.verdicts) == 0 && (o.code == 0 || !e.scenario.System.Protocol.Goroutines) {
		e.Fatalf("the output with the exit code %d has no verdict:\n%s", o.code, o.text)
	}
	for _, verdict := range o.verdicts {
		if verdict != o.verdicts["text"] || !slices.Contains(exitVerdict[o.code], verdict) {
			e.Fatalf("the verdicts %v do not agree with the exit code %d:\n%s", o.verdicts, o.code, o.text)
		}
	}
}
