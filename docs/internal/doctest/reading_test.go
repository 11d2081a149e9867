package doctest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// sourceOf returns the text of all Go files in a folder that match a pattern.
func sourceOf(t *testing.T, dir, pattern string) string {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join("..", dir, pattern))
	if len(files) == 0 {
		t.Fatalf("%s has no %s", dir, pattern)
	}

	var text strings.Builder
	for _, file := range files {
		text.WriteString(read(t, file))
	}
	return text.String()
}

// TestContributorsPagesNameExistingCode checks the tests on that page.
func TestReadingTheCodeNamesExistingFunctions(t *testing.T) {
	t.Chdir(manualDir)
	dirs := map[string]string{"kvserver": "raft/kvserver", "kvspec": "checker/kvspec"}
	names := captures("`([a-z]+\\.[A-Z][\\w.]+)`", read(t, "contributing/reading-the-code.md"))
	if len(names) == 0 {
		t.Fatal("the page names no function")
	}

	for _, name := range names {
		parts := strings.Split(name, ".")
		dir, isNested := dirs[parts[0]]
		if !isNested {
			dir = parts[0]
		}
		declaration := `(?m)^func ` + parts[1] + `[(\[]`
		if len(parts) == 3 {
			declaration = `(?m)^func \(\w+ \*?` + parts[1] + `\) ` + parts[2] + `\(`
		}
		if !regexp.MustCompile(declaration).MatchString(sourceOf(t, dir, "*.go")) {
			t.Errorf("%s does not exist", name)
		}
	}
}

func TestCommentsOfTheProtocolsNameExistingTestsAndFiles(t *testing.T) {
	t.Chdir(manualDir)
	lineBreak := regexp.MustCompile(`\n\s*// `)
	planted := sourceOf(t, "scenarios/internal/builtin/zoo", "breaches_*_test.go")
	for _, dir := range []string{"raft", "zab", "sim"} {
		source := sourceOf(t, dir, "*.go")
		comments := lineBreak.ReplaceAllString(source, " ")

		for _, name := range captures(`[(;] ?(Test[A-Z]\w+)\)`, comments) {
			if !strings.Contains(source, "func "+name+"(") {
				t.Errorf("a comment in %s names %s, which does not exist", dir, name)
			}
		}
		for _, bug := range captures(`the planted bug ("[^"]+")`, comments) {
			if !strings.Contains(planted, bug) {
				t.Errorf("a comment in %s names the planted bug %s, which does not exist", dir, bug)
			}
		}
		for _, file := range captures(`[\t ](\w+\.go)\b`, sourceOf(t, dir, "doc.go")) {
			if _, err := os.Stat(filepath.Join("..", dir, file)); err != nil {
				t.Errorf("the map of %s: %v", dir, err)
			}
		}
	}
}
