package nemesis

import (
	"slices"
	"strconv"
	"strings"

	"schism/sim"
)

// stateLines declare the disks with which a run begins. They break nothing.
var stateLines = family{"The state at the start", []form{
	{"state", (*parser).state, []example{
		{"state n1 log 1 1 2", "starts n1 with entries of these terms; only at `0s`, on the built-in Raft and ZAB", ""},
	}},
}}

// State declares what servers have on their disks before their first start. Only the system can parse Text; see
// docs/reference/states.md.
type State struct {
	Target Target
	Text   string
}

func (p *parser) state() Fault {
	s := State{Target: p.target()}
	if s.Target.Role != RoleNamed && s.Target.Role != RoleAll {
		p.fail("want servers by name, or all, since no server has a role before the start")
	}

	words := []string{p.plain(`a state, such as "log 1 1 2",`)}
	for p.peek() != "" {
		words = append(words, p.plain("a word of a state"))
	}
	s.Text = strings.Join(words, " ")
	return s
}

// Servers returns those that s describes in a run with the given number of servers.
func (s State) Servers(count int) (all []sim.NodeID) {
	if s.Target.Role != RoleAll {
		return s.Target.Nodes
	}
	for i := range count {
		all = append(all, sim.Server(i+1))
	}
	return all
}

// Apply implements [Fault]. It does nothing, since the system has read the line before the run.
func (State) Apply(sim.Faults) {}

// String returns "state n1 log 1 1 2".
func (s State) String() string { return "state " + s.Target.String() + " " + s.Text }

// Takes implements [Fault].
func (State) Takes() Takes { return 0 }

// stateWords are the words of a state that take one value.
var stateWords = []string{"term", "vote", "epoch", "accepted", "commit", "snapshot"}

// Plainer implements [Fault]. It shortens the end of the line, which is a word with its value, or an entry with its
// count and its write. The result may be illegal, and no run starts from it then.
//
// A regular expression would add 100 KB to the teaching page.
func (s State) Plainer() (simpler []Fault) {
	head, last, isSplit := strings.CutLast(s.Text, " ")
	if before, word, ok := strings.CutLast(head, " "); ok && slices.Contains(stateWords, strings.ToLower(word)) {
		return []Fault{State{s.Target, before}}
	}

	entry, _, hasWrite := strings.Cut(last, ":")
	term, countText, _ := strings.Cut(strings.ToLower(entry), "x")
	if _, err := strconv.Atoi(term); err != nil || !isSplit {
		return nil
	}

	simpler = append(simpler, State{s.Target, head})
	if count, _ := strconv.Atoi(countText); count > 1 {
		write := strings.TrimPrefix(last, entry)
		simpler = append(simpler, State{s.Target, head + " " + term + "x" + strconv.Itoa(count/2) + write})
	}
	if hasWrite {
		simpler = append(simpler, State{s.Target, head + " " + entry})
	}
	return simpler
}
