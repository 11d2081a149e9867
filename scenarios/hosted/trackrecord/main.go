//go:build linux

// Command trackrecord hunts for publicly reported bugs in releases of etcd and hashicorp/raft, and writes the results
// into the table of docs/evidence/track-record.md. Run it in its own directory. Its arguments are the issues to try;
// the default is all.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"schism/checker"
	"schism/scenarios"
	"schism/sim/printable"
)

const page = "../../../docs/evidence/track-record.md"

var (
	seeds      = flag.Int("seeds", 500, "the seeds after which a bug counts as missed")
	fixedSeeds = flag.Int("fixed", 100, "the seeds for the release with the fix")
	shrinkRuns = flag.Int("shrink", 800, "the runs for shrinking")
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
	if min(*seeds, *fixedSeeds, *shrinkRuns) < 1 {
		return errors.New("want positive numbers of seeds and runs")
	}
	if *cases, err = filepath.Abs(*cases); err != nil {
		return err
	}
	selected, err := selectBugs(issues)
	for _, b := range selected {
		row, err := b.measure()
		if err != nil {
			return fmt.Errorf("issue %d: %w", b.issue, err)
		}
		fmt.Println(row)
		text, err := os.ReadFile(page)
		if err != nil {
			return err
		}
		if err := os.WriteFile(page, []byte(withRow(string(text), b.link(), row)), 0o666); err != nil {
			return err
		}
	}
	return err
}

func selectBugs(issues []string) (selected []bug, _ error) {
	if len(issues) == 0 {
		return bugs, nil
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

// measure returns the row of b.
func (b *bug) measure() (string, error) {
	h, err := b.huntOn(b.release)
	if err != nil {
		return "", err
	}
	r, cost := h.find(b, *seeds)
	result, size, fixed := fmt.Sprintf("missed in %d seeds", *seeds), "", ""
	if r != nil {
		result = fmt.Sprintf("**found** by seed %d", r.Seed)
		if size, err = b.shrink(h.scenario, r.Seed); err != nil {
			return "", err
		}
		if fixed, err = b.tryFixed(max(*fixedSeeds, int(r.Seed))); err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("| %s %s | %s: %s | `%s` | %s | %.1f | %s | %s |",
		b.guest.name, b.release, b.link(), b.title, b.scenario, result, cost.Seconds(), size, fixed), nil
}

// shrink saves a smaller case of a run, and returns its size.
func (b *bug) shrink(s *scenarios.Scenario, seed uint64) (string, error) {
	c, err := scenarios.CaseOf(s, seed)
	if err != nil {
		return "", err
	}
	small, err := scenarios.Shrink(context.Background(), c, scenarios.ShrinkOptions{Runs: *shrinkRuns})
	if err != nil {
		return "", err
	}
	file, err := scenarios.KeepFailure(small.Case, *cases, strconv.Itoa(b.issue))
	log.Println("saved", file)
	return printable.Count(small.To.Faults, "fault") + ", " + printable.Count(small.To.Ops, "operation"), err
}

// tryFixed describes the result of the same hunt on the release with the fix.
func (b *bug) tryFixed(seeds int) (string, error) {
	if b.fixed == "" {
		return "none known", nil
	}
	h, err := b.huntOn(b.fixed)
	if err != nil {
		return "", err
	}
	if r, _ := h.find(b, seeds); r != nil {
		return fmt.Sprintf("%s: same symptom in seed %d", b.fixed, r.Seed), nil
	}
	text := fmt.Sprintf("%s: absent in %d seeds", b.fixed, seeds)
	var others []string
	for _, r := range h.runs[:seeds] {
		if r.Verdict != checker.Valid && r.Known == nil {
			others = append(others, "`"+r.ID()+"`")
		}
	}
	if slices.Sort(others); len(others) > 0 {
		text += "; also " + strings.Join(slices.Compact(others), ", ")
	}
	return text, nil
}

// withRow returns text with row in its first table: in the place of the row that contains key, or else at the end.
func withRow(text, key, row string) string {
	lines := strings.Split(text, "\n")
	isRow := func(line string) bool { return strings.HasPrefix(line, "|") }
	i := max(0, slices.IndexFunc(lines, isRow))
	for ; i < len(lines) && isRow(lines[i]); i++ {
		if strings.Contains(lines[i], key) {
			lines = slices.Delete(lines, i, i+1)
			break
		}
	}
	return strings.Join(slices.Insert(lines, i, row), "\n")
}
