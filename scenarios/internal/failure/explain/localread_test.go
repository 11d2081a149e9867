package explain

import (
	"fmt"
	"strings"
	"testing"

	"schism/sim"
)

func TestTheLocalReadThatLacksTheLastUpdateIsWrong(t *testing.T) {
	for _, tt := range []struct{ name, updates, first, second, want string }{
		{"the second lacks it", "put x 1.1", "1.1", "", `n2 misses "1.1"`},
		{"the first lacks it", "put x 1.1", "", "1.1", `n1 misses "1.1"`},
		{"an older value", "put x 1.1, put x 1.2", "1.1", "1.2", `n1 misses "1.2"`},
		{"a dump of all keys", "put x 1.1, put y 1.2", "x=1.1 y=1.2", "y=1.2", `n2 misses "1.1"`},
		{"a delete", "put x 1.1, delete x", "", "1.1", "n2 misses the delete"},
		{"hashes", "put x 1.1", "af", "be", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newScript()
			var reads []clue
			for i, state := range []string{tt.first, tt.second} {
				answer := s.step(1, i+1, event{Event: &fact{Kind: sim.Receive}}).head
				reads = append(reads, clue{&event{Event: &fact{Node: sim.Client(1), SentBy: answer}}, state})
			}
			q := s.inquire("convergence")
			for i, input := range strings.Split(tt.updates, ", ") {
				op := sim.Op{Input: input, Outcome: sim.OK, CallSeq: uint64(2 * i), ReturnSeq: uint64(2*i + 1)}
				q.report.History = append(q.report.History, op)
			}

			got := ""
			if c := q.localConflict(reads[0], reads[1]); c != nil && c.newer == nil {
				got = fmt.Sprint(c.answer.Node, " misses the delete")
			} else if c != nil {
				got = fmt.Sprint(c.answer.Node, " misses ", c.newer)
			}
			if got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
