//go:build unix && expensive

package command

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// registerWithThreeBugs returns the source of the tutorial's register, which lacks a sync, with two more bugs: a read
// skips its write-back, and a server panics in a rare state.
func registerWithThreeBugs(t *testing.T) string {
	_, source, _ := strings.Cut(read(t, "../../../docs/start/your-protocol.md"), "<!-- file: register.go -->\n```go\n")
	source, _, _ = strings.Cut(source, "```")
	for old, bug := range map[string]string{
		"\tif t.storing {\n\t\tout.Send(t.request.Client": "\tif t.storing || !op.Put {\n\t\tout.Send(t.request.Client",
		"\tcase \"Store\":\n": "\tcase \"Store\":\n\t\tif m.version.Number+8 < s.stored.Number {\n" +
			"\t\t\tpanic(\"an old version\")\n\t\t}\n",
	} {
		if !strings.Contains(source, old) {
			t.Fatalf("the tutorial has no %q", old)
		}
		source = strings.Replace(source, old, bug, 1)
	}
	return source
}

// TestCIShowsEachOfThreeBugs checks that the frequent bug hides neither the one with the same violation nor the rare
// one.
func TestCIShowsEachOfThreeBugs(t *testing.T) {
	dir := t.TempDir()
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"go.mod":      "module register\n\ngo 1.27.0\n",
		"go.work":     fmt.Sprintf("go 1.27.0\n\nuse .\nuse %q\n", root),
		"register.go": strings.Replace(registerWithThreeBugs(t), "\npackage register", "\npackage main", 1),
		"main.go": "package main\n\nimport \"schism/cmd/schism/command\"\n\n" +
			// The cost limits the runs of each shrinking. From 5 on, it would select another search.
			"func main() {\nfor _, s := range Table {\ns.System.Cost = 4\n}\ncommand.Main(Table...)\n}\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("GOWORK", filepath.Join(dir, "go.work"))
	expect(t, dir, "go build -o register .", 0)
	// The budget in runs ends each search, so that the result does not depend on the speed of the machine.
	out := expect(t, dir, "./register ci --commit 000000000001 --seeds-per-scenario 20 --shrink-time 1h 2>/dev/null", 1)
	lines := strings.Split(strings.TrimSuffix(out, "\n"), "\n")
	if len(lines) > 150 {
		t.Errorf("%d lines, want at most 150:\n%s", len(lines), out)
	}
	out = strings.ReplaceAll(out, "\n  (", " (") // a long heading has two lines
	mustMatch(t, out, `^[3-6] findings in \d+ of \d+ runs.*: failed\n\z`, `checked the claim linearizable under `,
		`^VIOLATION: .*: linearizability \(.*needs a power loss\)\n`+
			`    An acknowledged write was lost in a power failure$`,
		`^VIOLATION: .*: linearizability \(.*needs (no fault|a network fault|a delay)\)$`,
		`^VIOLATION: .*: panic:\S*receive`)
	// Each finding has its whole report, and its command shows the same headline, violation and steps.
	for _, entry := range strings.Split(out, "\nVIOLATION: ")[1:] {
		if strings.Contains(entry, "see the first failure above") {
			_, entry, _ = strings.Cut(out, "\nfirst failure: ")
			entry, _, _ = strings.Cut(entry, "\n\n")
		}
		_, report, _ := strings.Cut(strings.ReplaceAll(entry, "\n    ", "\n"), "\n")
		report = regexp.MustCompile(`(?s)\n(calls|setting|shrunk|picture) .*`).ReplaceAllString(report, "")
		mustMatch(t, report, `^VIOLATION `, `^  1\. at `)
		words := strings.Fields(regexp.QuoteMeta(report)) // only ci breaks long lines
		expect(t, dir, printedLine(t, entry, "replay"), 1, strings.Join(words, `\s+`))
	}
	mustMatch(t, read(t, filepath.Join(dir, "schism-artifacts", "index.html")), `<a href="register-[^"]+\.html">`)
}
