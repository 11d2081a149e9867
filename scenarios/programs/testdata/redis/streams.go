package main

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// This file corrects the commands on the pending entries of a consumer group. miniredis ignores the least idle time of
// XCLAIM, counts deliveries wrongly, and hides a pending entry that was deleted from its stream.

func (s *session) planStream(request []string) step {
	name := request[0]
	// onGroup runs a correction if the group exists. Otherwise miniredis has the right reply.
	onGroup := func(correction func(group, []string) value) step {
		return s.atomically(func(s *session) value {
			if g, exists := s.group(request[1], request[2]); exists {
				return correction(g, request[3:])
			}
			return s.call(request...)
		})
	}
	switch {
	case name == "XINFO":
		s.logUnsupported("all fields of XINFO: some are missing, and the lag is wrong")
	case name == "XACK" && len(request) >= 4:
		return onGroup(group.acknowledge)
	case name == "XCLAIM" && len(request) >= 6:
		return onGroup(group.claim)
	case name == "XAUTOCLAIM" && len(request) >= 6:
		return onGroup(group.autoClaim)
	case name == "XPENDING" && len(request) == 3:
		return onGroup(group.summarize)
	case name == "XPENDING" && len(request) >= 6:
		return unchanged(withInclusiveRange(request)...)
	case name == "XREAD" || name == "XREADGROUP":
		return s.planRead(request)
	}
	return unchanged(request...)
}

func (s *session) planRead(request []string) step {
	read := unchanged(request...)
	at := indexOf(request, "STREAMS")
	streams := request[at+1:]
	isOld := func(id string) bool { return id != ">" }
	if request[0] == "XREADGROUP" && at >= 4 && len(streams)%2 == 0 &&
		slices.ContainsFunc(streams[len(streams)/2:], isOld) {
		read = s.atomically(func(s *session) value { return s.readHistory(request[2:at], streams) })
	}
	return step{read.command, func(reply value) value {
		reply = read.fix(reply)
		if !s.peer.Resp3 || len(reply.elements) == 0 {
			return reply
		}
		byKey := value{kind: '%'}
		for _, stream := range reply.elements {
			byKey.elements = append(byKey.elements, stream.elements...)
		}
		return byKey
	}}
}

// readHistory is XREADGROUP for entries that were delivered before. args holds the group, the consumer and the options,
// and streams the keys followed by their IDs.
func (s *session) readHistory(args, streams []string) value {
	count := countIn(args[2:], math.MaxInt32)
	reply := array()
	for i, key := range streams[:len(streams)/2] {
		after := streams[len(streams)/2+i]
		g, exists := s.group(key, args[0])
		if !exists || after == ">" {
			fresh := s.call("XREADGROUP", "GROUP", args[0], args[1], "COUNT", strconv.Itoa(count), "STREAMS", key, ">")
			if fresh.isError() {
				return fresh
			}
			reply.elements = append(reply.elements, fresh.elements...)
			continue
		}
		if !isID(after) {
			return invalidID
		}
		s.call("XGROUP", "CREATECONSUMER", key, args[0], args[1])
		var entries []value
		for _, p := range g.pending {
			switch {
			case p.consumer != args[1] || compareIDs(p.id, after) <= 0 || len(entries) == count:
			case g.isDeleted(p):
				entries = append(entries, array(text(p.id), nullArray))
			default:
				entries = append(entries, g.deliver(p, p.consumer, nil).elements...)
			}
		}
		reply.elements = append(reply.elements, array(text(key), array(entries...)))
	}
	return reply
}

// countIn returns the value of the option COUNT, or the default.
func countIn(options []string, byDefault int) int {
	if i := indexOf(options, "COUNT") + 1; i > 0 && i < len(options) && text(options[i]).number() > 0 {
		return text(options[i]).number()
	}
	return byDefault
}

var invalidID = failure("ERR Invalid stream ID specified as stream command argument")

// isID reports whether id is a time, with or without a sequence number.
func isID(id string) bool {
	for _, part := range strings.SplitN(id, "-", 2) {
		if _, err := strconv.ParseUint(part, 10, 64); err != nil {
			return false
		}
	}
	return true
}

// parseID returns the time and the sequence number of an ID. A missing part is 0.
func parseID(id string) []int {
	ms, sequence, _ := strings.Cut(id, "-")
	return []int{text(ms).number(), text(sequence).number()}
}

func compareIDs(a, b string) int { return slices.Compare(parseID(a), parseID(b)) }

// inclusive turns an exclusive bound such as "(5-1" into the next ID in a direction, which is 1 or -1.
func inclusive(bound string, direction int) string {
	id, isExclusive := strings.CutPrefix(bound, "(")
	if !isExclusive {
		return bound
	}
	parts := parseID(id)
	parts[1] += direction
	if parts[1] < 0 {
		parts = []int{parts[0] - 1, math.MaxInt}
	}
	return strconv.Itoa(parts[0]) + "-" + strconv.Itoa(parts[1])
}

