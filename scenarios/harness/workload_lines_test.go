package harness

import (
	"strconv"
	"testing"
)

// FuzzCommentsEndOperations: a comment is removed whatever it contains, and a quoted value is kept.
func FuzzCommentsEndOperations(f *testing.F) {
	f.Add("a # b", ` it is 5" long # really`)
	f.Add(`\" #\`, "")
	f.Fuzz(func(t *testing.T, value, comment string) {
		op := "put x#1 " + strconv.Quote(value)
		for _, line := range []string{"300 MS " + op, "0.3sec\t" + op + "  #" + comment} {
			if got := withGoPause(withoutComment(line)); got != "300ms "+op {
				t.Errorf("%q becomes %q", line, got)
			}
		}
	})
}

func TestOperationsThatParseAreNotRewritten(t *testing.T) {
	const line = "1 s join #general"
	if got, _ := parseOperation(line, func(s string) (string, error) { return s, nil }); got != line {
		t.Errorf("%q becomes %q", line, got)
	}
}
