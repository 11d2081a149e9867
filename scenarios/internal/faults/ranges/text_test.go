package ranges

import (
	"strings"
	"testing"
	"time"
)

func TestHeadingNamesATimeOnlyIfACellHasOne(t *testing.T) {
	for want, noLeader := range map[string]*time.Duration{"the result, ": nil, "the time ": new(time.Second)} {
		cell := Cell{Result: Result{Outcome: Valid, NoLeader: noLeader}}
		table := Table{Rows: []Row{{Cells: []Cell{cell}}}}
		if got := table.Heading(); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
