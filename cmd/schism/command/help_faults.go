package command

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"schism/nemesis"
)

const faultsHelp = `The flag --faults takes lines such as '2s split 2|3; 4s heal'. A fault that can
be undone may have a duration, as in '2s crash leader for 3s'.
Lines of one instant happen in the written order.

A line begins with its time:
  1.5s                         from the start of the run
  +1.5s                        from the previous line
  30ms after leader-elected#3  from the third election
  0s when synced on leader     from the moment a server enters a state
  2s..2.02s                    at each instant of a range, in many runs
  2s split any                 one run for each split; it can have a range too
After a mark or a state, 'since 5s' ignores those of the run's first 5s, and
'before 20s' cancels the fault if it has not happened in the first 20s.

A target is a node such as n3 or c1, a role, or a group such as {leader c1}.
The roles are leader, follower, followers, leaders, minority, majority, all and
clients. A count such as 2 followers or 2 servers is a target too, and * stands
for all servers, clients and dependencies.
In a split or a link, rest means the other servers and dependencies. In a fault
that undoes another, a role means the server that was hit. Links are n1 -> n2
or n1 <-> n2.`

// newFaultsTopic returns the topic of "help faults", which lists the examples of package nemesis.
func newFaultsTopic() *cobra.Command {
	const (
		indent = "      "
		width  = 80
	)

	var text strings.Builder
	text.WriteString(faultsHelp)
	family := ""
	for _, e := range nemesis.Examples() {
		if e.Family != family {
			family = e.Family
			fmt.Fprintf(&text, "\n\n%s:", family)
		}
		effect := strings.Fields(strings.ReplaceAll(e.Effect, "`", ""))
		fmt.Fprintf(&text, "\n  %s\n%s", e.Text, fill(indent, effect, len(indent), width))
	}
	return &cobra.Command{Use: "faults", Short: "The notation of --faults", Long: text.String()}
}
