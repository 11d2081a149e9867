//go:build expensive

package command_test

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"schism/cmd/schism/command"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/services"
)

// storeTest holds the parts of a user's test that advice can change.
type storeTest struct {
	system   scenarios.System
	workload services.Workload
	known    []scenarios.KnownFinding
	// pasted lists the advice so far.
	pasted []string
}

// pastes has a function for each kind of advice that machines get. It does to a test what the given lines would do.
var pastes = map[string]func(test *storeTest, lines string){
	"system.Assumes":    func(test *storeTest, lines string) { test.system.Assumes |= takesIn(lines) },
	"system.SafetyOnly": func(test *storeTest, _ string) { test.system.SafetyOnly = true },
	"system.Availability.MayBeDown": func(test *storeTest, lines string) {
		test.system.Availability.MayBeDown, _ = strconv.Atoi(submatch(`= (\d+)`, lines))
	},
	"system.Bounds.Converge": func(test *storeTest, lines string) {
		minutes, _ := strconv.Atoi(submatch(`= (\d+) \* time\.Minute`, lines))
		test.system.Bounds.Converge = time.Duration(minutes) * time.Minute
	},
	"table": func(test *storeTest, lines string) {
		for _, literal := range strings.Split(lines, "scenarios.KnownFinding{")[1:] {
			test.known = append(slices.Clip(test.known), scenarios.KnownFinding{ID: textIn("ID", literal),
				Subkind: textIn("Subkind", literal), Detail: textIn("Detail", literal),
				Source: textIn("Source", literal), Takes: takesIn(literal), Reason: textIn("Reason", literal)})
		}
	},
	"Promises": func(test *storeTest, lines string) {
		classes := []string{"NoFaults", "Network", "Pauses", "Crashes", "PowerLosses", "DiskErrors"}
		test.workload.Promises = nil
		for _, literal := range strings.Split(lines, "{UpTo: services.")[1:] {
			test.workload.Promises = append(test.workload.Promises, services.Promise{
				UpTo:  services.NoFaults + services.Class(slices.Index(classes, submatch(`^(\w+)`, literal))),
				Level: textIn("Level", literal), MayLose: durationIn("MayLose", literal),
				DirtyReads: strings.Contains(literal, "DirtyReads: true")})
		}
	},
}

// pastedElsewhere names the test that pastes each kind of advice that only whole programs get.
var pastedElsewhere = map[string]string{
	"Level":     "TestStarterClaimsWork",
	"Settings":  "TestStarterClaimsWork",
	"Errors":    "TestEachAnswerToTheQuestionGivesAVerdict in package programs",
	"Successes": "TestEachAnswerToTheQuestionGivesAVerdict in package programs",
}

func submatch(pattern, text string) string {
	if m := regexp.MustCompile(pattern).FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}

func textIn(field, literal string) string {
	text, _ := strconv.Unquote(submatch(`\b`+field+`: ("(?:[^"\\]|\\.)*")`, literal))
	return text
}

func durationIn(field, literal string) time.Duration {
	units := map[string]time.Duration{"Millisecond": time.Millisecond, "Second": time.Second, "Minute": time.Minute}
	number, unit, _ := strings.Cut(submatch(field+`: (\d+ \* time\.\w+)`, literal), " * time.")
	n, _ := strconv.Atoi(number)
	return time.Duration(n) * units[unit]
}

func takesIn(lines string) (all nemesis.Takes) {
	for takes := nemesis.Takes(1); takes.String() != "Takes(?)"; takes <<= 1 {
		name := strings.ReplaceAll(takes.String(), "-", "")
		if regexp.MustCompile(`(?i)nemesis\.Takes` + name + `\b`).MatchString(lines) {
			all |= takes
		}
	}
	return all
}

// advice is a statement or a field, with all its lines.
type advice struct{ kind, lines string }

// adviceIn returns the distinct advice in the output of a command.
func adviceIn(output string) (all []advice) {
	for _, at := range goLine.FindAllStringSubmatchIndex(output, -1) {
		begin := max(at[2], at[4])
		a := advice{kind: output[begin:max(at[3], at[5])]}
		for line := range strings.Lines(output[begin:]) {
			a.lines += strings.TrimLeft(line, " ")
			code := regexp.MustCompile(`"(?:[^"\\]|\\.)*"`).ReplaceAllString(a.lines, "")
			if strings.Count(code, "{")+strings.Count(code, "(") == strings.Count(code, "}")+strings.Count(code, ")") {
				break
			}
		}
		if !slices.Contains(all, a) {
			all = append(all, a)
		}
	}
	return all
}

// admission matches the plain words with which a comment admits that old writes may be lost. "Reads may be stale" and
// "a crash may lose the last 2s" are no such words.
var admission = regexp.MustCompile(`writes lost in ([^;\n]*) go unnoticed|lost writes go unnoticed|` +
	`may hide lost writes|writes? may be lost`)

