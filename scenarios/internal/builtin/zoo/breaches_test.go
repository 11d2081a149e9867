//go:build expensive

package zoo

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// breach is a bug in the source that breaks one rule, with the scenario and the check of conformance that find it.
type breach struct {
	bug, scenario, finds string
	edit                 edit
}

// edit replaces the text right, which occurs once in the file, by wrong. If right has a part between « and », the rest
// of it is context. before and after surround the replaced text; before is a format for the bug's number and wrong.
type edit struct{ file, right, wrong, before, after string }

// expression replaces an expression. Both forms are evaluated.
func expression(file, right, wrong string) edit {
	return edit{file, right, wrong, "ifMutated(%d, %s, ", ")"}
}

// statement replaces a statement.
func statement(file, right, wrong string) edit {
	return edit{file, right, wrong, "if mutated(%d) { %s } else { ", " }"}
}

// ifMutatedSource declares the function that replaced expressions call.
const ifMutatedSource = `
func ifMutated[T any](number int, wrong, right T) T {
	if mutated(number) {
		return wrong
	}
	return right
}`

// breaches lists all breaches.
var breaches = slices.Concat(raftBreaches, zabBreaches, quorumBreaches)

func breachNumber(i int) int { return len(slips) + 1 + i }

// readSource returns a file of the module.
func readSource(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(path.Join("../../../..", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// breachedSources returns the sources with all breaches, by the names of their files.
func breachedSources(t *testing.T) map[string]string {
	t.Helper()
	type insertion struct {
		file, text string
		offset     int
	}
	var insertions []insertion
	sources := map[string]string{}
	for i, b := range breaches {
		e := b.edit
		if !strings.Contains(e.right, "«") {
			e.right = "«" + e.right + "»"
		}
		head, rest, _ := strings.Cut(e.right, "«")
		part, tail, _ := strings.Cut(rest, "»")
		text := readSource(t, e.file)
		if n := strings.Count(text, head+part+tail); n != 1 {
			t.Fatalf("%s has %q %d times, want once", e.file, e.right, n)
		}
		start := strings.Index(text, head+part+tail) + len(head)
		insertions = append(insertions, insertion{e.file, fmt.Sprintf(e.before, breachNumber(i), e.wrong), start},
			insertion{e.file, e.after, start + len(part)})
		sources[e.file] = text
	}
	slices.SortStableFunc(insertions, func(a, b insertion) int { return cmp.Compare(b.offset, a.offset) })
	for _, x := range insertions {
		sources[x.file] = sources[x.file][:x.offset] + x.text + sources[x.file][x.offset:]
	}
	return sources
}

// lateSeeds saves the search for the breaches that few seeds show. If such a seed no longer does, the test searches all
// seeds, and logs the new one.
var lateSeeds = map[string]uint64{
	"a log that misses its snapshot is continued":           419,
	"a deposed leader reports the time of a lease":          49,
	"there may be one learner too many":                     31,
	"a compacted watch is canceled again and again":         24,
	"a repeated promise does not wait for the disk":         25,
	"a history that misses its snapshot is continued":       407,
	"a sync is answered before earlier commits are applied": 37,
	"a write of a moved session gets a reply":               48,
	"a resumed session keeps its old connection":            62,
}

// TestBreachesAreFound requires for each breach a run whose first violation is the named one, and which is clean
// without the breach.
func TestBreachesAreFound(t *testing.T) {
	const seeds = 500
	binary := buildPlanted(t, t.TempDir())
	for i, b := range breaches {
		t.Run(b.bug, func(t *testing.T) {
			id := ""
			seed := lateSeeds[b.bug]
			if seed != 0 {
				id, _ = firstFinding(t, binary, b.scenario, breachNumber(i), fmt.Sprintf("%d-%[1]d", seed))
			}
			if id != b.finds {
				seed = 0
			}
			for id != b.finds {
				id, seed = firstFinding(t, binary, b.scenario, breachNumber(i), fmt.Sprintf("%d-%d", seed+1, seeds))
				if seed == 0 {
					t.Fatalf("%d seeds of %s have no %s", seeds, b.scenario, b.finds)
				}
			}
			t.Logf("%s seed %d", b.scenario, seed)
			if id, _ := firstFinding(t, binary, b.scenario, 0, fmt.Sprintf("%d-%[1]d", seed)); id != "" {
				t.Errorf("without the bug: %s", id)
			}
		})
	}
}

func TestDocumentedRulesMatchBreaches(t *testing.T) {
	page := readSource(t, "docs/reference/machines.md")
	for _, dir := range []string{"raft", "raft/kvserver", "zab", "zab/zkserver"} {
		page += readSource(t, dir+"/doc.go")
	}
	words := regexp.MustCompile(`[a-z-]+`).FindAllString(page, -1)
	for _, b := range breaches {
		if !slices.Contains(words, b.finds) {
			t.Errorf("the documented rules lack %s", b.finds)
		}
	}
	for _, id := range regexp.MustCompile(`[a-z-]+-rule\b`).FindAllString(page, -1) {
		if !slices.ContainsFunc(breaches, func(b breach) bool { return b.finds == id }) {
			t.Errorf("no breach tests %s", id)
		}
	}
}
