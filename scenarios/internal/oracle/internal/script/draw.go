package script

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"schism/sim"
)

// Draw returns the recovery that a seed chooses for a scenario. It writes, goes through one or two episodes of damage
// and repair, writes again, crashes the leader, and reads all keys. Each write has a key of its own, so that no later
// one hides its loss.
//
// The recordings name their scripts, so a change to the draws requires new recordings.
func Draw(scenario string, seed uint64) Script {
	d := &drawing{rand: rand.New(rand.NewPCG(seed, 0)), now: 3 * time.Second}
	s := Script{Name: fmt.Sprintf("%c-drawn-%d", scenario[0], seed), Scenario: scenario, Servers: 3}
	if d.oneIn(3) {
		s.Servers = 5
	}
	d.members = s.ServerIDs()

	d.write("")
	if scenario == ZooKeeper {
		s.Settings = []string{"tick=1s"}
		d.zooKeeperEpisodes()
	} else {
		d.etcdEpisodes()
	}

	d.write("")
	d.line(5, "crash leader for 4s")
	d.wait(3)
	for key := range d.keys {
		d.line(0.5, "call get %c by c3", 'a'+key)
	}
	s.Faults = strings.Join(d.lines, "; ")
	return s
}

// drawing is a script that is being drawn.
type drawing struct {
	rand  *rand.Rand
	lines []string
	// now is the time of the next line, and keys the number of keys written so far.
	now  time.Duration
	keys int
	// members lists the servers of the cluster that is to continue.
	members servers
}

// servers is a sorted list that prints as the target of a fault.
type servers []sim.NodeID

func (s servers) String() string {
	if len(s) == 1 {
		return s[0].String()
	}
	return "{" + s.join(" ") + "}"
}

func (s servers) join(separator string) string {
	names := make([]string, len(s))
	for i, n := range s {
		names[i] = n.String()
	}
	return strings.Join(names, separator)
}

func (s servers) without(others servers) servers {
	return slices.DeleteFunc(slices.Clone(s), func(n sim.NodeID) bool { return slices.Contains(others, n) })
}

func (d *drawing) oneIn(n int) bool { return d.rand.IntN(n) == 0 }

// some draws between one and most of the given servers.
func (d *drawing) some(from servers, most int) servers {
	shuffled := slices.Clone(from)
	d.rand.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	chosen := shuffled[:1+d.rand.IntN(min(most, len(from)))]
	slices.Sort(chosen)
	return chosen
}

// line adds a line, and then lets some seconds pass.
func (d *drawing) line(seconds float64, format string, args ...any) {
	d.lines = append(d.lines, fmt.Sprintf("%vs ", d.now.Seconds())+fmt.Sprintf(format, args...))
	d.wait(seconds)
}

func (d *drawing) wait(seconds float64) { d.now += time.Duration(seconds * float64(time.Second)) }

// write puts a new key. route is "", or names the server and the client, as " at n1 by c2" does.
func (d *drawing) write(route string) {
	d.line(1, "call put %c 1%s", 'a'+d.keys, route)
	d.keys++
}

// split separates a group from the other members. The clients still reach all servers.
func (d *drawing) split(seconds float64, group servers) {
	d.line(seconds, "split %s | %s", group.join(" "), d.members.without(group).join(" "))
}

// lag lets a minority of the candidates miss a write, and returns it. It is down afterwards, and no link is cut.
func (d *drawing) lag(candidates servers) servers {
	behind := d.some(candidates, (len(d.members)-1)/2)
	if d.oneIn(3) && !slices.Contains(behind, slices.Max(d.members)) {
		d.split(1, behind)
		d.write(fmt.Sprintf(" at %v", slices.Max(d.members)))
		d.line(0.5, "crash %v", behind)
		d.line(0.5, "heal")
		return behind
	}

	d.line(3, "crash %v", behind)
	d.write("")
	return behind
}

// crashOthers crashes the members that are not down yet.
func (d *drawing) crashOthers(down servers) {
	if running := d.members.without(down); len(running) > 0 {
		d.line(0.5, "crash %v", running)
	}
}
