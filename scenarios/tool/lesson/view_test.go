package lesson

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

// view is the stage at a time at which the page shows a sentence. It reads the film as the page does, and shares no
// code with the goals and hints.
type view struct {
	*film.Film
	at sim.Time
	// words holds the submatches of the sentence.
	words []string
}

func (v view) when(at sim.Time) view { return view{v.Film, at, v.words} }
func (v view) net() film.Network     { return v.Network.At(v.at) }
func (v view) is(i int) film.Server  { return v.Servers[i].At(v.at) }
func (v view) runs(i int) bool       { return v.is(i).Up() && !v.is(i).Paused }
func (v view) stopped(i int) bool    { return !v.runs(i) }
func (v view) leads(i int) bool      { return v.runs(i) && v.is(i).Role == film.Leader }
func (v view) side(i int) film.Side  { return v.net().Sides[v.net().SideOf(i)] }
func (v view) small(i int) bool      { return 2*len(v.side(i).Members) <= len(v.Servers) }
func (v view) live(i int) bool       { return v.side(i).Live }
func (v view) commits(i int) bool    { return slices.Contains(v.net().Leaders, i) }
func (v view) parts() int            { return len(v.net().Sides) }
func (v view) large(i int) bool      { return len(v.side(i).Members) >= v.side(i).Need }

// with reports whether a client stands on the side of a server.
func (v view) with(client, i int) bool { return v.net().Homes[client] == v.net().SideOf(i) }

// canAsk reports whether a client stands on a side that is not frozen.
func (v view) canAsk(client int) bool {
	return v.some(func(i int) bool { return v.with(client, i) && v.live(i) })
}

func (v view) hasClient(i int) bool { return slices.Contains(v.net().Homes, v.net().SideOf(i)) }

// hasLed reports whether a server has been a leader up to now.
func (v view) hasLed(i int) bool {
	return slices.ContainsFunc(v.Servers[i], func(c film.Change[film.Server]) bool {
		return c.At <= v.at && c.Is.Role == film.Leader
	})
}

func (v view) count(matches func(i int) bool) (n int) {
	for i := range v.Servers {
		n += int(sim.Bit(matches(i)))
	}
	return n
}

func (v view) some(matches func(i int) bool) bool { return v.count(matches) > 0 }

// number returns submatch k, and node the index of the server or client with that number.
func (v view) number(k int) int { n, _ := strconv.Atoi(v.words[k]); return n }
func (v view) node(k int) int   { return v.number(k) - 1 }

// isNamed reports whether submatch k lists a server.
func (v view) isNamed(k, i int) bool { return strings.Contains(v.words[k], fmt.Sprint("n", i+1)) }

// names reports whether submatch k lists exactly the servers that match.
func (v view) names(k int, matches func(i int) bool) bool {
	return !v.some(func(i int) bool { return matches(i) != v.isNamed(k, i) })
}

// logged reports whether the log of a server has an entry that matches.
func (v view) logged(i int, matches func(*film.Entry) bool) bool {
	return slices.ContainsFunc(v.is(i).Log, func(id int) bool { return matches(v.Entries[id]) })
}

func isGreen(e *film.Entry) bool     { return e.Text == "color = green" }
func (v view) lacksGreen(i int) bool { return !v.logged(i, isGreen) }

// committed returns the time of the first commit of an entry with a text.
func (v view) committed(text string) sim.Time {
	first := film.Never
	for _, e := range v.Entries {
		if e.Text == text {
			first = min(first, e.Committed)
		}
	}
	return first
}

// told returns the time of the first sentence of the film that has a text, or film.Never.
func (v view) told(text string) sim.Time {
	if i := slices.IndexFunc(v.Beats, func(b film.Beat) bool { return strings.Contains(b.Text, text) }); i >= 0 {
		return v.Beats[i].At
	}
	return film.Never
}

// expiry returns the end of the session with which c1 has last got the lock, or film.Never.
func (v view) expiry() sim.Time {
	end := film.Never
	for _, b := range v.Beats {
		switch {
		case strings.HasPrefix(b.Text, "c1 gets the lock") && b.At <= v.at:
			end = film.Never
		case strings.HasPrefix(b.Text, "The session of c1 has expired"):
			end = min(end, b.At)
		}
	}
	return end
}

func (v view) someOp(matches func(*film.Op) bool) bool { return slices.ContainsFunc(v.Ops, matches) }

