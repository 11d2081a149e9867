package harness

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
	"schism/sim/printable"
)

// sideTale counts the servers on each side of a partition, for the timeline of a user's own experiment.
type sideTale struct {
	isOn bool
	// needsMajority is set if the checks of the run forbid a commit without a majority.
	needsMajority bool
	// isBlocked is set while a dead link is not cut. Its fault, such as a clog, may end without an event.
	isBlocked bool
	// lines holds the latest description, which has the time at. shown is the number of its moments in the timeline,
	// and first the index of the first.
	lines        []string
	at           sim.Time
	first, shown int
	// withoutQuorum holds the servers that are down or reach no quorum, and withoutQuorumBefore those before the time
	// at.
	withoutQuorum, withoutQuorumBefore lackingServers
}

// lackingServers holds the servers that lack a quorum for a commit, and those that lack one for an election. The two
// differ only if the quorums are declared.
type lackingServers struct{ toCommit, toElect checker.ServerSet }

// watchSides adds a line for each side to the timeline if a server has gained or lost a quorum, by a fault, a crash
// or a restart.
func (c *narrator) watchSides(v sim.View, s *sim.StepInfo) {
	t := &c.sideTale
	mayChange := s.Event.Kind == sim.Faulted || s.Event.Kind == sim.Crashed || s.Event.Kind == sim.Start
	if mayChange {
		c.unbacked.steadySince = s.Seq
	}
	if !t.isOn || !mayChange && !t.isBlocked {
		return
	}
	hasBlockedLink := func(n sim.NodeID) bool { return sides.Reach(v, n) != uncutFrom(v, n) }
	t.isBlocked = slices.ContainsFunc(v.Servers(), hasBlockedLink)
	lines := c.describeSides(v)
	withoutQuorum := c.serversWithoutQuorum(v)
	// The event of a crash comes before that of its fault, but the sides belong below the fault.
	mustMove := s.At == t.at && s.Event.Kind == sim.Faulted
	if slices.Equal(lines, t.lines) && withoutQuorum == t.withoutQuorum && !mustMove {
		return
	}

	if s.At == t.at { // servers that start together do so in several events, and only the result is of interest
		for i := range t.shown {
			c.moments[t.first+i].Text = ""
		}
	} else {
		t.withoutQuorumBefore = t.withoutQuorum
	}
	t.lines = lines
	t.withoutQuorum = withoutQuorum
	t.at = s.At
	t.shown = 0
	if withoutQuorum == t.withoutQuorumBefore {
		return
	}

	t.first = len(c.moments)
	t.shown = len(lines)
	if lines == nil && !mayChange {
		c.noteOp(s, 0, MomentMark, "all servers reach each other again")
	}
	for _, line := range lines {
		c.noteOp(s, 0, MomentMark, line)
	}
}

// serversWithoutQuorum returns the servers that are down, or reach no quorum of servers that are not paused.
func (c *narrator) serversWithoutQuorum(v sim.View) (servers lackingServers) {
	for i, n := range v.Servers() {
		commits, elects := c.powersOf(c.peersOf(v, n) &^ sides.Where(v, v.Paused))
		if !v.Up(n) || !commits {
			servers.toCommit |= 1 << i
		}
		if !v.Up(n) || !elects {
			servers.toElect |= 1 << i
		}
	}
	return servers
}

// powersOf reports whether a set of servers is enough to commit, and to elect a leader.
func (c *narrator) powersOf(set checker.ServerSet) (commits, elects bool) {
	commits = c.isQuorum(set)
	if c.membership == nil {
		return commits, commits
	}
	return commits, checker.CanElect(c.membershipOf(set), set)
}

// describeSides returns a sentence for each group of running servers that reach the same servers of their own
// cluster. It returns none if every server reaches all.
func (c *narrator) describeSides(v sim.View) (lines []string) {
	var reached, groups []checker.ServerSet
	for i, n := range v.Servers() {
		if !v.Up(n) {
			continue
		}
		set := c.peersOf(v, n)
		if !slices.Contains(reached, set) {
			reached = append(reached, set)
			groups = append(groups, 0)
		}
		groups[slices.Index(reached, set)] |= 1 << i
	}
	if len(groups) == 1 && groups[0].Len() == c.servers {
		return nil
	}

	majority := c.servers/2 + 1
	for i, group := range groups {
		count := reached[i].Len()
		subject := listServers(group) + " " + printable.Plural(group.Len(), "reaches", "reach")
		paused := c.describePaused(v, reached[i])
		if c.membership != nil {
			lines = append(lines, subject+" "+c.describeMembers(reached[i])+paused+c.describeStrangers(v, group))
			continue
		}

		line := fmt.Sprintf("%s %d of %d servers, and a majority is %d", subject, count, c.servers, majority)
		switch {
		case paused != "":
			line += paused
		case !c.sideTale.needsMajority || !isClosed(v, group):
		case count >= majority:
			line += ": this side may commit new writes"
		default:
			line += ": this side must not commit new writes"
		}
		lines = append(lines, line)
	}
	return lines
}

// describePaused returns a clause such as ", but n2 is paused" if a set is a quorum only with its paused servers.
func (c *narrator) describePaused(v sim.View, set checker.ServerSet) string {
	asleep := set & sides.Where(v, v.Paused)
	commits, elects := c.powersOf(set)
	stillCommits, stillElects := c.powersOf(set &^ asleep)
	if (!commits || stillCommits) && (!elects || stillElects) {
		return ""
	}

	return fmt.Sprintf(", but %s %s paused", listServers(asleep), printable.Plural(asleep.Len(), "is", "are"))
}

// describeStrangers returns a clause such as "; n3 has another member list" if a group reaches servers that do not
// count for it.
func (c *narrator) describeStrangers(v sim.View, group checker.ServerSet) string {
	var strangers checker.ServerSet
	for _, n := range sides.Nodes(group) {
		strangers |= sides.Reach(v, n) & c.forced.Strangers(n)
	}
	if strangers == 0 {
		return ""
	}
	return fmt.Sprintf("; %s %s another member list", listServers(strangers),
		printable.Plural(strangers.Len(), "has", "have"))
}

// describeMembers describes a set of servers by their membership. It does not conclude that they must not
// commit, since a change that is under way may make them a quorum.
func (c *narrator) describeMembers(set checker.ServerSet) string {
	share := c.shareOf(set)
	if m, isDeclared := c.membership().(checker.Electing); isDeclared {
		return share + ", which is " + sides.DescribeQuorums(m, set)
	}
	if c.isQuorum(set) {
		return share + ", which is a quorum of the present membership"
	}
	return share + ", which is no quorum of the present membership"
}

// isClosed reports whether no message passes between a group and the other running servers. The servers at one end of a
// bridge are no side of their own, for example, since a leader in its middle can commit their writes.
func isClosed(v sim.View, group checker.ServerSet) bool {
	for i, inside := range v.Servers() {
		for j, outside := range v.Servers() {
			crosses := group>>i&1 != 0 && group>>j&1 == 0 && v.Up(outside)
			if crosses && (!v.IsCut(inside, outside) || !v.IsCut(outside, inside)) {
				return false
			}
		}
	}
	return true
}
