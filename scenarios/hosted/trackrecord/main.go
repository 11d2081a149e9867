//go:build linux

// Command trackrecord hunts for publicly reported bugs in releases of etcd and hashicorp/raft, and writes the results
// into the table of docs/evidence/track-record.md. Run it in its own directory. Its arguments are the issues to try;
// the default is all.
//
// # The method
//
// Each release is built without failpoints, the hooks through which etcd's own tests inject faults. By default, the
// shrinker gets 150 runs for each failure.
//
// An old release has several bugs, so a failing run is attributed to a bug by the symptom and the log lines that
// bugs.go lists. The failing scenario then runs on a release with the fix, though not always on the earliest one.
//
// # The misses
//
// These are our best guesses at the reason for each miss. We have not confirmed them by experiment.
//
//   - 18055 and 20271 of etcd: These bugs occur only if a snapshot arrives while etcd is installing an earlier snapshot
//     or defragmenting its database. With our small databases, either task takes only a few milliseconds.
//   - 17529 of etcd: The bug occurs only if a watch blocks because its buffers are full. Our clients write too little
//     to fill those buffers.
//   - 20418 of etcd: The bug occurs only if the leader changes just as a server repeats its request for the read index.
//     schism does find this bug when it tests etcd's Raft library alone, where runs are much faster.
//   - 661 of hashicorp/raft: The bug occurs only if a server crashes between the two disk writes that save its vote.
//     After the restart, another candidate must also ask that server for its vote in the same term.
//   - 695 of hashicorp/raft: The bug is a race. It occurs only if a heartbeat from a newer term arrives while the old
//     leader is between two particular statements of its code. The scenario hashicorp/clock-skew can reach it when a
//     frozen leader resumes, but does so very rarely. With Raft's rules, hunts do find another effect of this race.
//     A script that aims at the race reaches it; see testdata/issue-695.txtar in the module hashicorpraft.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/failure/corpus"
	"schism/sim/printable"
)

const page = "../../../docs/evidence/track-record.md"

// tableHead begins the table of the bugs. The page has other tables before and after it.
const tableHead = "| system | public issue |"

var (
	cpu        = flag.Duration("cpu", 10*time.Minute, "the CPU time of the hunt in one release")
	fixedSeeds = flag.Int("fixed", 50, "the least seeds for the release with the fix; 0 leaves it out")
	shrinkRuns = flag.Int("shrink", 150, "the runs for shrinking; 0 leaves it out")
	cases      = flag.String("cases", os.TempDir(), "the `directory` for the shrunk cases")
)

func main() {
	log.SetFlags(0)
	flag.Parse()
	if err := run(flag.Args()); err != nil {
		log.Fatal("trackrecord: ", err)
	}
}

func run(issues []string) (err error) {
	if min(*fixedSeeds, *shrinkRuns) < 0 || *cpu <= 0 {
		return errors.New("want a positive time, and numbers of seeds and runs that are not negative")
	}
	if *cases, err = filepath.Abs(*cases); err != nil {
		return err
	}
	selected, err := selectBugs(issues)
	for err == nil && len(selected) > 0 {
		first := selected[0]
		same := func(b bug) bool { return b.guest == first.guest && b.release == first.release }
		err = measure(slices.DeleteFunc(slices.Clone(selected), func(b bug) bool { return !same(b) }))
		selected = slices.DeleteFunc(selected, same)
	}
	return err
}

// measure hunts in the release that all the bugs share, and renews their rows.
func measure(bugs []bug) error {
	table, err := bugs[0].guest.table(bugs[0].release)
	if err != nil {
		return err
	}
	for i, o := range hunt(table, bugs, *cpu) {
		row, err := bugs[i].row(o)
		if err != nil {
			return fmt.Errorf("issue %d: %w", bugs[i].issue, err)
		}
		fmt.Println(row)
		text, err := os.ReadFile(page)
		if err != nil {
			return err
		}
		renewed, err := withRow(string(text), bugs[i].link(), row)
		if err != nil {
			return fmt.Errorf("%s: %w", page, err)
		}
		if err := os.WriteFile(page, []byte(renewed), 0o666); err != nil {
			return err
		}
	}
	return nil
}

