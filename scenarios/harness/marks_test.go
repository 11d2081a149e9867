package harness

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/sim"
)

// computedMarks maps each argument of Mark that is no constant to an example, or to "" if it only passes on a user's
// mark or a constant.
var computedMarks = map[string]string{
	`op.Kind.String() + "-" + op.Node.String()`:  "member-add-n4",
	`op.Kind.String() + "-" + op.Other.String()`: "member-replace-n4",
	`"sync-" + m.Kind()`:                         "sync-Snap",
	`"observer-" + m.Kind()`:                     "observer-Diff",
	`f.Succeeded()`:                              "compact-succeeded",

	`a.name()`: "", `f.Name`: "", `m.Name`: "", `mark`: "", `name`: "",
}

var (
	markConstant = regexp.MustCompile(`^[mM]ark[A-Z]|^crashMark$`)
	// withoutOwnMarks lists the folders whose code uses schism as users do, or has other things that are called marks.
	withoutOwnMarks = []string{"testdata", "node_modules", "hosted", "examples", "systemtest", "tool", "cmd", "docs"}
)

// marksInSource returns the values of the constants with the name of a mark, and the arguments that record a mark.
func marksInSource(t *testing.T) (marks []string) {
	visit := func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ValueSpec:
			for i, value := range n.Values {
				if text, ok := value.(*ast.BasicLit); ok && markConstant.MatchString(n.Names[i].Name) {
					marks = append(marks, strings.Trim(text.Value, `"`))
				}
			}
		case *ast.CallExpr:
			if mark := recordedMark(n); mark != "" {
				marks = append(marks, mark)
			}
		}
		return true
	}

	root := os.DirFS("../..")
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return err
		case d.IsDir() && (d.Name()[0] == '.' || slices.Contains(withoutOwnMarks, d.Name())):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		source, err := fs.ReadFile(root, name)
		if err != nil || !strings.Contains(string(source), "ark") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
		ast.Inspect(file, visit)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return marks
}

// recordedMark returns the mark that a call records, or its expression if that is unknown. It returns "" for another
// call, and for a constant, which counts where it is declared.
func recordedMark(call *ast.CallExpr) string {
	function := types.ExprString(call.Fun)
	isRecording := strings.HasSuffix(function, ".Mark") && function != "copies.Mark" ||
		slices.Contains([]string{"c.mark", "c.markAgain", "w.mark"}, function)
	if !isRecording || len(call.Args) == 0 {
		return ""
	}

	argument := types.ExprString(call.Args[len(call.Args)-1])
	if example, isComputed := computedMarks[argument]; isComputed {
		return example
	}
	if markConstant.MatchString(argument[strings.LastIndex(argument, ".")+1:]) {
		return ""
	}
	return strings.Trim(argument, `"`)
}

func TestEachOwnMarkIsASituationOrASymptom(t *testing.T) {
	listed := slices.Concat(ownMarks[situation], ownMarks[symptom])
	isUsed := map[string]bool{}
	for _, mark := range marksInSource(t) {
		entries := slices.DeleteFunc(slices.Clone(listed), func(pattern string) bool {
			matches, _ := path.Match(pattern, mark)
			return !matches
		})
		if len(entries) != 1 {
			t.Errorf("the mark %s has %d entries in ownMarks; list it as a situation or as a symptom", mark,
				len(entries))
			continue
		}
		isUsed[entries[0]] = true
	}

	for _, entry := range listed {
		if !isUsed[entry] {
			t.Errorf("ownMarks lists %s, which no code records", entry)
		}
	}
}

func TestSymptomIsANeedOnlyIfAFaultWaitsForIt(t *testing.T) {
	marks := []string{"leader-stepped-down", "mine", "noncommittal-answer", "snapshot-installed", "two-leaders"}
	for _, tt := range []struct{ name, faults, want string }{
		{"no trigger", "1s crash n1", "mine snapshot-installed"},
		{"a trigger", "0s after leader-stepped-down crash n1", "leader-stepped-down mine snapshot-installed"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := &Case{Scenario: new(Scenario), Expect: "lost", Schedule: rigSchedule(t, tt.faults),
				Settled: &Report{Result: new(sim.Result)}}
			for _, mark := range marks {
				c.Settled.Reached = append(c.Settled.Reached, sim.Reached{Mark: mark})
			}
			c.updateGuard(new(Case))
			rigWant(t, "made", strings.Join(c.Guard.Marks, " "), tt.want)

			c.Guard = &Guard{Violation: "lost", Marks: marks}
			if err := c.parseGuardFiles(nil); err != nil {
				t.Fatal(err)
			}
			rigWant(t, "read", strings.Join(c.Guard.Marks, " "), tt.want)
		})
	}
}
