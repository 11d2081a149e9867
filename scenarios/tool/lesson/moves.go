package lesson

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

// blue returns a healthy cluster in which c1 writes color = blue after one second.
func blue(protocol string, servers int) Experiment {
	return Experiment{Protocol: protocol, Servers: servers, Seed: 1, Seconds: 8, Classroom: true,
		Switches: []string{}, Work: [][]string{{"at 1s create color blue"}, {}, {}}}
}

// on returns x with more switches on.
func (x Experiment) on(switches ...string) Experiment {
	x.Switches = append(slices.Clip(x.Switches), switches...)
	return x
}

// paper returns x with Raft as in the paper, without the two extensions that etcd enables.
func (x Experiment) paper() Experiment { return x.on("no-pre-vote", "no-check-quorum") }

// with returns x after more moves.
func (x Experiment) with(moves ...move) Experiment {
	x.Work = slices.Clone(x.Work)
	for _, m := range moves {
		m.apply(&x)
	}
	return x
}

// move is an action of the reader. text describes it by the controls of the page, and count is the number of their
// uses. All times are in milliseconds.
type move struct {
	text  string
	count int
	apply func(x *Experiment)
}

// instruction returns m with a text for the teacher's sheet.
func (m move) instruction(ms int, format string, args ...any) move {
	seconds := strings.TrimSuffix(strings.TrimRight(fmt.Sprintf("%d.%03d", ms/1000, ms%1000), "0"), ".")
	m.text, m.count = "At "+seconds+" s, "+fmt.Sprintf(format, args...)+".", max(1, m.count)
	return m
}

// fault injects faults.
func fault(ms int, faults ...string) move {
	return move{apply: func(x *Experiment) {
		for _, f := range faults {
			x.Schedule += fmt.Sprintf("%dms %s\n", ms, f)
		}
	}}
}

// heal ends all partitions.
func heal(ms int) move { return fault(ms, "heal").instruction(ms, "press “heal”") }

// crash crashes a server.
func crash(ms int, server string) move {
	return fault(ms, "crash "+server).instruction(ms, "click %s and choose “Crash”", server)
}

// setQuorum chooses the size of a quorum in the menu with the given label.
func setQuorum(ms int, label, setting string, size int) move {
	m := move{apply: func(x *Experiment) { *x = x.on(fmt.Sprintf("%s=%d", setting, size)) }}
	return m.instruction(ms, "set “%s” to %d", label, size)
}

// dropRequest drops the request for a vote that n1 is about to send to a server.
func dropRequest(ms int, to string) move {
	return fault(ms-1, "rule drop RequestVote from n1 to "+to+" count 1").
		instruction(ms, "click the request to %s and choose “Drop it”", to)
}

// split replaces all cuts by a partition. The servers with the given numbers are on the left, with c1 and c3.
func split(ms int, left ...int) move {
	return move{apply: func(x *Experiment) {
		var sides [2]string
		for n := 1; n <= x.Servers; n++ {
			sides[sim.Bit(!slices.Contains(left, n))] += sim.Server(n).String() + " "
		}
		a, b := "{"+sides[0]+"c1 c3}", "{"+sides[1]+"c2}"
		if strings.Contains(x.Schedule, "split") {
			fault(ms, "mend "+a+" -> "+a, "mend "+b+" -> "+b).apply(x)
		}
		fault(ms, "split "+a+" | "+b).apply(x)
	}}
}

// drag partitions a healthy network: it moves the servers with the given numbers to the left.
func drag(ms int, left ...int) move { return split(ms, left...).byDragging(ms, "left", left...) }

// byDragging describes m as dragging the servers with the given numbers.
func (m move) byDragging(ms int, direction string, numbers ...int) move {
	var servers []int
	for _, n := range numbers {
		servers = append(servers, n-1)
	}
	m.count = len(servers)
	return m.instruction(ms, "drag %s to the %s", film.Names(servers...), direction)
}

// buttons maps operations to the buttons on the card of a client.
var buttons = map[string]string{
	"put color green": "Write color = green", "delete color": "Delete color", "get color": "Read color",
	"get color synced": "Sync and read color", "lock": "Take the lock", "get color rev 2": "Read at revision 2",
	"compact 3": "Compact the history",
}

// ask lets the client with the given number call an operation.
func ask(ms, client int, op string) move {
	return move{apply: func(x *Experiment) {
		x.Work[client-1] = append(slices.Clip(x.Work[client-1]), fmt.Sprintf("at %dms %s", ms+1, op))
	}}.instruction(ms, "click c%d and choose “%s”", client, buttons[op])
}

// delayToN2 delays the messages to n2 from the leader, which sends all of them.
func delayToN2(ms int) move {
	return fault(ms, "links n5 -> n2 latency 400ms").
		instruction(ms, "click n2 and let the messages to it “take 400 ms”")
}
