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

	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/hunt/result"
	"schism/sim"
)

var flagPairs = flag.Uint64("schism.pairs", 0, "draw pairs of mistakes with this seed, which takes half an hour")

const (
	// Of drawnPairs, wantedPairs must be found and told apart.
	drawnPairs, wantedPairs = 6, 5
	// aloneWithin is the CPU time within which each mistake of a pair must be found alone.
	aloneWithin = 20 * time.Second
	// pairTime is the --time of the one worker of ci. With its searches, ci then takes about 120 CPU seconds.
	pairTime = "60s"
)

// symptom describes how a mistake fails alone. It is zero if the mistake is not found in time.
type symptom struct {
	rule  string
	class classify.Class
}

// symptomOf takes the rule from a hunt, and the class of faults from the mistake's shrunk case.
func symptomOf(t *testing.T, of target) symptom {
	alone := job{Target: of.String(), Setup: initAlone, First: 1, Ranges: 1, Limit: aloneWithin}
	outcomes, err := alone.run()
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

var (
	replayInReport = regexp.MustCompile(`(?m)^ *replay .* replay (\S+\.txtar)`)
	replayInAlso   = regexp.MustCompile(`(?ms)^ *also .*? replay (\S+\.txtar)`)
)

// huntPair runs ci with both mistakes, and returns the cases that it has printed. Those with steps come first.
func (p *project) huntPair(pair [2]target) (cases []string) {
	p.activate(pair[:]...)
	p.schism("list")
	start := cpuTime()
	r := p.schism("ci", "--commit", firstHash, "--workers=1", "--time", pairTime, "--corpus=",
		"--artifacts", p.t.ArtifactDir())
	p.t.Logf("ci has taken %.0f CPU s: %s", (cpuTime() - start).Seconds(), r.lastLine)
	p.must(os.WriteFile(filepath.Join(p.t.ArtifactDir(), "ci.log"), []byte(r.text), 0o666))

	for _, line := range []*regexp.Regexp{replayInReport, replayInAlso} {
		for _, m := range line.FindAllStringSubmatch(r.text, -1) {
			if !slices.Contains(cases, m[1]) {
				p.t.Logf("%s: %s", strings.Fields(m[0])[0], filepath.Base(m[1]))
				cases = append(cases, m[1])
			}
		}
	}
	return cases
}

func saysGone(r reply) bool {
	return strings.Contains(r.lastLine, "no longer fails") || strings.Contains(r.lastLine, "the saved failure is gone")
}

// ownersOf returns for each case the indexes of the mistakes with which alone its run has the saved symptom.
func (p *project) ownersOf(pair [2]target, cases []string) map[string][]int {
	owners := map[string][]int{}
	for i, m := range pair {
		p.activate(m)
		for _, file := range cases {
			text, err := os.ReadFile(file)
			p.must(err)
			saved := regexp.MustCompile(`(?m)^expect (\S+)`).FindSubmatch(text)
			now := regexp.MustCompile(`VIOLATION (\S+): `).FindStringSubmatch(p.schism("run", file).text)
			if now != nil && result.IsSameSymptom(string(saved[1]), now[1]) {
				owners[file] = append(owners[file], i)
			}
		}
	}
	return owners
}

// afterEachFix returns the answers of replay after the fix of each mistake, while the other remains.
func (p *project) afterEachFix(pair [2]target, file string) (answers [2]reply) {
	for i, fixed := range pair {
		p.activate(pair[1-i])
		answers[i] = p.schism("replay", file, "--workers=1")
		p.t.Logf("%s is fixed: %s", fixed.name, answers[i].lastLine)
	}
	return answers
}

var failsInVariant = regexp.MustCompile(`: (still fails|fails differently): [^;]*, in a variant of the case`)

// confirmations has an element for each mistake that ci prints, in the order of the output. It reports whether replay
// confirms the fix of that mistake with its first case.
//
// A fix changes the timing, so the one run of a case may pass after either fix. Its variants then decide to which
// mistake it belongs. If they pass too, the case belongs to neither, and a person must judge the logged answers.
func confirmations(t *testing.T, pair [2]target) (areConfirmed []bool) {
	p := newProject(t, pair[0].subject.control().String())
	cases := p.huntPair(pair)
	ownersOf := p.ownersOf(pair, cases)

	var isPrinted [2]bool
	for _, file := range cases {
		owners := ownersOf[file]
		t.Logf("%s fails with %v", filepath.Base(file), owners)
		if len(areConfirmed) == len(pair) || len(owners) == 2 || len(owners) == 1 && isPrinted[owners[0]] {
			continue
		}

		answers := p.afterEachFix(pair, file)
		for fixed, answer := range answers {
			if ownersOf[file] == nil && failsInVariant.MatchString(answer.lastLine) {
				owners = append(owners, 1-fixed)
			}
		}
		if len(owners) != 1 || isPrinted[owners[0]] {
			continue
		}

		owner := owners[0]
		if saysGone(answers[1-owner]) {
			t.Errorf("%s is not fixed, but its failure is called gone", pair[owner].name)
		}
		isPrinted[owner] = true
		areConfirmed = append(areConfirmed, saysGone(answers[owner]))
	}
	return areConfirmed
}

// TestPairsOfMistakesAreToldApart draws six pairs of bugs by a seed. The bugs of a pair are in one program, differ in
// their violation or in their class of faults, and are each found alone within the CPU time aloneWithin. With both bugs
// active, one ci must print a case of each, with its steps or in a line "also". The benchmark then fixes each bug in
// turn. For five pairs, replay must confirm the fix of the bug that was printed first. It must never call the failure
// of an unfixed bug gone.
//
// A case belongs to a bug if its run or a variant fails with that bug alone. The benchmark only logs the answers for
// other cases, which may need both bugs, or may have passed by chance. Run it on idle cores, since the hunts are
// bounded by real time.
func TestPairsOfMistakesAreToldApart(t *testing.T) {
	if *flagPairs == 0 {
		t.Skip("this measurement needs -schism.pairs")
	}
	var printed, first, either uint64
	for _, pair := range drawPairs(t, *flagPairs) {
		t.Run(pair[0].name+","+pair[1].name, func(t *testing.T) {
			areConfirmed := confirmations(t, pair)
			t.Logf("confirmed: %v", areConfirmed)
			if len(areConfirmed) == len(pair) {
				printed++
				first += sim.Bit(areConfirmed[0])
				either += sim.Bit(areConfirmed[0] && areConfirmed[1])
			}
		})
	}
	t.Logf("ci prints both mistakes of %d pairs; replay confirms the fix of the first in %d, and of either in %d",
		printed, first, either)
	if first < wantedPairs {
		t.Errorf("want the first fix confirmed in at least %d of %d pairs", wantedPairs, drawnPairs)
	}
}
