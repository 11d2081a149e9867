package doctest

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios"
)

// firstCells returns the first cells of the table below a heading of machines.md, without the heads of the columns.
func firstCells(t *testing.T, heading string) []string {
	t.Helper()
	_, text, _ := strings.Cut(read(t, "reference/machines.md"), "\n## "+heading+"\n")
	text, _, _ = strings.Cut(text, "\n## ")
	var cells []string
	for _, row := range regexp.MustCompile(`(?m)^\| (.*?) \|`).FindAllStringSubmatch(text, -1) {
		cells = append(cells, row[1])
	}
	if len(cells) == 0 {
		t.Fatalf("there is no table below %q", heading)
	}
	return cells[1:]
}

func TestHostingListsEachPartOfASystem(t *testing.T) {
	t.Chdir(manualDir)
	var listed, fields []string
	for _, cell := range firstCells(t, "The contract") {
		for name := range strings.SplitSeq(cell, ", ") {
			listed = append(listed, strings.Trim(name, "`"))
		}
	}
	for _, f := range reflect.VisibleFields(reflect.TypeFor[scenarios.System]()) {
		fields = append(fields, f.Name)
	}
	slices.Sort(listed)
	slices.Sort(fields)
	if diff := cmp.Diff(fields, listed); diff != "" {
		t.Errorf("the table of the contract differs from the fields (-fields +table):\n%s", diff)
	}
}
