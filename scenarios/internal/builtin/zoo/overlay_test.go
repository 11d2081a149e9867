//go:build expensive

package zoo

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"schism/cmd/schism/mutation"
)

// harmOnly leaves out the checks of conformance, as for all other mutants.
var harmOnly = change{"scenarios/harness/check_own.go", "func startConformance(h *host, o *Options) check",
	"return nil"}

// buildPlanted builds testdata/planted with all slips, breaches and reverted fixes in dir, and returns its path. The
// environment variable [mutation.Switch] switches one of them on, by its place in these three tables, from 1. All tests
// build the same sources, so Go compiles them only once.
func buildPlanted(t *testing.T, dir string) string {
	t.Helper()
	sources := breachedSources(t)
	addReverts(t, sources)
	addSlips(t, sources)
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		pkg := path.Dir(name)
		sources[pkg+"/mutated.go"] = string(mutation.Declaration(path.Base(pkg))) + ifMutatedSource
	}
	return buildWith(t, dir, sources)
}

// addSlips adds the slips to the sources, which it takes by the names of their files.
func addSlips(t *testing.T, texts map[string]string) {
	t.Helper()
	for i := range slips {
		for _, c := range append(slips[i].changes, harmOnly) {
			text := cmp.Or(texts[c.file], readSource(t, c.file))
			before, after, ok := strings.Cut(text, c.function+" {")
			if !ok {
				t.Fatalf("%s has no %s", c.file, c.function)
			}
			texts[c.file] = fmt.Sprintf("%s%s {\nif mutated(%d) { %s }\n%s", before, c.function, i+1, c.code,
				after)
		}
	}
}

// buildWith builds testdata/planted in dir, with the sources in place of the files with their names, and returns its
// path.
func buildWith(t *testing.T, dir string, sources map[string]string) string {
	t.Helper()
	root, err := filepath.Abs("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	write := func(name string, text []byte) string {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(dir, name)
	}
	for name, text := range sources {
		overlay.Replace[filepath.Join(root, name)] = write(strings.ReplaceAll(name, "/", "-"), []byte(text))
	}
	text, err := json.Marshal(overlay)
	if err != nil {
		t.Fatal(err)
	}
	binary := filepath.Join(dir, "planted")
	build := exec.Command("go", "build", "-ldflags=-w", "-overlay", write("overlay.json", text), "-o", binary,
		"./scenarios/internal/builtin/zoo/testdata/planted")
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return binary
}

// TestBugsInTheSourceAreFound hunts for each slip in a program of its own, and checks its first seed.
func TestBugsInTheSourceAreFound(t *testing.T) {
	dir, binary := t.TempDir(), ""
	for i := range slips {
		s := &slips[i]
		t.Run(s.bug, func(t *testing.T) {
			if binary == "" { // not before, since -run may select no slip
				binary = buildPlanted(t, dir)
			}
			last := s.seed
			if last == 0 {
				last = searched
			}
			id, seed := firstFinding(t, binary, s.scenario, i+1, fmt.Sprintf("1-%d", last))
			if seed != s.seed || !slices.Contains(s.finds, id) {
				t.Errorf("%s seed %d: %s, want %v with seed %d", s.scenario, seed, id, s.finds, s.seed)
			}
			if id, _ := firstFinding(t, binary, s.scenario, 0, fmt.Sprintf("%d-%[1]d", max(seed, 1))); id != "" {
				t.Errorf("without the bug: %s", id)
			}
		})
	}
}

// firstFinding hunts with the bug of the given number switched on. The seed is 0 if there is no violation.
func firstFinding(t *testing.T, binary, scenario string, slip int, seeds string) (id string, seed uint64) {
	t.Helper()
	run := exec.Command(binary, scenario, seeds)
	run.Env = append(os.Environ(), mutation.Switch+"="+strconv.Itoa(slip))
	out, err := run.CombinedOutput()
	if err == nil {
		_, err = fmt.Sscan(string(out), &seed, &id)
	}
	if err != nil {
		t.Fatalf("%v in %q", err, out)
	}
	if seed == 0 {
		return "", 0
	}
	return id, seed
}