// withInclusiveRange returns the long form of XPENDING without exclusive bounds.
func withInclusiveRange(request []string) []string {
	command := slices.Clone(request)
	start := 3
	if strings.EqualFold(command[start], "IDLE") && len(command) >= 8 {
		start += 2
	}
	command[start] = inclusive(command[start], 1)
	command[start+1] = inclusive(command[start+1], -1)
	return command
}

// group is a consumer group at the beginning of a command.
type group struct {
	session   *session
	key, name string
	pending   []pendingEntry
}

type pendingEntry struct {
	id, consumer       string
	idleMS, deliveries int
}

func (s *session) group(key, name string) (g group, exists bool) {
	g = group{session: s, key: key, name: name}
	reply := g.call("XPENDING", "-", "+", strconv.Itoa(math.MaxInt32))
	for _, entry := range reply.elements {
		f := entry.elements
		g.pending = append(g.pending, pendingEntry{f[0].text, f[1].text, f[2].number(), f[3].number()})
	}
	return g, !reply.isError()
}

func (g group) call(command string, args ...string) value {
	return g.session.call(append([]string{command, g.key, g.name}, args...)...)
}

func (g group) isDeleted(p pendingEntry) bool {
	return len(g.session.call("XRANGE", g.key, p.id, p.id).elements) == 0
}

// deliver gives an entry to a consumer, with options of XCLAIM.
func (g group) deliver(p pendingEntry, consumer string, options []string) value {
	args := []string{consumer, "0", p.id}
	if indexOf(options, "JUSTID") >= 0 { // that is no delivery
		args = append(args, "RETRYCOUNT", strconv.Itoa(p.deliveries))
	}
	return g.call("XCLAIM", append(args, options...)...)
}

func (g group) acknowledge(ids []string) value {
	if reply := g.call("XACK", ids...); reply.isError() {
		return reply
	}
	after, _ := g.session.group(g.key, g.name)
	return number(len(g.pending) - len(after.pending))
}

// claim takes the consumer, the least idle time, the IDs and the options.
func (g group) claim(args []string) value {
	leastIdle, err := strconv.Atoi(args[1])
	if err != nil {
		return g.call("XCLAIM", args...)
	}
	ids := args[2:]
	var options []string
	if i := slices.IndexFunc(ids, func(arg string) bool { return strings.Trim(arg, "0123456789-") != "" }); i >= 0 {
		ids, options = ids[:i], ids[i:]
	}
	claimed := array()
	for _, id := range ids {
		p := pendingEntry{id: id, idleMS: leastIdle, deliveries: 1} // only FORCE claims an entry that is not pending
		if i := slices.IndexFunc(g.pending, func(p pendingEntry) bool { return compareIDs(p.id, id) == 0 }); i >= 0 {
			p = g.pending[i]
		}
		if g.isDeleted(p) {
			g.call("XACK", p.id)
		} else if p.idleMS >= leastIdle {
			reply := g.deliver(p, args[0], options)
			if reply.isError() {
				return reply
			}
			claimed.elements = append(claimed.elements, reply.elements...)
		}
	}
	return claimed
}

// autoClaim takes the consumer, the least idle time, the first ID and the options.
func (g group) autoClaim(args []string) value {
	leastIdle, err := strconv.Atoi(args[1])
	if err != nil {
		return g.call("XAUTOCLAIM", args...)
	}
	if first := args[2]; first != "-" && first != "+" && !isID(strings.TrimPrefix(first, "(")) {
		return invalidID
	}
	var options []string
	if indexOf(args[3:], "JUSTID") >= 0 {
		options = []string{"JUSTID"}
	}
	count := countIn(args[3:], 100)
	start := inclusive(args[2], 1)
	isBefore := func(p pendingEntry) bool { return compareIDs(p.id, start) < 0 }
	var claimed, deleted []value
	for i, p := range slices.DeleteFunc(g.pending, isBefore) {
		switch {
		case len(claimed)+len(deleted) == count || i == 10*count:
			return array(text(p.id), array(claimed...), array(deleted...))
		case g.isDeleted(p):
			g.call("XACK", p.id)
			deleted = append(deleted, text(p.id))
		case p.idleMS >= leastIdle:
			claimed = append(claimed, g.deliver(p, args[0], options).elements...)
		}
	}
	return array(text("0-0"), array(claimed...), array(deleted...))
}

// summarize is the short form of XPENDING.
func (g group) summarize([]string) value {
	if len(g.pending) == 0 {
		return array(number(0), nullText, nullText, nullArray)
	}
	counts := map[string]int{}
	for _, p := range g.pending {
		counts[p.consumer]++
	}
	var consumers []value
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		consumers = append(consumers, array(text(name), text(strconv.Itoa(counts[name]))))
	}
	last := g.pending[len(g.pending)-1]
	return array(number(len(g.pending)), text(g.pending[0].id), text(last.id), array(consumers...))
}
