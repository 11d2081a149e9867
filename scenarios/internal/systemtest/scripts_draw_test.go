//go:build expensive

package systemtest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/tuning"
)

// This file draws the experiments of TestScripts.

// experiment is a system with its settings, and a script for it.
type experiment struct {
	subject
	seed  uint64
	lines []line
	// continues is Options.PastViolations.
	continues bool
	// forced lists the servers that restart with a list of just these. If hasRivals is set, the others stay alive.
	forced    []string
	hasRivals bool
	// hasEdits is set if servers restart with arbitrary lists instead.
	hasEdits bool
}

// subject is a scenario, and the facts about it that the test needs.
type subject struct {
	scenario *scenarios.Scenario
	// protocol is "raft", "zab" or "machine".
	protocol string
	// origin lists the choices that have made the scenario.
	origin string
	// isBroken is set if the servers have a bug, or a setting that breaks their protocol.
	isBroken bool
	// pace multiplies the pauses of the script, if real timeouts make the servers slow.
	pace time.Duration
}

// line is a line of a script, after a pause.
type line struct {
	pause time.Duration
	text  string
}

func (x experiment) script() string {
	var at time.Duration
	var lines []string
	for _, l := range x.lines {
		at += l.pause
		lines = append(lines, fmt.Sprint(at, " ", l.text))
	}
	return strings.Join(lines, "; ")
}

func (x experiment) GoString() string {
	text := fmt.Sprintf("%s --seed %d --faults '%s'", x.origin, x.seed, x.script())
	if x.continues {
		text += " --past-violations"
	}
	return text
}

// count returns the number of lines that contain one of the texts.
func (x experiment) count(texts ...string) (n int) {
	for _, l := range x.lines {
		if slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(l.text, text) }) {
			n++
		}
	}
	return n
}

var experiments = rapid.Custom(func(t *rapid.T) experiment {
	x := experiment{subject: drawSubject(t), seed: rapid.Uint64Range(1, 1000).Draw(t, "seed")}
	x.continues = choose(t, false, false, true)

	d := &drawer{t: t, subject: x.subject}
	for range rapid.IntRange(1, 4).Draw(t, "episodes") {
		choose(t, d.calls, d.calls, d.outage, d.partition, d.disturbance, d.ownCalls, d.changes, d.delayedWork)()
	}
	if x.protocol != "machine" && x.scenario.Servers >= 3 {
		switch choose(t, "none", "none", "recovery", "edits") {
		case "recovery":
			x.forced, x.hasRivals = d.forcedRestart()
		case "edits":
			x.hasEdits = true
			d.editedLists()
		}
	}
	x.lines = d.lines
	return x
})

// choose draws one of the values. Unlike rapid.SampledFrom, it does not prefer the first ones.
func choose[T any](t *rapid.T, values ...T) T {
	index := 0
	for range 12 {
		index *= 2
		if rapid.Bool().Draw(t, "bit") {
			index++
		}
	}
	return values[index%len(values)]
}

func drawSubject(t *rapid.T) subject {
	var s *scenarios.Scenario
	switch choose(t, "calm", "twin", "machine", "any", "any") {
	case "calm":
		s = scenarios.Must(choose(t, "raft/kv/calm", "zab/zk/calm"))
	case "twin":
		s = scenarios.Must(choose(t, "raft/kv/", "zab/zk/") + choose(t, "split-brain", "update-delete"))
	case "machine":
		return drawMachine(t)
	default:
		s = choose(t, scenarios.All...)
	}

	b := subject{scenario: s, protocol: "raft", origin: s.Name, isBroken: s.Mutant()}
	if s.System.Protocol.Reign == "epoch" {
		b.protocol = "zab"
	}
	if n := choose(t, 0, 0, 3, 4, 7); n > 0 {
		b.change(fmt.Sprint(" --servers ", n), func() *scenarios.Scenario { return s.WithServers(n) })
	}
	for range choose(t, 0, 0, 1, 2) {
		name, breaks := drawSetting(t, b.protocol)
		turnOn := func() *scenarios.Scenario { return b.scenario.WithSetting(name, "true") }
		if b.change(" --set "+name+"=true", turnOn) {
			b.isBroken = b.isBroken || breaks
		}
	}
	b.drawMembersAndTimeouts(t)
	return b
}

