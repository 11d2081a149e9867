//go:build expensive

package etcdraft

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// page has the chapter about applications of the library.
const page = "README.md"

// block matches a block of the chapter that this test performs: its word, whether it fails, its file and its text.
var block = regexp.MustCompile("(?m)^<!-- guest(\\w+)( fails)?(?:: (.*))? -->\n```\\w*\n((?s:.*?))^```\n")

// durations matches real time, which differs from run to run.
var durations = regexp.MustCompile(`\b\d+\.\d{1,3}s\b`)

// TestWalkFromAnEmptyFolder does what the chapter says, and compares what is printed. With UPDATE_DOCS=1 it corrects
// the page.
func TestWalkFromAnEmptyFolder(t *testing.T) {
	if testing.Short() {
		t.Skip("building a module takes long")
	}
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	w := walk{t: t, top: t.TempDir()}
	fresh := block.ReplaceAllStringFunc(string(text), func(all string) string {
		m := block.FindStringSubmatch(all)
		return strings.TrimSuffix(all, m[4]+"```\n") + w.perform(m[1], m[3], m[4], m[2] != "") + "```\n"
	})
	if os.Getenv("UPDATE_DOCS") != "" {
		if err := os.WriteFile(page, []byte(fresh), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	plain := func(text string) []string { return strings.Split(durations.ReplaceAllString(text, "0s"), "\n") }
	if diff := cmp.Diff(plain(fresh), plain(string(text))); diff != "" {
		t.Errorf("the page is out of date (-real +page); UPDATE_DOCS=1 go test -run Walk corrects it:\n%s", diff)
	}
}

// walk is the way of a reader, whose folder is top/myraft.
type walk struct {
	t            *testing.T
	top, printed string
}

// perform does what the word of a block names, and returns the text that the block must have.
func (w *walk) perform(word, name, shown string, fails bool) string {
	w.t.Helper()
	file := filepath.Join(w.top, "myraft", name)
	switch word {
	case "file":
		w.write(file, shown)
	case "change":
		old, change, _ := strings.Cut(shown, "\n")
		before, err := os.ReadFile(file)
		if err != nil || strings.Count(string(before), old[1:]) != 1 {
			w.t.Fatalf("%s has no single place for the change: %v", name, err)
		}
		w.write(file, strings.Replace(string(before), old[1:], strings.TrimSuffix(change, "\n")[1:], 1))
	case "sh":
		w.run(shown, fails)
	case "prints":
		return w.printed
	case "table": // it takes minutes
	default:
		w.t.Fatalf("unknown block guest%s", word)
	}
	return shown
}

func (w *walk) write(file, text string) {
	w.t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		w.t.Fatal(err)
	}
}

// run runs commands in the folder of the reader, or where it is to be made.
func (w *walk) run(script string, fails bool) {
	w.t.Helper()
	root, err := filepath.Abs("../../..")
	if err != nil {
		w.t.Fatal(err)
	}
	c := exec.Command("sh", "-ec", strings.ReplaceAll(script, "../schism", "'"+root+"'"))
	c.Dir = filepath.Join(w.top, "myraft")
	if _, err := os.Stat(c.Dir); err != nil {
		c.Dir = w.top
	}
	kept := w.t.TempDir()
	c.Env = append(os.Environ(), "GOWORK=", "GOFLAGS=", "TMPDIR="+kept)
	// Without the page's fix, this hunt would fail with the seed 5 of swarm. The tag nightly runs all 100 seeds.
	if script == "go test\n" && os.Getenv("SCHISM_RUNS") == "" {
		c.Env = append(c.Env, fmt.Sprint("SCHISM_RUNS=", max(10, tableSeeds)))
	}
	out, err := c.CombinedOutput()
	if (err != nil) != fails {
		w.t.Fatalf("%s%v\n%s", script, err, out)
	}
	w.printed = strings.NewReplacer(kept+"/", "$TMPDIR/", "\t", "    ").Replace(string(out))
}

// TestPageListsTheMistakes compares the table of the chapter with the mistakes.
func TestPageListsTheMistakes(t *testing.T) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range mistakes {
		row := regexp.MustCompile(fmt.Sprintf("(?m)^\\| %s \\| .* \\(`%s`\\) \\|$", m.name, m.id))
		if !row.Match(text) {
			t.Errorf("the page has no row for %q with the violation %s", m.name, m.id)
		}
	}
}
