package film

import (
	"cmp"
	"slices"

	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
)

// narrateChoices describes the lines with which the reader has chosen the server of a client, and sets Film.Choices.
func (r *recorder) narrateChoices() {
	for c, lines := range r.cluster.Work {
		choices := slices.DeleteFunc(slices.Clone(lines), func(l cluster.Line) bool {
			return l.Server == 0 || l.At > r.End
		})
		slices.SortStableFunc(choices, func(a, b cluster.Line) int { return cmp.Compare(a.At, b.At) })

		for i, l := range choices {
			r.now = l.At
			r.narrateChoice(c, index(l.Server))

			until := Never
			if i+1 < len(choices) {
				until = choices[i+1].At
			}
			r.narrateDeparture(c, index(l.Server), until)
		}
	}
}

// narrateChoice describes the choice of a server for client c.
func (r *recorder) narrateChoice(c, server int) {
	n := r.Network.At(r.now)
	if _, isRoaming := n.roaming[c]; isRoaming || n.Homes[c] == n.SideOf(server) {
		r.say(KindNote, c, "%s now asks %s first.", sim.Client(c+1), Names(server))
	} else {
		r.say(KindNote, c, "%s tries %s first, but cannot reach it.", sim.Client(c+1), Names(server))
		if r.cluster.ZAB {
			server = None // the client goes on to the other servers, and does not return by itself
		}
	}
	r.Choices[c].set(r.now, server)
}

// narrateDeparture describes the first connection of client c to another server than the one that is chosen now, if it
// comes before a time. A session of ZooKeeper does not return by itself, while a client of etcd begins each request
// with the chosen server.
func (r *recorder) narrateDeparture(c, chosen int, until sim.Time) {
	format := "%s could not connect to %s, and is now connected to %s."
	for at, connections := r.now, r.Connections[c]; at < until; {
		switch server := connections.At(at); server {
		case None:
		case chosen:
			format = "%s has left %s, and is now connected to %s."
		default:
			r.now = at
			r.say(KindNote, c, format, sim.Client(c+1), Names(chosen), Names(server))
			r.Choices[c].set(at, None)
			return
		}

		later := connections.after(at)
		if len(later) == 0 {
			return
		}
		at = later[0].At
	}
}
