// Package doctest tests the documentation: its tests run each command of the pages and compare each output.
//
// A comment before a block of a page names the block's origin:
//
//	<!-- output: run raft/kv/calm -->     the output of the command schism with these arguments
//	<!-- output fails: ... -->            the same of a command that must fail
//	<!-- failure: raft/kv/canary 1 -->    the message of a test that fails with this scenario and seed; with a
//	                                      further word, only up to the line that begins with it
//	<!-- case: FILE -->                   the file of a case, without its story
//	<!-- lines: PAGE -->                  lines that the page has in this order, perhaps with others between them
//	<!-- lines: run raft/kv/calm -->      the same for the output of the command schism
//	<!-- schedule -->                     a schedule of faults
//	<!-- faults -->                       faults, each followed by two spaces or more and a remark
//	<!-- file: register.go -->            a file that the reader writes
//	<!-- change: register.go -->          a change to that file, as a diff
//	<!-- sh -->                           commands for a shell, which must succeed
//	<!-- sh fails -->                     commands that must fail
//	<!-- prints -->                       the output of the commands before
//	<!-- prints: What led to it -->       the paragraph of this output that begins so
//
// The files and commands of a page begin in an empty folder, next to which is a folder schism with this module. The
// command schism is installed. They compile the module again, so only tests with the build tag expensive run them. Each
// page of Part 1 continues where the previous one has ended.
//
// An origin that ends with "with FILES of PAGE" begins a new module with these files of another page. There, commands
// that fail must have found a bug, and must print a command that replays it.
//
// Blocks with other origins have tests of their own. UPDATE_DOCS=1 go test ./docs/... writes new outputs into the
// pages.
package doctest

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// manualDir is the folder docs, to which all paths in these tests are relative. Each test enters it by itself: go test
// would not notice a change of the folder in TestMain, and its cache would then miss the edits of pages.
const manualDir = "../.."

// index is the page that lists all others.
const index = "README.md"

// pages returns the files with documentation: README.md, the index, and those in the folders of the manual.
func pages(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("*/*.md")
	if err != nil {
		t.Fatal(err)
	}
	return append([]string{"../README.md", index}, files...)
}

// block matches a block with an origin: its word, whether it fails, arguments, the language and the text.
var block = regexp.MustCompile("(?m)^<!-- (\\w+)( fails)?(?:: (.*))? -->\n```(\\w*)\n((?s:.*?))^```\n")

// durations matches real time, which differs from run to run. Virtual time has six decimals.
var durations = regexp.MustCompile(`\b\d+\.\d{1,3}s\b`)

// performer produces the blocks of one page, in order.
type performer interface {
	// perform returns the text that a block must have. word and args are its origin, and shown is its text in the page.
	perform(word, args, shown string, fails bool) string
}

func TestPagesShowRealOutput(t *testing.T) {
	t.Chdir(manualDir)
	checkPages(t, func(t *testing.T) performer { return &session{t} })
}

// tour is the folder of Part 1.
const tour = "tour"

// checkPages compares the blocks of each page with those of a new performer. The pages of Part 1 share one.
func checkPages(t *testing.T, newPerformer func(*testing.T) performer) {
	sequences := map[string][]string{}
	for _, file := range pages(t) {
		name := strings.TrimSuffix(filepath.Base(file), ".md")
		if filepath.Dir(file) == tour {
			name = tour
		}
		if file != index { // it has no blocks, and would take the name of the test of ../README.md
			sequences[name] = append(sequences[name], file)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(sequences)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newPerformer(t)
			for _, file := range sequences[name] {
				checkPage(t, file, s)
			}
		})
	}
}

// checkPage compares the blocks of a page with those of s, or corrects them.
func checkPage(t *testing.T, file string, s performer) {
	text := read(t, file)
	fresh := block.ReplaceAllStringFunc(text, func(all string) string {
		m := block.FindStringSubmatch(all)
		shown := m[5]
		real := s.perform(m[1], m[3], shown, m[2] != "")
		if durations.ReplaceAllString(real, "0s") == durations.ReplaceAllString(shown, "0s") {
			return all
		}
		return strings.TrimSuffix(all, shown+"```\n") + real + "```\n"
	})

	switch {
	case fresh == text:
	case os.Getenv("UPDATE_DOCS") != "":
		if err := os.WriteFile(file, []byte(fresh), 0o644); err != nil {
			t.Fatal(err)
		}
	default:
		t.Errorf("%s is out of date (-real +page); run this test with UPDATE_DOCS=1 to correct it:\n%s",
			file, cmp.Diff(strings.Split(fresh, "\n"), strings.Split(text, "\n")))
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}
