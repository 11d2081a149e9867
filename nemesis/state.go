package nemesis

import (
	"regexp"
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

// endOfState matches the last part of a state: a word with its value, or an entry with its count and its write.
var endOfState = regexp.MustCompile(`(?i) (?:(?:term|vote|epoch|accepted|commit|snapshot) \S+|` +
	`(\d+)(?:x(\d+))?(:\S+)?)$`)

// Plainer implements [Fault]. It shortens the end of the line. The result may be illegal, and no run starts from it
// then.
func (s State) Plainer() (simpler []Fault) {
	end := endOfState.FindStringSubmatch(s.Text)
	if end == nil {
		return nil
	}

	head, term, write := strings.TrimSuffix(s.Text, end[0]), end[1], end[3]
	simpler = append(simpler, State{s.Target, head})
	if count, _ := strconv.Atoi(end[2]); count > 1 {
		simpler = append(simpler, State{s.Target, head + " " + term + "x" + strconv.Itoa(count/2) + write})
	}
	if write != "" {
		simpler = append(simpler, State{s.Target, strings.TrimSuffix(s.Text, write)})
	}
	return simpler
}
