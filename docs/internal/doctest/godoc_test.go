package doctest

import (
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// code matches the first code block of a package comment.
var code = regexp.MustCompile(`(?m)^//\t.*\n(?:(?://\n)?//\t.*\n)*`)

// TestPackagesBeginWithAnExample compares the first code block in the documentation of each top-level package with its
// example, which go test runs. Only a map of the files may come before it. UPDATE_DOCS=1 copies the example.
func TestPackagesBeginWithAnExample(t *testing.T) {
	t.Chdir(manualDir)
	for _, name := range []string{"sim", "raft", "zab", "nemesis", "checker", "scenarios"} {
		file := filepath.Join("..", name, "doc.go")
		doc, example := read(t, file), exampleOf(t, filepath.Join("..", name, "example_test.go"))
		if name == "scenarios" {
			example = testOfReadme(t)
		}

		start := max(0, strings.Index(doc, "// # An example\n"))
		at := code.FindStringIndex(doc[start:])
		if at == nil {
			t.Errorf("%s has no code", file)
			continue
		}
		at[0] += start
		at[1] += start
		if paragraphs := strings.Count(doc[start:at[0]], "\n//\n"); paragraphs != 1 {
			t.Errorf("%s has %d paragraphs before the example, want 1", file, paragraphs)
		}
		if doc[at[0]:at[1]] == example {
			continue
		}
		if os.Getenv("UPDATE_DOCS") == "" {
			t.Errorf("%s is out of date (-doc +example); UPDATE_DOCS=1 go test ./docs/... corrects it:\n%s", file,
				cmp.Diff(strings.Split(doc[at[0]:at[1]], "\n"), strings.Split(example, "\n")))
		} else if err := os.WriteFile(file, []byte(doc[:at[0]]+example+doc[at[1]:]), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// exampleOf returns the code of an example, without its imports, as a block of a comment.
func exampleOf(t *testing.T, file string) string {
	t.Helper()
	text := read(t, file)
	files := token.NewFileSet()
	parsed, err := parser.ParseFile(files, file, text, parser.ImportsOnly)
	if err != nil {
		t.Fatal(err)
	}
	end := files.Position(parsed.Decls[len(parsed.Decls)-1].End()).Offset
	return asComment(text[end:])
}

// testOfReadme returns the README's test in steps, which TestShellCommandsOfPages runs, as a block of a comment.
func testOfReadme(t *testing.T) string {
	t.Helper()
	return asComment(strings.Join(captures("(?s)(func TestSplit\\(.*?)```", read(t, "../README.md")), ""))
}

func asComment(source string) string {
	var b strings.Builder
	for line := range strings.Lines(strings.TrimSpace(source) + "\n") {
		if line != "\n" {
			line = "\t" + line
		}
		b.WriteString("//" + line)
	}
	return b.String()
}

// go doc shows neither the fields nor the methods of an alias, so its comment must give the command that does.
func TestAliasesLeadToTheirFields(t *testing.T) {
	t.Chdir(manualDir)
	var source string
	for _, file := range []string{"aliases.go", "failure.go", "hunt.go"} {
		source += read(t, "../scenarios/"+file)
	}

	targets := captures(`(?m)^type \w+ = ((?:corpus|drive|huntreport)\.\w+)$`, source)
	for _, target := range append(targets, "harness.Scenario", "harness.Case", "harness.Report") {
		if target == "corpus.CaseStatus" { // a string without methods
			continue
		}
		pkg, name, _ := strings.Cut(target, ".")
		dirs := captures(`//\tgo doc schism/(\S+/`+pkg+`)\.`+name+`\ntype \w+ = `+target, source)
		if len(dirs) != 1 {
			t.Errorf("the comment of %s does not end with go doc for %s", name, target)
		} else if _, err := os.Stat("../" + dirs[0]); err != nil {
			t.Errorf("the comment of %s: %v", name, err)
		}
	}
}
