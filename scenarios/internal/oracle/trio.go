package oracle

import (
	"fmt"
	"strings"
	"text/tabwriter"
)

// Trio is three members of a service, to which connections of the type M lead.
type Trio[M any] struct {
	// Leader and Follower return a new connection to the member that has this role at first.
	Leader, Follower func() M
	// Isolate cuts the leader off from both others. It goes on leading for some seconds.
	Isolate func()
	// AwaitStepDown returns once it does not lead any more.
	AwaitStepDown func()
}

// table returns the answers to each request: of a follower with a quorum, of the leader just after it was cut off, and
// of the same member once it has stepped down. prepare returns a function that makes one request over a connection; it
// is called while there is a quorum.
func (t Trio[M]) table(requests []string, prepare func(m M, request string) func() string) string {
	rows := make([][]string, len(requests))
	column := func(connect func() M) (fill func()) {
		var asks []func() string
		for _, request := range requests {
			asks = append(asks, prepare(connect(), request))
		}
		return func() {
			for i, ask := range asks {
				rows[i] = append(rows[i], ask())
			}
		}
	}
	column(t.Follower)()
	unaware, leaderless := column(t.Leader), column(t.Leader)
	t.Isolate()
	unaware()
	t.AwaitStepDown()
	leaderless()

	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "request\tfollower\tleader, just cut off\tno leader")
	for i, request := range requests {
		fmt.Fprintf(w, "%s\t%s\n", request, strings.Join(rows[i], "\t"))
	}
	w.Flush()
	return b.String()
}

// unserved stands in a table for a request that times out, or is refused for want of a leader.
const unserved = "-"
