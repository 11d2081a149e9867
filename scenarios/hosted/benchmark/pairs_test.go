//go:build expensive && linux

package main

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios/internal/classify"
)

var flagPairs = flag.Uint64("schism.pairs", 0, "draw pairs of mistakes with this seed, which takes half an hour")

const (
	// Of drawnPairs, wantedPairs must be found and told apart.
	drawnPairs, wantedPairs = 6, 5
	// aloneWithin is the CPU time within which each mistake of a pair must be found alone.
	aloneWithin = 20 * time.Second
	// pairTime is the --time of the one worker of ci. Its searches take further time.
	pairTime = "90s"
)

// symptom describes how a mistake fails alone. It is zero if the mistake is not found in time.
type symptom struct {
	rule  string
	class classify.Class
}

// symptomOf takes the rule from a hunt, and the class of faults from the mistake's shrunk case.
func symptomOf(t *testing.T, of target) symptom {
	outcomes, err := job{Target: of.String(), Setup: initAlone, First: 1, Ranges: 1, Limit: aloneWithin}.run()
	if err != nil {
		t.Fatal(err)
	}
	_, rule, isFound := strings.Cut(outcomes[0].Find, ": ")
	if !isFound {
		return symptom{}
	}

	table, err := of.table(of.subject.setups()...)
	if err != nil {
		t.Fatal(err)
	}
	c, err := table.ReadCase(caseFile(of))
	if err != nil {
		t.Fatal(err)
	}
	return symptom{rule, classify.ClassOf(c.Schedule.Takes(), false)}
}

// drawPairs returns pairs of mistakes that are in one program and differ in their symptoms. No mistake is used twice.
func drawPairs(t *testing.T, seed uint64) (pairs [][2]target) {
	all := slices.DeleteFunc(allTargets(), func(m target) bool { return m.isControl() || len(m.subject.mistakes) < 2 })
	rand.New(rand.NewPCG(seed, 0)).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })

	symptoms := map[string]symptom{}
	var single []target
	for _, m := range all {
		s := symptomOf(t, m)
		t.Logf("%v alone: %v", m, s)
		if s.rule == "" {
			continue
		}
		symptoms[m.String()] = s
		fits := func(other target) bool { return other.subject == m.subject && symptoms[other.String()] != s }
		i := slices.IndexFunc(single, fits)
		if i < 0 {
			single = append(single, m)
			continue
		}

		pairs = append(pairs, [2]target{single[i], m})
		single = slices.Delete(single, i, i+1)
		if len(pairs) == drawnPairs {
			break
		}
	}
	return pairs
}

var (
	plantedFunction = regexp.MustCompile(`(?s)func planted\(mistake string\) bool \{.*?\}`)
	comparedFlag    = regexp.MustCompile(`\*bug (?:=|(!))= ("[^"]+")`)
	switchedFlag    = regexp.MustCompile(`switch \*bug \{\s*case ("[^"]+"):([^"]*)case ("[^"]+"):`)
)

// activate edits the source so that it has exactly the given mistakes. The arguments of the servers stay the same.
func (p *project) activate(mistakes ...target) {
	var conditions []string
	for _, m := range mistakes {
		conditions = append(conditions, fmt.Sprintf("mistake == %q", m.name))
	}
	planted := "func planted(mistake string) bool { return " + strings.Join(conditions, " || ") + " }"

	files := p.files()
	if p.target.subject == hashicorp {
		p.must(files.read(filepath.Join(p.dir, "raft"), "raft", "planted.go"))
	}
	for name, text := range files {
		text = plantedFunction.ReplaceAllString(text, planted)
		text = comparedFlag.ReplaceAllString(text, "${1}planted($2)")
		files[name] = switchedFlag.ReplaceAllString(text, "switch {\ncase planted($1):${2}case planted($3):")
	}
	p.write(files)
}

var replayInReport = regexp.MustCompile(`(?m)^ *replay .* replay (\S+\.txtar)`)

// huntPair runs ci with both mistakes, and returns the cases of the reports that it has printed.
func (p *project) huntPair(pair [2]target) (cases []string) {
	p.activate(pair[:]...)
	p.schism("list")
	start := cpuTime()
	r := p.schism("ci", "--commit", firstHash, "--workers=1", "--time", pairTime, "--corpus=",
		"--artifacts", p.t.ArtifactDir())
	p.t.Logf("ci has taken %.0f CPU s: %s", (cpuTime() - start).Seconds(), r.lastLine)
	p.must(os.WriteFile(filepath.Join(p.t.ArtifactDir(), "ci.log"), []byte(r.text), 0o666))

	for _, m := range replayInReport.FindAllStringSubmatch(r.text, -1) {
		if !slices.Contains(cases, m[1]) {
			cases = append(cases, m[1])
		}
	}
	return cases
}

func saysGone(r reply) bool {
	return strings.Contains(r.lastLine, "no longer fails") || strings.Contains(r.lastLine, "the saved failure is gone")
}

// logBothFixes replays a case whose one run passes after either fix. Its failure may need both mistakes, or a fix may
// only have changed the timing. So a person must judge an answer "gone".
func (p *project) logBothFixes(pair [2]target, file string) {
	for i, fixed := range pair {
		p.activate(pair[1-i])
		p.t.Logf("%s is fixed: %s", fixed.name, p.schism("replay", file, "--workers=1").lastLine)
	}
}

// tellsApart reports whether ci prints both mistakes, and replay confirms the fix of each while the other remains. A
// case belongs to a mistake if its one run has the saved violation with that mistake alone, and not with the other.
func tellsApart(t *testing.T, pair [2]target) bool {
	p := newProject(t, pair[0].subject.control().String())
	cases := p.huntPair(pair)
	owners := map[string][]string{}
	for _, m := range pair {
		p.activate(m)
		for _, file := range cases {
			text, err := os.ReadFile(file)
			p.must(err)
			expected := regexp.MustCompile(`(?m)^expect (\S+)`).FindSubmatch(text)[1]
			if strings.Contains(p.schism("run", file).text, fmt.Sprintf("VIOLATION %s:", expected)) {
				owners[file] = append(owners[file], m.name)
			}
		}
	}
	for _, file := range cases {
		t.Logf("%s fails with %v", filepath.Base(file), owners[file])
		if owners[file] == nil {
			p.logBothFixes(pair, file)
		}
	}

	confirmed := 0
	for i, m := range pair {
		at := slices.IndexFunc(cases, func(file string) bool { return slices.Equal(owners[file], []string{m.name}) })
		if at < 0 {
			t.Logf("no report belongs to %s alone", m.name)
			continue
		}
		p.activate(m)
		if r := p.schism("replay", cases[at], "--workers=1"); saysGone(r) {
			t.Errorf("%s is not fixed, but: %s", m.name, r.lastLine)
		}
		p.activate(pair[1-i])
		r := p.schism("replay", cases[at], "--workers=1")
		t.Logf("%s is fixed: %s", m.name, r.lastLine)
		if saysGone(r) {
			confirmed++
		}
	}
	return confirmed == len(pair)
}

func TestPairsOfMistakesAreToldApart(t *testing.T) {
	if *flagPairs == 0 {
		t.Skip("this measurement needs -schism.pairs")
	}
	right := 0
	for _, pair := range drawPairs(t, *flagPairs) {
		t.Run(pair[0].name+","+pair[1].name, func(t *testing.T) {
			if tellsApart(t, pair) {
				right++
			}
		})
	}
	t.Logf("%d of %d pairs are told apart", right, drawnPairs)
	if right < wantedPairs {
		t.Errorf("want at least %d", wantedPairs)
	}
}
