//go:build expensive

package result

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// TestMarkdownFitsIntoItsRoom: GitHub shows nothing of a summary that is too large.
func TestMarkdownFitsIntoItsRoom(t *testing.T) {
	const step = 1 << 20
	for _, test := range []struct{ failures, text, room int }{
		{0, 100, step}, {3000, 1000, step}, {30_000, 10, step}, {3000, 1000, 48_576}, {1, 2 << 20, step}, {0, 10, 100},
	} {
		page := manyFailures(test.failures, strings.Repeat("x", test.text)+"\n").Markdown(test.room)
		if len(page) > test.room {
			t.Errorf("%+v: %d bytes", test, len(page))
		}
		if test.room < 200 {
			continue
		}
		for _, kind := range []struct {
			each, others string
			want         int
		}{
			{`\n\| [a-z]`, "| and ", test.failures + 8}, // one for each status, and the head of the table
			{`\n### \d`, "\nand ", test.failures + 5},   // open, failed, stale, unknown and weakened
		} {
			shown, left := len(regexp.MustCompile(kind.each).FindAllString(page, -1)), 0
			if _, rest, found := strings.Cut(page, kind.others); found {
				fmt.Sscan(rest, &left)
			}
			if shown+left != kind.want {
				t.Errorf("%+v: %d are shown and %d are left out of %d", test, shown, left, kind.want)
			}
		}
		first, second := strings.Index(page, "`of/failed"), strings.Index(page, "`of/unknown")
		if first < 0 || first > second {
			t.Errorf("%+v: the failure is not the first", test)
		}
	}
}
