package film

import (
	"slices"
	"strings"

	"schism/checker"
	"schism/raft/kvserver"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// Network describes which nodes reach each other.
type Network struct {
	// Sides are the connected groups of servers, from left to right.
	Sides []Side `json:"sides"`
	// Reach counts for each server the running servers that it reaches in both directions, itself included.
	Reach []int `json:"reach"`
	// Leaders lists the leaders that can commit. Only a broken quorum rule allows more than one.
	Leaders []int `json:"leaders"`
	// Homes holds the side of each client, None if it reaches no server. A client that reaches several sides is on
	// that of the server that it has asked last.
	Homes []int `json:"homes"`
	// Links lists the impaired links between servers.
	Links []Link `json:"links"`

	// roaming maps each client that reaches several sides to the server that it has asked last, or to None if it
	// reaches no server on the side of that one.
	roaming map[int]int
}

// Side is a connected group of servers.
type Side struct {
	Members []int `json:"members"`
	// Leader is the running member that claims the highest reign; one that can commit comes first. It is None if the
	// status is NoLeader.
	Leader int `json:"leader"`
	// Reach is that of the leader if the leader decides the status, or else the greatest one. Live is set if that is a
	// quorum.
	Reach  int    `json:"reach"`
	Live   bool   `json:"live"`
	Status string `json:"status"`
	// Tally counts the voters within that reach. A quorum is any Need of them, or else Rule describes it.
	sides.Tally
	Need int    `json:"need"`
	Rule string `json:"rule,omitempty"`
	// Elect is the number of votes for an election if the quorums are declared, and otherwise 0. Need is for a commit.
	Elect int `json:"elect,omitempty"`
	// Rivals names the other leaders of the side that can commit by lists of their own, which Tally does not count.
	Rivals string `json:"rivals,omitempty"`
}

// The values of Side.Status. A side is NotReady if its leader reaches a quorum that does not accept it. It is Frozen
// only if it cannot recover while the faults last.
const (
	Frozen    = "frozen"
	NoLeader  = "no leader yet"
	NotReady  = "not ready yet"
	CanCommit = "can commit"
)

// Link is a directed link. Trouble is "cut", or a property such as "latency".
type Link struct {
	From    int    `json:"from"`
	To      int    `json:"to"`
	Trouble string `json:"trouble"`
}

// Cut is the trouble of a link that delivers nothing, whichever fault is the cause, and Latency that of a slow link.
const (
	Cut     = "cut"
	Latency = "latency"
)

// trouble returns the Link.Trouble of a directed link, or "" if it has none.
func (r *recorder) trouble(from, to sim.NodeID) string {
	switch is, usual := r.view.LinkProperties(from, to); {
	case from == to:
		return ""
	case r.view.LosesAll(from, to):
		return Cut
	case is == usual:
		return ""
	case is.Max > usual.Max:
		return Latency
	case is.Loss > usual.Loss:
		return "loss"
	case is.Duplicate > usual.Duplicate:
		return "duplicate"
	case is.Reorder > usual.Reorder:
		return "reorder"
	}
	return "other"
}

// countBlocked returns the number of links of servers that deliver nothing, although they are not cut. A clog or a
// rule ends without an event of its own, and only this number shows it.
func (r *recorder) countBlocked() (count int) {
	isBlocked := func(from, to sim.NodeID) bool { return r.view.LosesAll(from, to) && !r.view.IsCut(from, to) }
	for _, a := range slices.Concat(r.view.Servers(), r.view.Clients()) {
		for _, b := range r.view.Servers() {
			if a != b {
				count += int(sim.Bit(isBlocked(a, b)) + sim.Bit(isBlocked(b, a)))
			}
		}
	}
	return count
}

// standings returns the standing of each server. A paused server counts as one that is down.
func (r *recorder) standings() []sides.Server {
	running := setOf(r.where(func(i int) bool {
		s := r.Servers[i].At(r.now)
		return s.Up() && !s.Paused
	}))

	all := make([]sides.Server, len(r.Servers))
	for i := range all {
		s := r.Servers[i].At(r.now)
		all[i] = sides.Server{Index: i, List: r.lists[i], Last: checker.Position(len(s.Log))}
		if running>>i&1 != 0 {
			all[i].Reach = sides.Reach(r.view, sim.Server(i+1)) & running
		}
		if s.Role == Leader {
			all[i].Leads = s.Reign
		}
	}
	return all
}

// recordNetwork records the current state of the network.
func (r *recorder) recordNetwork() {
	standings := r.standings()
	n := Network{Links: []Link{}, Leaders: []int{}, Homes: []int{}, roaming: map[int]int{}}
	servers := r.view.Servers()
	for i, from := range servers {
		n.Reach = append(n.Reach, standings[i].Reach.Len())
		if r.canCommit(standings[i]) {
			n.Leaders = append(n.Leaders, i)
		}
		for j, to := range servers {
			if trouble := r.trouble(from, to); trouble != "" {
				n.Links = append(n.Links, Link{i, j, trouble})
			}
		}
	}

	var ordered []sim.NodeID
	for _, id := range append(slices.Concat(r.groups...), servers...) { // the latest split orders the sides
		if slices.Contains(servers, id) && !slices.Contains(ordered, id) {
			ordered = append(ordered, id)
		}
	}
	isLinked := func(a, b sim.NodeID) bool { return !n.IsCut(index(a), index(b)) || !n.IsCut(index(b), index(a)) }
	for _, group := range sides.Groups(ordered, isLinked) {
		n.Sides = append(n.Sides, r.side(&n, group, standings))
	}
	for c := range r.Clients {
		r.placeClient(&n, c)
	}
	r.Network.set(r.now, n)
}

// placeClient adds the home of client c to n.
func (r *recorder) placeClient(n *Network, c int) {
	near := r.where(func(i int) bool { return sides.Connected(r.view, sim.Client(c+1), sim.Server(i+1)) })
	home, asked := None, None
	if slices.ContainsFunc(near, func(i int) bool { return n.SideOf(i) == n.SideOf(r.asked[c]) }) {
		asked = r.asked[c]
		home = n.SideOf(asked)
	} else if near != nil {
		home = n.SideOf(near[0])
	}

	n.Homes = append(n.Homes, home)
	if slices.ContainsFunc(near, func(i int) bool { return n.SideOf(i) != home }) {
		n.roaming[c] = asked
	}
}

// moveClient records that client c deals with a server, which may be on another side than the one before.
func (r *recorder) moveClient(c, server int) {
	if server != None && r.asked[c] != server {
		r.asked[c] = server
		r.recordNetwork()
	}
}

// SideOf returns the index of the side of a server.
func (n Network) SideOf(server int) int {
	return slices.IndexFunc(n.Sides, func(s Side) bool { return slices.Contains(s.Members, server) })
}

// IsFrozenAt reports whether a client stands on a frozen side.
func (n Network) IsFrozenAt(client int) bool {
	return n.Homes[client] != None && !n.Sides[n.Homes[client]].Live
}

// IsCut reports whether a directed link is cut.
func (n Network) IsCut(from, to int) bool { return slices.Contains(n.Links, Link{from, to, Cut}) }

// side describes a group of servers among which links lead in some direction, directly or through others.
func (r *recorder) side(n *Network, group []sim.NodeID, standings []sides.Server) Side {
	s := Side{Members: r.where(func(i int) bool { return slices.Contains(group, sim.Server(i+1)) })}
	var own []sides.Server
	for _, i := range s.Members {
		own = append(own, standings[i])
	}
	speaker := sides.Speaker(own)
	able := r.newestLeader(r.where(func(i int) bool {
		return slices.Contains(s.Members, i) && slices.Contains(n.Leaders, i)
	}))
	switch s.Leader = r.newestLeader(s.Members); {
	case able != None:
		s.Leader = able
		s.Status = CanCommit
		s.Rivals = r.rivalsOn(s, n.Leaders)
	case !speaker.HasQuorum():
		s.Status = Frozen
	case s.Leader != None && standings[s.Leader].HasQuorum():
		s.Status = NotReady
	case !checker.CanElect(speaker.List, speaker.Reach), s.Leader != None && r.preventsElection(n, s.Leader, own):
		s.Status = Frozen
	default:
		s.Leader = None
		s.Status = NoLeader
	}
	if s.Leader != None && speaker.HasQuorum() { // the leader has decided the status
		speaker = standings[s.Leader]
	}

	list := r.lists[speaker.Index]
	if speaker.Reach == 0 || list.Members() == 0 { // the side has only stale lists, or none
		list = r.lists[sides.Speaker(standings).Index]
	}
	s.Live = s.Status != Frozen
	s.Reach = speaker.Reach.Len()
	s.Tally = sides.Count(list, speaker.Reach, len(r.Servers))
	s.Need = r.need(list, checker.Membership.Quorum)
	if list.isSized() {
		s.Elect = r.need(list, checker.CanElect)
	}
	s.Rule = list.rule(speaker.Reach)
	if list.Members() == 0 && r.watched == nil { // no server has started, but the page knows its own list
		s.Tally = sides.Count(nil, 0, len(r.Servers))
		s.Need = r.cluster.Quorum
		if q := r.cluster.Quorums; q != nil {
			s.Elect, s.Need = q.Election.Need, q.Commit.Need
		}
	}
	r.seatStopped(s.Members, list)
	return s
}

// rivalsOn returns the Side.Rivals of a side that has a leader. After a forced list, a heal does not join the clusters.
func (r *recorder) rivalsOn(s Side, leaders []int) string {
	rivals := r.where(func(i int) bool {
		hasOtherList := r.lists[i].Members() != r.lists[s.Leader].Members()
		return hasOtherList && slices.Contains(s.Members, i) && slices.Contains(leaders, i)
	})
	if rivals == nil {
		return ""
	}
	return "by the list of " + Names(s.Leader) + "; " + subject(rivals, "leads another cluster", "lead other clusters")
}

// seatStopped gives the stopped servers of a side their seats by its list, since their own lists are stale.
func (r *recorder) seatStopped(members []int, list memberList) {
	for _, i := range members {
		if s := r.Servers[i].At(r.now); !s.Up() && list.Members() != 0 && s.Seat != seatIn(list, i) {
			s.Seat = seatIn(list, i)
			r.Servers[i].set(r.now, s)
		}
	}
}

// newestLeader returns the running leader with the highest reign among some servers, or None.
func (r *recorder) newestLeader(servers []int) int {
	leader, reign := None, sim.Reign(0)
	for _, i := range servers {
		if s := r.Servers[i].At(r.now); s.Role == Leader && !s.Paused && s.Reign > reign {
			leader, reign = i, s.Reign
		}
	}
	return leader
}

// canCommit reports whether a server is a leader that reaches a quorum of servers that accept it.
func (r *recorder) canCommit(leader sides.Server) bool {
	allegianceOf := func(n sim.NodeID) sides.Allegiance {
		s := r.Servers[index(n)].At(r.now)
		a := sides.Allegiance{Reign: s.Reign, MustJoin: r.cluster.ZAB}
		if s.Follows != None {
			a.Follows = sim.Server(s.Follows + 1)
		}
		return a
	}
	// A server that halts in this step is still up in the view, but it is already missing from the leader's reach.
	isQuorum := func(backers checker.ServerSet) bool { return leader.List.Quorum(backers & leader.Reach) }
	id := sim.Server(leader.Index + 1)
	return leader.Leads != 0 && r.view.Up(id) && sides.HasQuorum(r.view, id, allegianceOf, isQuorum)
}

// preventsElection reports whether the leader of a side, which reaches no quorum, keeps the others from replacing it.
// That takes a leader that never steps down, and whose heartbeats arrive at every server that could win an election.
func (r *recorder) preventsElection(n *Network, leader int, side []sides.Server) bool {
	m, ok := undecorated(r.view.Machine(sim.Server(leader + 1))).(*kvserver.Server)
	return ok && !m.Raft().CheckQuorum && !slices.ContainsFunc(side, func(s sides.Server) bool {
		isNewer := r.Servers[s.Index].At(r.now).Reign > r.Servers[leader].At(r.now).Reign
		isListed := r.lists[leader].Members()>>s.Index&1 != 0
		return s.HasQuorum() && (n.IsCut(leader, s.Index) || isNewer || !isListed)
	})
}

// narrateNetwork describes each change of the cuts.
func (r *recorder) narrateNetwork() {
	last := ""
	for _, n := range r.Network {
		text := r.cuts(n.Is)
		switch r.now = n.At; text {
		case last:
		case "":
			r.say(KindFault, None, "The network heals: no link between servers is cut.").Mark = "heal"
		default:
			r.say(KindFault, None, "%s", text).Mark = "cut"
		}
		last = text
	}
}

// cuts describes the cuts of a network, "" if it has none.
func (r *recorder) cuts(n Network) string {
	var sentences, groups []string
	for _, s := range n.Sides {
		groups = append(groups, Names(s.Members...))
	}
	if len(groups) > 1 {
		sentences = append(sentences, "The network is partitioned: "+strings.Join(groups, " | ")+".")
	}
	unheard := func(i int) []int {
		return r.where(func(j int) bool { return n.IsCut(j, i) && n.SideOf(i) == n.SideOf(j) })
	}
	for i := range r.Servers {
		if senders := unheard(i); senders != nil {
			if alike := r.where(func(j int) bool { return slices.Equal(unheard(j), senders) }); alike[0] == i {
				sentences = append(sentences, subject(alike, "does", "do")+" not hear "+Names(senders...)+".")
			}
		}
	}
	for c, home := range n.Homes {
		if home == None {
			sentences = append(sentences, sim.Client(c+1).String()+" is cut off from all servers.")
		}
	}
	return strings.Join(sentences, " ")
}
