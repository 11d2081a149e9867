//go:build expensive && linux

package programs_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/programs"
)

// editedStore returns a scenario of testdata/newlogs with the named edit. Each call has a folder of its own, without
// Git, since a process builds a folder only once.
func editedStore(t *testing.T, edit string) *scenarios.Scenario {
	text := strings.ReplaceAll(readFile(t, "testdata/newlogs/main.go"), "// +"+edit+" ", "")
	text = regexp.MustCompile(`\t// \+.*\n`).ReplaceAllString(text, "")
	dir := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module store\n\ngo 1.27\n", "main.go": text} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}

	return usual(t, programs.Cluster{
		Server:   programs.Program{Package: ".", Dir: dir},
		Clients:  programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key} {value}"},
		Sizes:    []int{1},
		Settings: map[string][]string{"yield": {"3"}, "lag": {"5ms"}},
	}, "calm")
}

func TestReplayHushesNewLogStatements(t *testing.T) {
	t.Setenv("GOWORK", "off")
	saved, err := scenarios.CaseOf(editedStore(t, "none"), 1)
	if err != nil {
		t.Fatal(err)
	}
	after := func(edit string) *scenarios.Case {
		s := editedStore(t, edit)
		c, err := harness.ParseCase(saved.Text(), func(string) (*scenarios.Scenario, error) { return s, nil })
		if err != nil {
			t.Fatal(err)
		}
		return c
	}

	c := after("logs")
	r, mismatches, err := (&scenarios.CorpusCase{Case: c}).Replay()
	if err != nil || mismatches != nil {
		t.Fatalf("the replay has the error %v, and the mismatches %q", err, mismatches)
	}
	contains(t, r.Story(), `these log statements are new, .*: main.go:40, main.go:42, `)
	for _, line := range []string{`in an if \d`, `deferred \d`, `.*"structured","entry":\{"Key"`, `built in \w`,
		`to a file`, `to a buffer`, `by a helper`} {
		contains(t, r.Story(), `t=\S+ +n1: new log: `+line)
	}

	contains(t, r.Story(), `a new log statement writes to a file`)

	if plain, err := c.Run(scenarios.Options{}); err != nil || plain.Digest == saved.Digest {
		t.Errorf("a later run has the error %v, or is still hushed", err)
	}
	c.Guard = &harness.Guard{Violation: "linearizability"}
	if harness.Hushed(c) != c {
		t.Error("a regression case is hushed")
	}

	for _, edit := range []string{"write", "wait", "lock"} {
		if c := after(edit); harness.Hushed(c) != c {
			t.Errorf("a statement with a %s is hushed, although it may be a fix", edit)
		}
	}
}
