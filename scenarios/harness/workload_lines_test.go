package harness

import (
	"errors"
	"strconv"
	"testing"

	"schism/sim"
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

func TestLineWithoutAPauseKeepsItsSpelling(t *testing.T) {
	for _, line := range []string{"get x", "# get x"} {
		rigWant(t, line, withGoPause(line), line)
	}
}

func TestErrorOfAWorkloadHasALineOnlyWhileItsSourceIsCurrent(t *testing.T) {
	w := Workload{{"get x", "bad"}}
	inLine := &workloadError{client: sim.Client(1), index: 1, err: errors.New("bad")}
	for _, tt := range []struct {
		name, source string
		err          error
		want         bool
	}{
		{"the source", "c1 get x\n\nc1 bad", inLine, true},
		{"an older source", "c1 get y\n\nc1 bad", inLine, false},
		{"another error", "c1 get x\n\nc1 bad", errors.New("bad"), false},
	} {
		rigMentions(t, tt.name, w.locate(tt.err, tt.source).Error(), "line 3", tt.want)
	}
}