// drawMembersAndTimeouts may give a built-in system a first member list, and the timeouts of a real cluster.
func (b *subject) drawMembersAndTimeouts(t *rapid.T) {
	set := func(name, value string) bool {
		return b.change(" --set "+name+"="+value, func() *scenarios.Scenario {
			return b.scenario.WithSetting(name, value)
		})
	}
	if b.scenario.Servers >= 3 && choose(t, false, false, true) {
		set("members", choose(t, "n1,n2,n3", "n2,n3", "n1,n3,n2:learner", "n3", "n1:g1:w2,n2:g1:w1,n3:g1:w1",
			"n1:g1:w1,n2:g2:w1,n3:g3:w1"))
	}
	if choose(t, false, false, false, true) && (set("tick", "2s") || set("election-timeout", choose(t, "1s", "5s"))) {
		b.pace = choose[time.Duration](t, 1, 5)
	}
}

// drawSetting returns a switch of a built-in system, and whether it breaks the protocol.
func drawSetting(t *rapid.T, protocol string) (name string, breaks bool) {
	switch {
	case choose(t, false, false, true):
		return tuning.HalfIsEnough, true
	case protocol == "zab":
		row := choose(t, tuning.ZAB...)
		return row.Name, row.Breaks
	}
	row := choose(t, tuning.Raft...)
	return row.Name, row.Breaks
}

// change replaces the scenario by a copy, unless the scenario refuses that copy.
func (b *subject) change(flag string, changed func() *scenarios.Scenario) (isAccepted bool) {
	defer func() {
		if refusal := recover(); refusal != nil {
			_ = refusal.(error) // any other panic is a bug
		}
	}()
	b.scenario = changed()
	b.origin += flag
	return true
}

// drawer draws the lines of one script. Each of its methods adds a few lines that belong together.
type drawer struct {
	t *rapid.T
	subject
	lines []line
	// values counts the written values, which makes them unique.
	values int
}

func (d *drawer) add(format string, args ...any) {
	const ms = time.Millisecond
	pause := choose(d.t, time.Second, 300*ms, 20*ms, ms, 3*time.Second)
	if len(d.lines) == 0 {
		pause += time.Second // the first election is over by then
	}
	d.lines = append(d.lines, line{pause * max(1, d.pace), fmt.Sprintf(format, args...)})
}

func (d *drawer) server() string {
	return fmt.Sprint("n", 1+choose(d.t, 0, 1, 2, 3, 4, 5, 6)%d.scenario.Servers)
}

func (d *drawer) target() string { return choose(d.t, "leader", "follower", d.server()) }

// some draws a count of servers.
func (d *drawer) some() string {
	if d.scenario.Servers < 3 {
		return "1 server"
	}
	return choose(d.t, "2 followers", "2 servers")
}

// duration draws the end of a fault that can be undone.
func (d *drawer) duration() string { return choose(d.t, "", "", " for 20ms", " for 1s", " for 4s") }

// key draws a key. The probes of most systems overwrite x.
func (d *drawer) key() string { return choose(d.t, "a", "b", "x") }

func (d *drawer) value() string {
	d.values++
	return fmt.Sprintf("%s%d_", valuePrefix, d.values)
}

func (d *drawer) calls() {
	for range choose(d.t, 1, 2, 3) {
		at := choose(d.t, "", "", " at "+d.server())
		verb := choose(d.t, "put", "put", "put", "get", "delete")
		switch {
		case verb == "put":
			d.add("call put %s %s%s", d.key(), d.value(), at)
		case verb == "get" || d.protocol == "machine":
			d.add("call get %s%s", d.key(), at)
		default:
			d.add("call delete %s%s", d.key(), at)
		}
	}
}

// maybe draws whether the script has an optional part.
func (d *drawer) maybe(part func()) {
	if choose(d.t, false, true, true) {
		part()
	}
}

