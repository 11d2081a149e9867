package command_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// The files advice*_test.go test all advice that can be pasted into a test. Such a line must not let a store pass that
// loses acknowledged writes of any age, unless the line says so in plain words and the verdict repeats them.
//
// TestAllAdviceIsListed finds the lines in the source, and TestPastedAdviceHidesNoLoss pastes them.

// pasteFile is the only file that may have advice with which a lossy store can pass.
const pasteFile = "scenarios/internal/clients/promise/paste.go"

// adviceKinds lists the variables and fields that advice assigns. The value is the reason why no such advice can hide a
// lost write, or "" if it can. Advice that can hide one belongs into pasteFile, and needs an entry in `pastes`.
var adviceKinds = map[string]string{
	"system.Assumes":    "",
	"system.SafetyOnly": "",
	"table":             "",
	"Level":             "",
	"Promises":          "",
	"Successes":         "",
	"Errors":            "",
	"Settings":          "",

	"system.Availability.MayBeDown": "the other scenarios still have partitions and crashes; it is pasted all the same",
	"system.Bounds.Converge":        "the final reads only wait for longer; it is pasted all the same",
	"Replies":                       "its patterns describe replies that the trial run has seen",
	"Refused":                       "it describes a status that was no acknowledgement",
	"Formation":                     "it forms the cluster before the clients begin",
	"Workload":                      "each of its fields counts as advice of its own",
	"ValueSize":                     "it only makes the values longer",
	"clock.offsets":                 "this setting moves the wall clocks apart, and leaves out no fault",
	"Raft":                          "it adds checks, and excuses no other violation",
	"Files":                         "it gives the servers a file",
	"LoopbackPorts":                 "its connections cross the simulated network, and meet all faults",
}

// goLine matches the beginning of a statement or a field of Go in a text for people.
var goLine = regexp.MustCompile(`(?m)\b((?:system|table|cluster)(?:\.\w+)*) \|?= |` +
	`(?:^|: |Workload\{)\s*([A-Z]\w+): (?:&?programs\.|services\.|map\[|\[\]|(?:%q|\d+|true|false),$|"[^"]*"\}?,$)`)

func TestAllAdviceIsListed(t *testing.T) {
	const root = "../../../"
	var found []string
	visit := func(name string, text string) {
		for _, m := range goLine.FindAllStringSubmatch(text, -1) {
			kind := m[1] + m[2]
			for _, part := range []string{"clock.offsets", "Successes", "Errors"} { // unlike the rest of their field
				if strings.Contains(text, part) {
					kind = part
				}
			}
			found = append(found, kind)
			switch reason, isListed := adviceKinds[kind]; {
			case !isListed:
				t.Errorf("%s suggests %q; list %s in adviceKinds", name, text, kind)
			case reason == "" && name != pasteFile:
				t.Errorf("%s suggests %q, which can hide lost writes; take the line from %s", name, text, pasteFile)
			}
		}
	}
	for _, dir := range []string{"checker", "cmd/schism", "scenarios"} {
		err := filepath.WalkDir(root+dir, func(path string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case d.IsDir() && slices.Contains([]string{"testdata", "node_modules"}, d.Name()):
				return fs.SkipDir
			case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
				return nil
			}
			return eachText(path, func(text string) { visit(strings.TrimPrefix(filepath.ToSlash(path), root), text) })
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	for kind := range adviceKinds {
		if !slices.Contains(found, kind) {
			t.Errorf("no source suggests %s any more", kind)
		}
	}
}

// eachText calls f with each string literal of a source file.
func eachText(file string, f func(text string)) error {
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	ast.Inspect(parsed, func(n ast.Node) bool {
		if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING {
			text, _ := strconv.Unquote(literal.Value)
			f(text)
		}
		return true
	})
	return nil
}
