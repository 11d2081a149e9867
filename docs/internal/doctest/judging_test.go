package doctest

import (
	"regexp"
	"strings"
	"testing"

	"schism/checker/model"
	"schism/checker/record"
)

// section returns the text of a page between a heading and the next one.
func section(t *testing.T, page, heading string) string {
	t.Helper()
	_, text, found := strings.Cut(read(t, page), "\n## "+heading+"\n")
	if !found {
		t.Fatalf("%s has no section %q", page, heading)
	}
	text, _, _ = strings.Cut(text, "\n## ")
	return text
}

// quoted matches a text in a cell of a table.
var quoted = regexp.MustCompile("`([^`]+)`")

func TestJudgingReadsItsFormats(t *testing.T) {
	t.Chdir(manualDir)
	formats := 0
	for line := range strings.Lines(section(t, "reference/judging.md", "Formats")) {
		cells := strings.Split(line, " | ")
		if len(cells) != 2 || !strings.Contains(cells[1], ":") || strings.Contains(cells[1], "...") {
			continue
		}
		example := quoted.FindStringSubmatch(cells[1])[1]
		if h, err := record.Read(strings.NewReader(example)); err != nil || len(h.Ops) != 1 {
			t.Errorf("%s is no operation: %v", example, err)
		}
		formats++
	}
	if formats != 4 {
		t.Errorf("%d formats have an example, want 4", formats)
	}
}

func TestJudgingListsTheOperationsOfEachModel(t *testing.T) {
	t.Chdir(manualDir)
	text := section(t, "reference/judging.md", "Models")
	for _, name := range model.Names() {
		m, _ := model.Find(name)
		_, row, found := strings.Cut(text, "\n| "+name+" | ")
		if !found {
			t.Errorf("the model %s has no line", name)
			continue
		}
		operations, _, _ := strings.Cut(row, " | ")
		for _, match := range quoted.FindAllStringSubmatch(operations, -1) {
			in, err := model.ParseRequest(match[1])
			if err == nil {
				err = m.Check(&in)
			}
			if err != nil {
				t.Errorf("%s: %s: %v", name, match[1], err)
			}
		}
	}
}
