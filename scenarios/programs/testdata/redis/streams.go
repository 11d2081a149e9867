package main

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// This file corrects the commands on streams. miniredis ignores the least idle time of XCLAIM, counts deliveries
// wrongly, hides a pending entry that was deleted from its stream, and forgets the ID of a deleted last entry.

func (s *session) executeOnStream(request []string) value {
	// onGroup runs a correction if the group exists. Otherwise miniredis has the right reply.
	onGroup := func(correction func(group, []string) value) value {
		if g, exists := s.group(request[1], request[2]); exists {
			return correction(g, request[3:])
		}
		return s.call(request...)
	}
	switch name := request[0]; {
	case name == "XINFO":
		s.logUnsupported("all fields of XINFO: some are missing, and the lag is wrong")
	case name == "XDEL" && slices.ContainsFunc(request[2:], isNoID) && s.DB(s.database).Type(request[1]) == "stream":
		return invalidID // miniredis would delete the entries before the bad ID
	case name == "XGROUP" && strings.EqualFold(request[1], "CREATE"):
		return s.createGroup(request)
	case name == "XADD" || name == "XDEL" || name == "XTRIM":
		return s.changeEntries(request)
	case name == "XACK":
		return onGroup(group.acknowledge)
	case name == "XCLAIM":
		return onGroup(group.claim)
	case name == "XAUTOCLAIM":
		return onGroup(group.autoClaim)
	case name == "XPENDING" && len(request) == 3:
		return onGroup(group.summarize)
	case name == "XPENDING" && len(request) >= 6:
		return s.call(withInclusiveRange(request)...)
	case name == "XREAD" || name == "XREADGROUP":
		return s.readStreams(request)
	}
	return s.call(request...)
}

// createGroup runs XGROUP CREATE, of which miniredis checks neither the ID nor the options.
func (s *session) createGroup(request []string) value {
	switch id, options := request[4], request[5:]; {
	case id != "$" && !isID(id):
		return invalidID
	case !hasOnly(options, "MKSTREAM", "ENTRIESREAD"):
		return syntaxError
	}
	return s.call(request...)
}

// lastID returns the greatest ID that a stream has ever had.
func (s *session) lastID(stream string) string {
	last := cmp.Or(s.deletedTops[s.key(stream)], "0-0")
	top := s.call("XREVRANGE", stream, "+", "-", "COUNT", "1").elements
	if len(top) > 0 && compareIDs(top[0].elements[0].text, last) > 0 {
		return top[0].elements[0].text
	}
	return last
}

// changeEntries runs a command that adds or deletes entries, and makes sure that IDs only grow.
func (s *session) changeEntries(request []string) value {
	stream := request[1]
	last := s.lastID(stream)
	if id := newID(request); isID(id) && last != "0-0" && compareIDs(id, last) <= 0 {
		return failure("ERR The ID specified in XADD is equal or smaller than the target stream top item")
	}
	reply := s.call(request...)
	if request[0] == "XADD" && !reply.isError() && !reply.isNull {
		last = reply.text
	}
	delete(s.deletedTops, s.key(stream))
	if s.lastID(stream) != last {
		s.deletedTops[s.key(stream)] = last
	}
	return reply
}

// newID returns the ID in a request XADD, which follows the options. It returns "" for other requests.
func newID(request []string) string {
	for i := 2; request[0] == "XADD" && i < len(request); i++ {
		switch strings.ToUpper(request[i]) {
		case "NOMKSTREAM":
		case "MAXLEN", "MINID", "LIMIT":
			i++
			if i < len(request) && (request[i] == "~" || request[i] == "=") {
				i++
			}
		default:
			return request[i]
		}
	}
	return ""
}

// forgetDeletedStreams removes the last IDs of the streams that no longer exist.
func (r *redis) forgetDeletedStreams() {
	maps.DeleteFunc(r.deletedTops, func(k key, _ string) bool { return !r.exists(k) })
}

// readStreams runs XREAD or XREADGROUP without blocking.
func (s *session) readStreams(request []string) (reply value) {
	if at, timeout := blockOption(request); at > 0 && s.isScript {
		return notFromScript
	} else if at > 0 && timeout >= 0 {
		request = slices.Delete(slices.Clone(request), at, at+2)
	}
	at := indexOf(request, "STREAMS")
	streams := request[at+1:]
	isOld := func(id string) bool { return id != ">" }
	if request[0] == "XREADGROUP" && at >= 4 && len(streams)%2 == 0 &&
		slices.ContainsFunc(streams[len(streams)/2:], isOld) {
		reply = s.readHistory(request[2:at], streams)
	} else {
		reply = s.call(request...)
	}
	if !s.peer.Resp3 || len(reply.elements) == 0 {
		return reply
	}
	byKey := value{kind: '%'}
	for _, stream := range reply.elements {
		byKey.elements = append(byKey.elements, stream.elements...)
	}
	return byKey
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

func isNoID(id string) bool { return !isID(id) }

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
	if !hasOnly(options, "FORCE JUSTID", "IDLE TIME RETRYCOUNT LASTID") {
		return syntaxError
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

// hasOnly reports whether each option is one of flags, or one of withValue that its value follows.
func hasOnly(options []string, flags, withValue string) bool {
	for i := 0; i < len(options); i++ {
		if indexOf(strings.Fields(withValue), options[i]) >= 0 && i+1 < len(options) {
			i++
		} else if indexOf(strings.Fields(flags), options[i]) < 0 {
			return false
		}
	}
	return true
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
	if !hasOnly(args[3:], "JUSTID", "COUNT") {
		return syntaxError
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
