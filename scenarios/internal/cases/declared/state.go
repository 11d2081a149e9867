// Package declared reads the state from which a run starts, completes it, and refuses one that no run can reach.
//
// A state is the disks of all servers after a crash of all: no server leads, and no message is in flight. Its notation
// is in docs/reference/states.md. The package shares no code with the protocols, and does not write their files.
package declared

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/sim/printable"
)

// Unset is the value of a term, an epoch or a vote that the user has left out.
const Unset = -1

// The limits of a state. The checks have tables by term, stories print whole logs, and a follower must catch up within
// the usual deadlines.
const (
	MaxTerm       = 100_000
	MaxEntries    = 1_000 // in each log
	MaxWriteBytes = 1_000
	MaxLead       = 10 // of an accepted epoch over those of a quorum
)

// Server is the disk of one server, and the commit index that it had.
type Server struct {
	// Term is Raft's term or ZAB's current epoch, and Accepted is ZAB's accepted epoch.
	Term, Accepted int
	// Vote is the number of a server, or 0 for none.
	Vote int
	// Commit counts the committed entries, and Snapshot those of them that a snapshot has replaced.
	Commit, Snapshot int
	Log              Log
}

// State holds the servers n1, n2 and so on.
type State []Server

// IsLine reports whether an entry of a schedule declares a state.
func IsLine(e nemesis.Entry) bool { return classify.IsState(e.Do) }

// Lines returns the entries of a schedule that declare a state, or nil.
func Lines(schedule []nemesis.Entry) (lines []nemesis.Entry) {
	for _, e := range schedule {
		if IsLine(e) {
			lines = append(lines, e)
		}
	}
	return lines
}

// Parse reads the result of [Lines]. A server without a line has an empty log.
func Parse(lines []nemesis.Entry, servers int) (State, error) {
	state := slices.Repeat(State{{Term: Unset, Accepted: Unset, Vote: Unset}}, servers)
	isDeclared := make([]bool, servers)
	for _, e := range lines {
		line, isPlain := e.Do.(nemesis.State)
		if !isPlain || e.When != (sim.Trigger{}) { // a plan in Go has not passed the parser of schedules
			return nil, fmt.Errorf("%q: servers start from a state, so its time must be 0s", e)
		}
		for _, n := range line.Servers(servers) {
			i := n.Number() - 1
			if n.IsClient() || i >= servers {
				return nil, fmt.Errorf("only the run's %s can have a state, and not %s",
					printable.Count(servers, "server"), n)
			}
			if isDeclared[i] {
				return nil, fmt.Errorf("%s has two states; give each server one line", n)
			}

			isDeclared[i] = true
			if err := state[i].read(strings.Fields(line.Text), servers); err != nil {
				return nil, fmt.Errorf("the state of %s: %w", line.Target, err)
			}
		}
	}
	return state, nil
}

// read sets the fields of s that the words of a line name.
func (s *Server) read(words []string, servers int) error {
	fields := map[string]*int{"term": &s.Term, "epoch": &s.Term, "accepted": &s.Accepted, "vote": &s.Vote,
		"commit": &s.Commit, "snapshot": &s.Snapshot, "log": new(int)}
	isKeyword := func(word string) bool { return fields[strings.ToLower(word)] != nil }
	isRead := map[*int]bool{}

	for len(words) > 0 {
		keyword := strings.ToLower(words[0])
		field := fields[keyword]
		if field == nil {
			return fmt.Errorf("want log, term, vote, epoch, accepted, commit or snapshot, not %s",
				printable.Excerpt(words[0]))
		}
		if isRead[field] {
			return fmt.Errorf("%q gives a value a second time", keyword)
		}
		isRead[field] = true

		end := 1
		for end < len(words) && !isKeyword(words[end]) {
			end++
		}
		var err error
		switch values := words[1:end]; keyword {
		case "log":
			s.Log, err = parseLog(values)
		case "vote":
			*field, err = parseVote(strings.Join(values, " "), servers)
		default:
			*field, err = parseNumber(keyword, strings.Join(values, " "))
		}
		if err != nil {
			return err
		}
		words = words[end:]
	}

	if isRead[&s.Commit] && s.Commit < s.Snapshot {
		return fmt.Errorf("the snapshot has %d entries, but only %d are committed", s.Snapshot, s.Commit)
	}
	s.Commit = max(s.Commit, s.Snapshot)
	if s.Commit > len(s.Log) {
		return fmt.Errorf("entry %d is committed, but the log has only %d; list also the entries of a snapshot",
			s.Commit, len(s.Log))
	}
	return nil
}

func parseVote(text string, servers int) (int, error) {
	if strings.EqualFold(text, "none") {
		return 0, nil
	}
	n, ok := sim.ParseNodeID(strings.ToLower(text))
	if !ok || n == 0 || n > sim.Server(servers) {
		return 0, fmt.Errorf("want one of the %d servers or none after vote, not %s", servers, printable.Excerpt(text))
	}
	return n.Number(), nil
}

func parseNumber(keyword, text string) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 || n > MaxTerm {
		return 0, fmt.Errorf("want one number from 0 to %d after %s, not %s", MaxTerm, keyword, printable.Excerpt(text))
	}
	return n, nil
}

// Committed returns the longest log that a server has committed.
func (s State) Committed() Log {
	best := slices.MaxFunc(s, func(a, b Server) int { return cmp.Compare(a.Commit, b.Commit) })
	return best.Log[:best.Commit]
}

// where returns the servers for which a condition holds.
func (s State) where(holds func(v *Server) bool) (set checker.ServerSet) {
	for i := range s {
		if holds(&s[i]) {
			set |= 1 << i
		}
	}
	return set
}

// highestTerm returns the latest term of any entry, or 0.
func (s State) highestTerm() (term int) {
	for _, v := range s {
		term = max(term, v.Log.lastTerm())
	}
	return term
}