func (d *drawer) outage() {
	d.maybe(d.calls)
	if d.hasSpareServer() && choose(d.t, false, false, false, true) {
		d.add("crash %s forever", d.server())
		return
	}

	target := choose(d.t, "all", "all", d.server(), "leader", "majority", d.some())
	d.add("crash %s%s%s", target, choose(d.t, "", " losing 100%"), d.duration())
	if choose(d.t, false, false, false, false, true) {
		d.add("wipe %s", target)
	}
	d.maybe(func() { d.add("restart all") })
}

// hasSpareServer reports whether a quorum remains if one server never returns. It then allows no change of the
// membership, which could take that quorum away.
func (d *drawer) hasSpareServer() bool {
	x := experiment{lines: d.lines}
	isPlain := d.scenario.System.Members == nil && d.scenario.System.Sizes == nil && !d.hasList()
	return isPlain && d.scenario.Servers >= 3 && x.count("forever", "member-", "reconfig") == 0
}

func (d *drawer) partition() {
	if d.scenario.Servers < 3 {
		d.outage()
		return
	}
	rest := d.scenario.Servers - 2
	d.add("%s%s", choose(d.t, "split leader+1 | rest", "isolate "+d.target(), "split {n1 n2} | rest", "bridge",
		fmt.Sprint("split 2|", rest), fmt.Sprint("split 1/1/", rest), "split minority | majority"), d.duration())
	d.maybe(d.calls)
	d.maybe(d.calls)
	d.maybe(func() { d.add("heal") })
}

func (d *drawer) disturbance() {
	target := d.server()
	if d.scenario.Servers == 1 {
		d.add("%s", choose(d.t, "pause n1", "disk n1 sync 300ms", "links * loss 20%", "isolate c1", "pause c1"))
		d.maybe(d.calls)
		return
	}
	lasting := choose(d.t, "pause "+target, "disk "+target+" sync 300ms", "links * loss 20%", "drift "+target+" 1%",
		"jump "+target+" by -1h", "crash "+target, "pause c1", "cut leader -> follower", "deafen "+target)
	lasting += d.duration()
	d.add("%s", choose(d.t, append(slices.Repeat([]string{lasting}, 9), "provoke "+target+" snapshot")...))
	d.maybe(d.calls)
}

// minute is a delay that may outlast the whole run.
const minute = " 1m "

// delayedWork adds a fault that ends before the syncs, steps or tasks that it has delayed.
func (d *drawer) delayedWork() {
	target := choose(d.t, "all", "leader", d.server())
	fault := choose(d.t, "disk %s sync%s", "disk %s sync%sblocking ", "drag %s%s", "slow %s%s")
	d.add(fault+"for %s", target, choose(d.t, " 2s ", " 5s ", " 5s ", minute), choose(d.t, "1s", "4s"))
	d.maybe(d.calls)
}

// ownCalls adds operations in the words of a built-in store, which most scenarios never draw.
func (d *drawer) ownCalls() {
	switch d.protocol {
	case "raft":
		d.add("call %s", choose(d.t, "watch a id 1", "watch a on id 2", "lease-grant lease 4d2 ttl 2",
			"lease-grant lease 4d3 ttl 3600", "put c "+d.value()+" lease 4d2", "compact rev 2", "get a serializable",
			"txn {} then {put c "+d.value()+"} else {}", "move-leader node "+d.server(), "hash"))
	case "zab":
		d.add("call %s", choose(d.t, "exists /a watch", "get /a watch", "add-watch /a persistent", "get /a",
			"create /c "+d.value()+" ephemeral", "create /s- "+d.value()+" persistent-sequential", "children /",
			"multi {create /m "+d.value()+"}", "close-session"))
	}
	d.calls()
}

// changes adds changes of the membership.
func (d *drawer) changes() {
	if (experiment{lines: d.lines}).count("forever") > 0 {
		d.calls()
		return
	}
	for range choose(d.t, 1, 1, 2, 3) {
		n := d.server()
		switch d.protocol {
		case "raft":
			d.add("call %s", choose(d.t, "member-remove node "+n, "member-remove node "+n, "member-add node "+n,
				"member-add node "+n+" learner", "member-promote node "+n, "member-demote node "+n,
				"member-replace node "+n+" by "+d.server()))
		case "zab":
			d.add("call reconfig %s", choose(d.t, "leaving "+n, "leaving "+n, "joining "+n, "joining "+n+":observer"))
		}
	}
	d.calls()
}