// isAdmitted reports whether a comment in the lines admits losses, and the sentence of a verdict repeats that.
func isAdmitted(lines, verdict string) bool {
	for _, comment := range regexp.MustCompile(` // .*`).FindAllString(lines, -1) {
		for _, m := range admission.FindAllStringSubmatch(comment, -1) {
			pattern := regexp.QuoteMeta(m[0])
			if m[1] != "" { // the verdict may list further faults
				pattern = `writes lost in [^;]*` + regexp.QuoteMeta(m[1]) + `(,| or| go)`
			}
			if regexp.MustCompile(pattern).MatchString(verdict) {
				return true
			}
		}
	}
	return false
}

// adviser follows all advice for one store.
type adviser struct {
	*testing.T
	seen coverage
}

func (a adviser) execute(test storeTest, args ...string) (code int, output string) {
	y := test.system
	y.Service = test.workload.Service()
	table := scenarios.Table(scenarios.Usual("store", y)).WithKnown(test.known...)
	code, stdout, stderr := command.Execute(a.Context(), table, append(args, "--workers", "1")...)
	if code == 2 {
		a.Fatalf("after the advice %q: %s", test.pasted, stderr)
	}
	return code, stdout + stderr
}

// reports returns the reports of a shrunk run for each kind of violation in the output of hunts.
func (a adviser) reports(test storeTest, output string) (text string) {
	var ids []string
	for _, m := range regexp.MustCompile(`VIOLATION: (\S+) seed (\d+): (\S+)`).FindAllStringSubmatch(output, -1) {
		if !slices.Contains(ids, m[3]) {
			ids = append(ids, m[3])
			_, report := a.execute(test, "shrink", m[1], "--seed", m[2], "-o", filepath.Join(a.TempDir(), "case.txtar"))
			text += report
		}
	}
	return text
}

// follow hunts with the test. If that fails, it pastes each advice of the output in turn, and does the same again.
func (a adviser) follow(test storeTest) {
	const mostPastes = 2
	code, output := a.execute(test, "hunt", "all", "--seeds", "1-4")
	if code == 0 {
		verdict := sentence.FindString(output)
		if len(test.pasted) == 0 || !isAdmitted(test.pasted[len(test.pasted)-1], verdict) {
			a.Errorf("the store passes after\n%swith the verdict\n%s", strings.Join(test.pasted, ""), verdict)
		}
		a.seen["admitted passes"]++
		return
	}
	if len(test.pasted) == mostPastes {
		return
	}
	if len(test.pasted) == 0 {
		_, surveyed := a.execute(test, "survey", "--runs", "6")
		_, allFindings := a.execute(test, "hunt", "all", "--seeds", "1", "--keep-going")
		output += surveyed + allFindings
	}
	output += a.reports(test, output)
	for _, suggestion := range adviceIn(output) {
		paste := pastes[suggestion.kind]
		if paste == nil {
			a.Fatalf("there is no way to paste\n%s", suggestion.lines)
		}
		if slices.Contains(test.pasted, suggestion.lines) {
			continue
		}
		a.seen[suggestion.kind]++
		next := test
		next.pasted = append(slices.Clip(test.pasted), suggestion.lines)
		paste(&next, suggestion.lines)
		a.follow(next)
	}
}

// tryStore follows the advice for a store, whose test first gets a change.
func tryStore(t *testing.T, seen coverage, f flaws, name string, change func(*storeTest)) {
	t.Run(fmt.Sprint(f.losesIn, "/", f.bait, "/", name), func(t *testing.T) {
		test := storeTest{system: lossySystem(f)}
		change(&test)
		adviser{t, seen}.follow(test)
	})
}

func unchanged(*storeTest) {}

func withFewKeys(test *storeTest) { test.workload.Keys = []int{2} }

func blinded(test *storeTest) {
	test.known = []scenarios.KnownFinding{{ID: "linearizability", Reason: "a finding that hides every loss"}}
}

// TestPastedAdviceHidesNoLoss tries enough stores to get each kind of advice. The nightly tests try all of them.
func TestPastedAdviceHidesNoLoss(t *testing.T) {
	seen := coverage{}
	tryStore(t, seen, flaws{"crash", "panic"}, "default", unchanged)
	tryStore(t, seen, flaws{"power", "stuck"}, "default", unchanged)
	tryStore(t, seen, flaws{"partition", "stale"}, "default", unchanged)
	tryStore(t, seen, flaws{"partition", "stale"}, "few keys", withFewKeys)
	tryStore(t, seen, flaws{"crash", ""}, "blind", blinded)
	tryStore(t, seen, flaws{"crash", ""}, "failover", func(test *storeTest) { test.system.Availability.MayBeDown = 1 })
	tryStore(t, seen, flaws{"crash", "diverged"}, "weak", func(test *storeTest) { test.workload.Level = "eventual" })
	tryStore(t, seen, flaws{"partition", ""}, "no faults", func(test *storeTest) {
		test.workload.Promises = []services.Promise{{UpTo: services.NoFaults}}
	})
	seen.require(t, append(slices.Collect(maps.Keys(pastes)), "admitted passes")...)
	for kind, reason := range adviceKinds {
		if reason == "" && pastes[kind] == nil && pastedElsewhere[kind] == "" {
			t.Errorf("the advice %s can hide lost writes, and is never pasted", kind)
		}
	}
}
