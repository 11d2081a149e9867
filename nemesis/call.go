package nemesis

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"schism/sim"
)

// wordCall begins a [call].
const wordCall = "call"

// callLines are the lines with which a schedule directs the clients. They break nothing.
var callLines = family{"Operations", []form{
	{wordCall, (*parser).call, []example{
		{"call put x 1", "lets an idle client call an operation", ""},
		{"call get x at n3 by c2", "lets c2 send the operation to n3, and to no other server", ""},
	}},
	{"end", func(*parser) Fault { return call{} }, []example{
		{"end", "does nothing, but turns off the workload as a `put` does, and makes the script last until then", ""},
	}},
}}

// call makes a client begin an operation. The zero value is the line "end".
type call struct {
	// operation is text that only the system under test can parse.
	operation string
	// at is the only server that is asked, or zero if the client chooses. by is the client, or 0 for any.
	at Target
	by sim.NodeID
}

// call reads the rest of a [call].
func (p *parser) call() Fault {
	length := operationLength(p.words)
	p.checkBraces(p.words[:length])
	c := call{operation: p.word("an operation")}
	for i := 1; i < length && p.err == nil; i++ {
		// Signs such as ".." are words of their own in a schedule, but may be a part of a value here.
		if p.words[0].column > p.last.column+utf8.RuneCountInString(p.last.text) {
			c.operation += " "
		}
		c.operation += p.word("an operation")
	}

	followers := 0
	c.withServers(func(role Role) sim.NodeID {
		followers += int(sim.Bit(role == RoleFollower))
		return sim.Server(1)
	})
	if followers > 1 {
		p.want("the name of a second server, since the role means only one", RoleFollower.String())
	}

	p.options(nil, []string{"at", "by"}, func(w string) {
		if w == "by" {
			c.by = p.node()
			if !c.by.IsClient() || c.by.IsDependency() {
				p.want("a client", p.last.text)
			}
			return
		}
		c.at = p.target()
		if !c.at.single() || (c.at.Role == RoleNamed && c.at.Nodes[0].IsClient()) {
			p.want("one server", p.last.text)
		}
	})
	return c
}

// operationLength returns the number of the words of a call that stand before its options "at" and "by".
//
// The operation may have these words too, as "incr x by 5 at n1" does. So they begin an option only at the end of the
// line, as "at" before a last "by", or if a server or a client follows them. The last rule spares the key of a put,
// as in "put by c1 at n1".
func operationLength(words []word) int {
	length := len(words)
	for ; length > 2 && !replacesServer(words[:length]); length -= 2 {
		name := strings.ToLower(words[length-2].text)
		value := strings.ToLower(words[length-1].text)
		n, isNode := sim.ParseNodeID(value)
		_, isRole := roleInCall(value)
		isLast := length == len(words)
		precedesLastBy := length == len(words)-2 && strings.EqualFold(words[length].text, "by")
		isKeyOfPut := length == 3 && strings.EqualFold(words[0].text, "put")
		namesServer := !isKeyOfPut && (isRole || isNode && !n.IsClient())
		namesClient := !isKeyOfPut && isNode && n.IsClient()

		isAt := name == "at" && (isLast || precedesLastBy || namesServer)
		isBy := name == "by" && (isLast || namesClient)
		if !isAt && !isBy {
			break
		}
	}
	return length
}

// replacesServer reports whether an operation ends like "member-replace node n4 by n5". That word "by" names no client.
func replacesServer(operation []word) bool {
	isServer := func(w word) bool {
		n, ok := sim.ParseNodeID(w.text)
		_, isRole := roleInCall(w.text)
		return ok && !n.IsClient() || isRole
	}
	last := operation[max(0, len(operation)-4):]
	return len(last) == 4 && !strings.EqualFold(last[0].text, "at") && isServer(last[1]) && last[2].text == "by" &&
		isServer(last[3])
}

// checkBraces refuses an operation whose braces do not match. In a script on one line, it would swallow the next lines.
func (p *parser) checkBraces(operation []word) {
	depth := 0
	for i, w := range operation {
		switch w.text {
		case "{":
			depth++
		case "}":
			depth--
		}
		if depth < 0 || (depth > 0 && i == len(operation)-1) {
			p.failAt(w.column, "the braces of the operation do not match")
		}
	}
}

