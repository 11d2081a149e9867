package checker

import "schism/sim"

// Past holds the facts from before a run that starts from a declared state. It is exported for schism's own packages
// only.
type Past struct {
	// Committed lists the entries that count as committed and acknowledged, from the position 1 on.
	Committed []PastEntry
	// Leaders maps each reign that has made entries to its leader.
	Leaders map[sim.Reign]sim.NodeID
}

// PastEntry is an entry as [Replica].EntryAt returns it.
type PastEntry struct {
	Reign   sim.Reign
	Content sim.Digest
}

// Remember gives the present run a past. Call it after Reset.
func (s *SplitBrain) Remember(p Past) { s.past = p }

// recall puts the past into the tables of a run that has just begun.
func (s *SplitBrain) recall() {
	for reign, leader := range s.past.Leaders { // order: fills a map
		s.leaderOf[reign] = leader
	}
	for _, e := range s.past.Committed {
		hash := s.chain[s.acked].hash.Mix(uint64(e.Reign)).Mix(uint64(e.Content))
		s.chain = append(s.chain, link{hash: hash, reign: e.Reign, decided: s.members[0]})
		s.acked++
		s.ack(e.Reign, s.acked)
	}
}