// always reports whether a statement holds at each instant of a period.
func (v view) always(from, to sim.Time, holds func(view) bool) bool {
	times := []sim.Time{from, to}
	for _, n := range v.Network {
		times = append(times, n.At)
	}
	for _, s := range slices.Concat(v.Servers...) {
		times = append(times, s.At)
	}
	for _, c := range slices.Concat(v.Connections...) {
		times = append(times, c.At)
	}
	return !slices.ContainsFunc(times, func(at sim.Time) bool { return from <= at && at <= to && !holds(v.when(at)) })
}

// waited reports whether an operation has had no result up to now, and a statement held in its first half second.
func (v view) waited(op *film.Op, holds func(view) bool) bool {
	end := op.Call.Add(500 * time.Millisecond)
	return end <= v.at && (!op.Succeeded() || op.Return > v.at) && v.always(op.Call, end, holds)
}

// succeeded reports whether the operation in the submatches k and k+1 has succeeded, and a statement held meanwhile.
func (v view) succeeded(k int, holds func(view) bool) bool {
	return v.someOp(func(op *film.Op) bool {
		return op.Client == v.node(k) && op.Text == v.words[k+1] && op.Succeeded() && op.Return <= v.at &&
			v.always(op.Call, op.Return, holds)
	})
}

// isStranded reports whether a server that has led is on a small side.
func (v view) isStranded(i int) bool { return v.hasLed(i) && v.small(i) }
func (v view) hasStranded() bool     { return v.some(v.isStranded) }
func (v view) allFrozen() bool       { return !v.some(v.live) }

// hasSmallLeader reports whether a small side has a leader and a client.
func (v view) hasSmallLeader() bool {
	return v.some(func(i int) bool { return v.leads(i) && v.small(i) && v.hasClient(i) })
}

// hasLargeQuorum reports whether a large side has a quorum and a client.
func (v view) hasLargeQuorum() bool {
	return v.some(func(i int) bool { return !v.small(i) && v.live(i) && v.hasClient(i) })
}

// isReplaced reports whether a server believes that it leads, although a later leader has committed a write.
func (v view) isReplaced(i int) bool {
	return v.leads(i) && slices.ContainsFunc(v.Entries, func(e *film.Entry) bool {
		return e.Op != nil && e.Committed <= v.at && e.Reign > v.is(i).Reign
	})
}

// hasUndecided reports whether the log of a server has a write that is never committed.
func (v view) hasUndecided(i int) bool {
	return v.logged(i, func(e *film.Entry) bool { return e.Op != nil && e.Committed == film.Never })
}

// hasSuccessor reports whether a leader can commit whose reign is later than that of a write that is never committed.
func (v view) hasSuccessor() bool {
	return slices.ContainsFunc(v.Entries, func(e *film.Entry) bool {
		return e.Op != nil && e.Committed == film.Never &&
			v.some(func(i int) bool { return v.commits(i) && v.is(i).Reign > e.Reign })
	})
}

func (v view) isOutgrown() bool {
	return v.some(func(i int) bool {
		return v.commits(i) && v.some(func(j int) bool { return v.runs(j) && v.is(j).Reign > v.is(i).Reign })
	})
}

func (v view) isDelayed(i int) bool {
	return slices.Contains(v.net().Links, film.Link{From: v.side(i).Leader, To: i, Trouble: "latency"})
}

func (v view) hasOneWayCuts() bool {
	return !v.some(v.stopped) && !slices.ContainsFunc(v.net().Links, func(l film.Link) bool {
		return l.Trouble != "cut" || v.net().IsCut(l.To, l.From)
	})
}

// isUndisturbed reports whether all servers run, and no link is impaired.
func (v view) isUndisturbed() bool { return !v.some(v.stopped) && len(v.net().Links) == 0 }

// hasOnlyPartitions reports whether all servers have run up to now, and links were only impaired during partitions.
func (v view) hasOnlyPartitions() bool {
	return v.always(1, v.at, func(v view) bool { return v.isUndisturbed() || v.parts() > 1 && !v.some(v.stopped) }) &&
		!slices.ContainsFunc(v.Beats, func(b film.Beat) bool { return b.IsForced && b.At <= v.at })
}

func (v view) isCutBothWays(i, j int) bool { return v.net().IsCut(i, j) && v.net().IsCut(j, i) }

func (v view) isBroken() bool { return v.Verdict.At(v.at).Broken }