// hasList reports whether the first members are a setting.
func (b subject) hasList() bool { return strings.Contains(b.origin, "members=") }

// forcedRestart ends a script with a forced recovery, and returns the fields of the experiment that describe it.
func (d *drawer) forcedRestart() (forced []string, hasRivals bool) {
	if (experiment{lines: d.lines}).count("forever") > 0 {
		return nil, false
	}
	forced = choose(d.t, []string{"n1"}, []string{"n3"}, []string{"n1", "n2"})
	var others []string
	for i := range d.scenario.Servers {
		if n := fmt.Sprint("n", i+1); !slices.Contains(forced, n) {
			others = append(others, n)
		}
	}

	d.maybe(func() { d.add("provoke all snapshot") })
	hasRivals = choose(d.t, false, false, true)
	if hasRivals {
		d.add("split %s | rest", strings.Join(forced, " "))
	} else {
		d.add("crash %s forever", strings.Join(others, " "))
	}
	d.add("crash %s", strings.Join(forced, " "))
	d.add("restart %s with members=%s", strings.Join(forced, " "), strings.Join(forced, ","))
	d.calls()
	d.maybe(d.calls)
	return forced, hasRivals
}

// subset draws some of the servers, and at least one.
func (d *drawer) subset() []string {
	var servers []string
	for range choose(d.t, 1, 1, 2, 3, 2*d.scenario.Servers) {
		servers = append(servers, d.server())
	}
	slices.Sort(servers)
	return slices.Compact(servers)
}

// edit restarts servers with a list that need not include them.
func (d *drawer) edit(servers []string) {
	list := strings.Join(choose(d.t, servers, servers, d.subset()), ",")
	if strings.Contains(list, ",") {
		list += choose(d.t, "", "", "", ":learner")
	}
	d.add("crash {%s}", strings.Join(servers, " "))
	d.add("restart {%s} with members=%s", strings.Join(servers, " "), list)
}

// editedLists ends a script with edited lists before or after a partition, and with writes on both of its sides.
func (d *drawer) editedLists() {
	side := d.subset()
	side = side[:min(len(side), d.scenario.Servers-1)]
	var rest []string
	for i := range d.scenario.Servers {
		if n := fmt.Sprint("n", i+1); !slices.Contains(side, n) {
			rest = append(rest, n)
		}
	}

	edit := func() { d.edit(side) }
	another := func() { d.edit(d.subset()) }
	split := func() { d.add("split %s | rest", strings.Join(side, " ")) }
	put := func(servers []string, client int) {
		d.add("call put %s %s at %s by c%d", d.key(), d.value(), choose(d.t, servers...),
			min(client, d.scenario.Clients))
	}
	putSide := func() { put(side, 1) }
	putRest := func() { put(rest, 2) }
	both := func() {
		for range choose(d.t, 1, 2) {
			putSide()
			putRest()
		}
	}
	inTurns := func() {
		d.add("crash {%s}", strings.Join(rest, " "))
		putSide()
		d.add("crash {%s}", strings.Join(side, " "))
		d.add("restart {%s}", strings.Join(rest, " "))
		putRest()
	}

	orders := [][]func(){{edit, split, both}, {edit, split, both}, {split, edit, both}, {edit, both},
		{another, split, edit, both}, {edit, split, another, both}, {edit, d.partition, both},
		{split, putRest, edit, putSide}, {split, edit, inTurns}}
	for _, part := range choose(d.t, orders...) {
		part()
	}

	d.maybe(func() {
		d.add("%s", choose(d.t, "provoke all snapshot", "heal", "crash {"+strings.Join(side, " ")+"} forever",
			"crash {"+strings.Join(rest, " ")+"} forever"))
	})
	d.maybe(d.calls)
}

// options returns the options of the experiment's runs.
func (x experiment) options() harness.Options { return harness.Options{PastViolations: x.continues} }
