package recorded

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func readFile(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestEachNameHasOneRow(t *testing.T) {
	rows := map[string]int{}
	for _, row := range Table {
		rows[row.Name]++
	}
	for _, match := range regexp.MustCompile(`= "(\w+[.-].*)"`).FindAllStringSubmatch(readFile(t, "names.go"), -1) {
		if name := match[1]; rows[name] != 1 {
			t.Errorf("%s has %d rows", name, rows[name])
		}
	}
}

// A correction that bypassed the list would have no pin. The modules below hosted are users of schism.
func TestOtherPackagesSpellNoName(t *testing.T) {
	unlisted := regexp.MustCompile(`\b(Has|Revise|Version)\([\w.]+, "[^"]*"`)
	err := filepath.WalkDir("../../..", func(file string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && slices.Contains([]string{"recorded", "hosted", "testdata"}, e.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go"):
			return nil
		}

		source := readFile(t, file)
		if call := unlisted.FindString(source); call != "" {
			t.Errorf("%s: %s needs a constant and a row in package recorded", file, call)
		}
		for _, row := range Table {
			isOrdinaryWord := row.Name == MaelstromCommand
			if !isOrdinaryWord && strings.Contains(source, strconv.Quote(row.Name)) {
				t.Errorf("%s: use the constant for %q", file, row.Name)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// code returns a cell of the manual's tables.
func code(values ...string) string {
	if len(values) == 0 || values[0] == "" {
		return ""
	}
	return "`" + strings.Join(values, "`, `") + "`"
}

func TestManualListsTheSettings(t *testing.T) {
	corrections := "\n## Corrections\n\n| setting | level | corrected | former | meaning |\n|---|---|---|---|---|\n"
	others := "\n## Other settings\n\n| setting | values | if absent | meaning |\n|---|---|---|---|\n"
	byName := func(a, b Row) int { return strings.Compare(a.Name, b.Name) }
	for _, row := range slices.SortedFunc(slices.Values(Table), byName) {
		const format = "| `%s` | %s | %s | %s |\n"
		if row.Corrected != "" {
			level := "none"
			if row.Since > 0 {
				level = fmt.Sprint(row.Since)
			}
			corrections += fmt.Sprintf(format, row.Name, level+" | "+code(row.Corrected), code(row.Absent), row.Meaning)
		} else {
			others += fmt.Sprintf(format, row.Name, code(row.Values...), code(row.Absent), row.Meaning)
		}
	}

	const page, marker = "../../../../docs/contributing/recorded-settings.md", "<!-- the rest is generated -->\n"
	opening, tables, hasMarker := strings.Cut(readFile(t, page), marker)
	switch want := corrections + others; {
	case !hasMarker:
		t.Fatalf("%s lacks the line %s", page, marker)
	case tables == want:
	case os.Getenv("UPDATE_DOCS") != "":
		if err := os.WriteFile(page, []byte(opening+marker+want), 0o644); err != nil {
			t.Fatal(err)
		}
	default:
		t.Errorf("%s is out of date; UPDATE_DOCS=1 corrects it. Want:\n%s", page, want)
	}
}
