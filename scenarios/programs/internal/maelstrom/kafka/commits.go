package kafka

import "schism/sim"

// This file looks for two common bugs in committed offsets. Maelstrom accepts any such offset, so they get notices, and
// are no violations.

// The notices have no numbers, so that a hunt prints each of them once.
const (
	neverListed = "in a whole run, list_committed_offsets has shown none of the offsets that were committed before; " +
		`its request has the member "keys"`
	listedAhead = "list_committed_offsets has returned an offset beyond all that were committed; " +
		"a client that resumed there could miss messages"
)

// minMisses is the number of lists from which a missing commit is unlikely to be a stale answer of a correct node.
const minMisses = 3

// commits holds the facts about the committed offsets of a run. Only offsets above 0 count, since many nodes list 0 for
// a key without a commit.
type commits struct {
	// since maps each key to the time at which its first commit was acknowledged.
	since map[string]sim.Time
	// informed counts the lists that have asked for a key after that time.
	informed int
	// isListed is set once a list has had an offset, and isAhead once that was beyond all commits.
	isListed, isAhead bool
}

// AddCommit records a commit that was acknowledged at the given time.
func (s *Logs) AddCommit(at sim.Time, offsets map[string]int64) {
	if s.commits.since == nil {
		s.commits.since = map[string]sim.Time{}
	}
	for key, offset := range offsets { // order: fills a map
		if _, isKnown := s.commits.since[key]; !isKnown && offset > 0 {
			s.commits.since[key] = at
		}
	}
}

// AddList records the offsets in the reply to a request for the given keys, which was sent at the time asked.
func (s *Logs) AddList(asked sim.Time, keys []string, offsets map[string]int64) {
	c := &s.commits
	isInformed := false
	for _, key := range keys {
		since, isCommitted := c.since[key]
		isInformed = isInformed || isCommitted && since < asked

		// Clients commit only polled offsets. A node may list the one after that, as Kafka does.
		var limit int64
		if l := s.byKey[key]; l != nil {
			limit = l.endOfPolls
		}
		c.isListed = c.isListed || offsets[key] > 0
		c.isAhead = c.isAhead || offsets[key] > limit
	}
	c.informed += int(sim.Bit(isInformed))
}

// Notice returns the notice on the committed offsets of a run, or "". All lists must have ended.
func (s *Logs) Notice() string {
	switch c := &s.commits; {
	case c.isAhead:
		return listedAhead
	case c.informed >= minMisses && !c.isListed:
		return neverListed
	}
	return ""
}