// quotedOperand returns the quoted text at the beginning of rest, if the words before it have begun a call or a
// fault on single messages, and else "". Such a text is one word, whatever it contains.
func quotedOperand(before []word, rest string) string {
	takesTexts := func(w word) bool {
		return slices.Contains([]string{wordCall, "hold", "deliver", "drop"}, strings.ToLower(w.text))
	}
	if rest[0] != '"' || !slices.ContainsFunc(before, takesTexts) {
		return ""
	}
	quoted, _ := strconv.QuotedPrefix(rest)
	return quoted
}

// operatorsCalls lists the operations of the built-in stores that concern only the members or the leadership.
var operatorsCalls = []string{"member-add", "member-remove", "member-promote", "member-demote", "member-replace",
	"member-list", "move-leader", "reconfig"}

// IsOperators reports whether c changes or lists the members, or transfers the leadership.
func (c call) IsOperators() bool {
	name, _, _ := strings.Cut(c.operation, " ")
	return slices.Contains(operatorsCalls, strings.ToLower(name))
}

// roleInCall returns the role that a word of an operator's call names, if any.
func roleInCall(word string) (_ Role, isRole bool) {
	for _, role := range []Role{RoleLeader, RoleFollower} {
		if strings.EqualFold(word, role.String()) {
			return role, true
		}
	}
	return RoleNamed, false
}

// isSeparator reports whether a character stands between the words of an operation, as in "joining n1:observer,n2".
func isSeparator(r rune) bool { return strings.ContainsRune(" ,:", r) }

// withServers returns the operation with a server in the place of each role, as in "member-remove node n3".
func (c call) withServers(serverFor func(Role) sim.NodeID) string {
	if !c.IsOperators() {
		return c.operation
	}

	var b strings.Builder
	rest := c.operation
	for word := range strings.FieldsFuncSeq(c.operation, isSeparator) {
		var before string
		before, rest, _ = strings.Cut(rest, word)
		if role, ok := roleInCall(word); ok {
			word = serverFor(role).String()
		}
		b.WriteString(before + word)
	}
	return b.String() + rest
}

// IsInstanceOf reports whether c is what a line has become in a run, where servers have taken the places of its roles.
func (c call) IsInstanceOf(line Fault) bool {
	written, isCall := line.(call)
	if !isCall || !written.IsOperators() {
		return c.String() == line.String()
	}

	isMatch := func(word, want string) bool {
		_, isRole := roleInCall(want)
		_, isServer := sim.ParseNodeID(word)
		return word == want || isRole && isServer
	}
	return slices.EqualFunc(strings.FieldsFunc(c.String(), isSeparator),
		strings.FieldsFunc(written.String(), isSeparator), isMatch)
}

// Call returns the parts of c, for the package that carries it out. isPinned is set if c names its server. Before the
// run, no role is known, so n1 stands for each. A role that is left in a run has had no server, and counts as a pin.
func (c call) Call() (operation string, by sim.NodeID, isPinned bool) {
	operation = c.withServers(func(Role) sim.NodeID { return sim.Server(1) })
	return operation, c.by, c.at.single() || operation != c.operation
}

// Apply implements [Fault]. A call reaches its client as an operator's request does; see sim.Config.Operate.
func (c call) Apply(f sim.Faults) {
	var server sim.NodeID
	each(f, c.at, func(n sim.NodeID) { server = n })
	resolved := c
	isVacant := false
	resolved.operation = c.withServers(func(role Role) sim.NodeID {
		if servers := role.aim(f, c.namedServers()); len(servers) > 0 {
			return servers[0]
		}
		isVacant = true
		return sim.Server(1)
	})
	if isVacant { // the call then fails like one at a server that does not exist
		f.Provoke(0, c.String())
		return
	}
	f.Provoke(server, resolved.String())
}

// namedServers returns the servers that the operation names. The follower is none of them.
func (c call) namedServers() []sim.NodeID {
	return nodesIn(strings.FieldsFunc(c.operation, isSeparator))
}

// String returns "call put x 1 at n3 by c2", or "end".
func (c call) String() string {
	if c.operation == "" {
		return "end"
	}
	text := wordCall + " " + c.operation
	if c.at.single() {
		text += " at " + c.at.String()
	}
	if c.by != 0 {
		text += " by " + c.by.String()
	}
	return text
}

// Takes implements [Fault].
func (call) Takes() Takes { return 0 }

// Plainer implements [Fault].
func (c call) Plainer() (simpler []Fault) {
	if c.by != 0 {
		simpler = append(simpler, call{operation: c.operation, at: c.at})
	}
	if c.at.single() {
		simpler = append(simpler, call{operation: c.operation, by: c.by})
	}
	return simpler
}