func selectBugs(issues []string) (selected []bug, _ error) {
	if len(issues) == 0 {
		return slices.Clone(bugs), nil
	}
	for _, issue := range issues {
		i := slices.IndexFunc(bugs, func(b bug) bool { return strconv.Itoa(b.issue) == issue })
		if i < 0 {
			return nil, fmt.Errorf("bugs.go has no issue %q", issue)
		}
		selected = append(selected, bugs[i])
	}
	return selected, nil
}

func (b *bug) link() string {
	return fmt.Sprintf("[%d](https://github.com/%s/issues/%[1]d)", b.issue, b.guest.repository)
}

// row returns the row of b in the table.
func (b *bug) row(o outcome) (_ string, err error) {
	scenario, result, size, fixed := "", fmt.Sprintf("missed in %d runs", o.runs), "", ""
	if r := o.run; r != nil {
		scenario, result = "`"+path.Base(r.Scenario.Name)+"`", fmt.Sprintf("**found** by seed %d", r.Seed)
		if size, err = b.shrink(r.Scenario, r.Seed); err != nil {
			return "", err
		}
		if fixed, err = b.tryFixed(r.Scenario.Name, max(uint64(*fixedSeeds), r.Seed)); err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("| %s %s | %s: %s | %s | %s | %.1f | %s | %s |",
		b.guest.name, b.release, b.link(), b.title, scenario, result, o.cost.Seconds(), size, fixed), nil
}

// shrink saves a smaller case of a run, and returns its size.
func (b *bug) shrink(s *scenarios.Scenario, seed uint64) (string, error) {
	if *shrinkRuns == 0 {
		return "", nil
	}
	c, err := scenarios.CaseOf(s, seed)
	if err != nil {
		return "", err
	}
	// Shrinking preserves only the ID of the violation, and so can lead to another bug of the release.
	small := &scenarios.Shrunk{Case: c}
	keep := func(s *scenarios.Shrunk) {
		if small.To == (scenarios.Size{}) {
			small.To = s.From
		}
		if r, err := s.Case.Run(scenarios.Options{}); err == nil && b.shows(r) {
			small.Case, small.To = s.Case, s.To
		}
	}
	last, err := scenarios.Shrink(context.Background(), c, scenarios.ShrinkOptions{Runs: *shrinkRuns, Progress: keep})
	if err != nil {
		return "", err
	}
	keep(last)
	file, err := corpus.KeepFailure(small.Case, *cases, strconv.Itoa(b.issue))
	log.Println("saved", file)
	return printable.Count(small.To.Faults, "fault") + ", " + printable.Count(small.To.Ops, "operation"), err
}

// fixedRuns holds the runs on releases with a fix, by release, scenario and seed. Bugs share them.
var fixedRuns = map[string]*scenarios.Report{}

// tryFixed describes the result of the scenario that has found b on the release with the fix.
func (b *bug) tryFixed(scenario string, seeds uint64) (string, error) {
	if *fixedSeeds == 0 {
		return "", nil
	}
	if b.fixed == "" {
		return "none known", nil
	}
	table, err := b.guest.table(b.fixed)
	if err != nil {
		return "", err
	}
	var others []string
	for seed := uint64(1); seed <= seeds; seed++ {
		key := fmt.Sprintln(b.fixed, scenario, seed)
		if fixedRuns[key] == nil {
			fixedRuns[key] = table.Must(scenario).Run(seed, scenarios.Options{})
		}
		switch r := fixedRuns[key]; {
		case b.shows(r):
			return fmt.Sprintf("%s: same symptom in seed %d", b.fixed, seed), nil
		case r.Verdict != checker.Valid && r.Known == nil:
			others = append(others, "`"+r.ID()+"`")
		}
	}
	text := fmt.Sprintf("%s: absent in %d seeds", b.fixed, seeds)
	if slices.Sort(others); len(others) > 0 {
		text += "; also " + strings.Join(slices.Compact(others), ", ")
	}
	return text, nil
}

// withRow returns text with row in its table of bugs: in the place of the row that contains key, or else at the end.
func withRow(text, key, row string) (string, error) {
	lines := strings.Split(text, "\n")
	i := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, tableHead) })
	if i < 0 {
		return "", fmt.Errorf("no table begins with %q", tableHead)
	}

	for ; i < len(lines) && strings.HasPrefix(lines[i], "|"); i++ {
		if strings.Contains(lines[i], key) {
			lines = slices.Delete(lines, i, i+1)
			break
		}
	}
	return strings.Join(slices.Insert(lines, i, row), "\n"), nil
}
