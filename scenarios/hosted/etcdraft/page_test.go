//go:build expensive

package etcdraft

import (
	"fmt"
	"os"
	"regexp"
	"testing"
)

// page has the chapter about applications of the library.
const page = "README.md"

// TestPageListsTheMistakes compares the table of the chapter with the mistakes.
func TestPageListsTheMistakes(t *testing.T) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range mistakes {
		row := regexp.MustCompile(fmt.Sprintf("(?m)^\\| %s \\| .* \\(`%s`\\) \\|$", m.name, m.id))
		if !row.Match(text) {
			t.Errorf("the page has no row for %q with the violation %s", m.name, m.id)
		}
	}
}
