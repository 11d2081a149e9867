//go:build expensive && linux

package programs_test

import (
	"context"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

func racing(t *testing.T, bug, scenario string, values ...string) *scenarios.Scenario {
	c := raft(bug)
	c.Settings = map[string][]string{"go.race": values}
	return usual(t, c, scenario)
}

func TestRacesAreFoundShrunkAndReplayed(t *testing.T) {
	const id = "data-race:main.(*Raft).commit"
	plain := usual(t, raft("data-race"), "calm")
	if r := plain.Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
		t.Errorf("without the detector: %v", r.Violations)
	}
	c := scenarios.DrawCase(racing(t, "data-race", "calm", "on"), 1, sim.NewSeeded(1))
	c.Expect = id
	small, err := scenarios.Shrink(context.Background(), c, scenarios.ShrinkOptions{Runs: 25})
	if err != nil {
		t.Fatal(err)
	}
	text := string(small.Case.Text())
	contains(t, text, `(?m)^setting +go.race on$`)

	// The case names its mode, so a cluster without the setting replays it, too.
	saved, err := scenarios.Table{plain}.ParseCase([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOGC", "30")
	t.Setenv("GOMAXPROCS", "2")
	r, err := saved.Run(scenarios.Options{})
	if err != nil || r.ID() != id || r.Digest != small.Case.Digest {
		t.Fatalf("got %v, %v; want %s with the digest of\n%s", r, err, id, text)
	}
	if off := strings.Join(r.ChecksOff, "; "); strings.Contains(off, "data races") {
		t.Errorf("a run with the detector has the checks off %q", off)
	}
	contains(t, r.Violations[0].Detail, `(?s)a data race: this .* is not ordered after this`,
		`read\n +at main.\(\*Raft\).serve \(\S+/main.go:\d+\)`, `write\n +at main.\(\*Raft\).commit`)

	// The place is the writer's, and a known finding may name either line.
	v := r.Violations[0]
	contains(t, v.Detail, `commit \(\S+/`+v.Place+`\)`)
	_, reader, _ := strings.Cut(v.Detail, "the write races with: ")
	for i, source := range []string{v.Source, reader, reader[:1]} {
		known := withKnown(plain, scenarios.KnownFinding{ID: id, Source: source, Reason: "a race"})
		r, err := reread(t, small.Case, known).Run(scenarios.Options{})
		if err != nil || (r.Known != nil) != (i < 2) {
			t.Errorf("with the source %q: %v, %v", source, r, err)
		}
	}

	saved, _ = scenarios.Table{plain}.ParseCase([]byte(strings.Replace(text, "go.race on", "go.race yes", 1)))
	if _, err := saved.Run(scenarios.Options{}); err == nil || !strings.Contains(err.Error(), `want off or on`) {
		t.Errorf("got %v, want the possible values", err)
	}
}

func TestSomeRunsOfAHealthyProgramHaveTheRaceDetector(t *testing.T) {
	s, seen := racing(t, "", "crash-storm", "off", "on"), map[string]bool{}
	for seed := uint64(1); len(seen) < 2 && seed <= 20; seed++ {
		r := s.Run(seed, scenarios.Options{})
		if r.Verdict != checker.Valid {
			t.Errorf("seed %d: %s %v", r.Seed, r.Verdict, r.Violations)
		}
		seen[r.Settings[slices.IndexFunc(r.Settings, func(s scenarios.Setting) bool {
			return s.Name == "go.race"
		})].Value] = true
	}
	if len(seen) < 2 {
		t.Errorf("all runs have go.race %v", seen)
	}
}

func TestCodeCoverage(t *testing.T) {
	s := usual(t, raft(""), "calm")
	s.Plan = scenarios.Scripted("3s crash all\n4s restart all")
	if with, without := s.Run(1, scenarios.Options{CodeCoverage: true}), s.Run(1, scenarios.Options{}); with.Digest !=
		without.Digest {
		t.Errorf("digest %s, but %s with counters", without.Digest, with.Digest)
	}
	file := filepath.Join(t.TempDir(), "cover.out")
	t.Setenv("SCHISM_COVERPROFILE", file)
	scenarios.Hunt(t, s, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 1}))
	scenarios.Hunt(t, s, scenarios.WithSeeds(scenarios.Seeds{First: 2, Last: 3}), scenarios.WithAllCores())
	// Three runs have 18 processes, of which 9 have crashed, and only the others have read a state.
	contains(t, readFile(t, file), `(?m)examples/raft/main.go:\S+ 3 18$`, `(?m)examples/raft/state.go:\S+ 5 9$`)
	out, err := exec.Command("go", "tool", "cover", "-func", file).CombinedOutput()
	if contains(t, string(out), `becomeLeader\s+100.0%`); err != nil {
		t.Error(err)
	}

	s.Plan = scenarios.Scripted("0s split {n1} | {n2} | {n3}")
	s.Whole, s.HealAt, s.Settle = true, 0, 2*time.Second
	r := scenarios.HuntAll(context.Background(), scenarios.Table{s},
		scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}, CodeCoverage: true})
	contains(t, workAndGaps(r),
		`statements ran \(\d+.\d %\); \d+ functions never ran\n`, `never ran: raft/raft.go:\d+ \*Raft.AppendEntries`)
}
