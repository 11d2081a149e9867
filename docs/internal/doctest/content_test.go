package doctest

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/cmd/schism/command"
	"schism/nemesis"
	"schism/scenarios"
)

// The records of ci are in a folder whose name begins with a dot, which an upload leaves out by default.
func TestWorkflowsUploadTheRecordsOfCI(t *testing.T) {
	t.Chdir(manualDir)
	upload := regexp.MustCompile(`uses: actions/upload-artifact(?s:.*?)with:.*`)
	for _, page := range pages(t) {
		for _, step := range upload.FindAllString(read(t, page), -1) {
			if !strings.Contains(step, "include-hidden-files: true") {
				t.Errorf("%s loses hidden files:\n%s", page, step)
			}
		}
	}
}

// TestWorkflowRuns runs the command of the workflow in ci.md, on less.
func TestWorkflowRuns(t *testing.T) {
	t.Chdir(manualDir)
	page := read(t, "guides/ci.md")
	m := regexp.MustCompile(`- run: schism ci \. (.*)\n`).FindStringSubmatch(page)
	if m == nil {
		t.Fatal("the page has no workflow")
	}
	args := strings.Fields(strings.ReplaceAll("ci "+m[1], "${{ matrix.shard }}", "2"))
	dir := t.TempDir()
	junit := filepath.Join(dir, "junit.xml")
	args = append(args, "raft/kv/calm", "--time", "100ms", "--junit", junit, "--artifacts", filepath.Join(dir, "cases"),
		"--summary", filepath.Join(dir, "summary.md"), "--commit", "00000000000000000000000000000000000000aa",
		"--corpus", "../scenarios/"+scenarios.CasesDir)
	var stdout, stderr bytes.Buffer
	code := command.Run(scenarios.All, args, &stdout, &stderr)
	if code != 0 || !strings.Contains(read(t, junit), "raft/kv/calm") {
		t.Errorf("exit code %d\n%s%s", code, &stdout, &stderr)
	}
}

// TestEveryFaultHasALine looks for each type of package nemesis that is a fault among the examples, which
// "help faults" shows.
func TestEveryFaultHasALine(t *testing.T) {
	t.Chdir(manualDir)
	// Before is in the schedule at the beginning of the page. An ending is an event, which nobody can write. No run
	// has splitAny itself, so it stands beside the range that it needs.
	shown := map[string]bool{"Before": true, "ending": true,
		"splitAny": strings.Contains(read(t, "reference/faults.md"), "`split any`")}
	for _, e := range nemesis.Examples() {
		f, err := nemesis.ParseFault(e.Text)
		if err != nil || f.String() != e.Text {
			t.Errorf("%q is read as %v: %v", e.Text, f, err)
			continue
		}
		shown[reflect.TypeOf(f).Name()] = true
	}
	files, err := filepath.Glob("../nemesis/*.go")
	if err != nil {
		t.Fatal(err)
	}
	receiver := regexp.MustCompile(`(?m)^func \((?:\w+ )?(\w+)\) Apply\(`)
	for _, file := range files {
		for _, m := range receiver.FindAllStringSubmatch(read(t, file), -1) {
			if !shown[m[1]] && !strings.HasSuffix(file, "_test.go") {
				t.Errorf("the help has no line with the fault %s", m[1])
			}
		}
	}
}

// zooPage lists the bugs that the tests plant.
const zooPage = "scenarios/internal/builtin/zoo/README.md"

// TestPagesCountTheBugs compares the number of bugs that two pages state with the heading of the zoo's list.
func TestPagesCountTheBugs(t *testing.T) {
	t.Chdir(manualDir)
	heading := regexp.MustCompile(`(?m)^## All (\d+ bugs)$`).FindStringSubmatch(read(t, "../"+zooPage))
	if heading == nil {
		t.Fatalf("%s has no heading with the number of bugs", zooPage)
	}
	const page = "contributing/testing.md"
	if want := "[" + heading[1] + "](../../" + zooPage + ")"; !strings.Contains(read(t, page), want) {
		t.Errorf("%s lacks %s", page, want)
	}
	if want := "| all " + strings.Fields(heading[1])[0] + ","; !strings.Contains(read(t, "../README.md"), want) {
		t.Errorf("README.md lacks %q", want)
	}
}

// modulePages describe the separate modules, whose own tests run their commands.
var modulePages = []string{"../cmd/farm/README.md", "../scenarios/hosted/etcd/README.md",
	"../scenarios/hosted/etcdraft/README.md", "../scenarios/hosted/hashicorpraft/README.md"}

// sourcePages lie beside the code that they describe.
var sourcePages = []string{"../scenarios/README.md", "../scenarios/internal/README.md",
	"../scenarios/internal/oracle/README.md", "../scenarios/programs/internal/README.md"}

// link matches a link with its target.
var link = regexp.MustCompile(`\]\(([^)\s]+)\)`)

// TestLinksLeadSomewhere follows each link to a file or to a heading. The index must have a link to each page.
func TestLinksLeadSomewhere(t *testing.T) {
	t.Chdir(manualDir)
	for _, page := range slices.Concat(pages(t), modulePages, sourcePages, []string{"../" + zooPage}) {
		text := read(t, page)
		for _, m := range link.FindAllStringSubmatch(text, -1) {
			file, heading, _ := strings.Cut(m[1], "#")
			if strings.Contains(file, "://") {
				continue
			}
			target := page
			if file != "" {
				target = filepath.Join(filepath.Dir(page), file)
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s: %s: %v", page, m[1], err)
			} else if heading != "" && !strings.Contains(anchors(read(t, target)), "\n"+heading+"\n") {
				t.Errorf("%s: there is no heading for %s", page, m[1])
			}
		}
		if filepath.Base(page) != index && !strings.Contains(read(t, index), "("+filepath.ToSlash(page)+")") {
			t.Errorf("the index has no link to %s", page)
		}
	}
}

// anchors returns the names by which links find the headings of a page, one a line.
func anchors(text string) string {
	all := "\n"
	for _, m := range regexp.MustCompile(`(?m)^#+ (.*)$`).FindAllStringSubmatch(text, -1) {
		name := regexp.MustCompile(`[^a-z0-9 -]`).ReplaceAllString(strings.ToLower(m[1]), "")
		all += strings.ReplaceAll(name, " ", "-") + "\n"
	}
	return all
}
