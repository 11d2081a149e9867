package declared

import (
	"fmt"

	"schism/checker"
	"schism/sim"
	"schism/sim/printable"
)

// Start is a legal state without omissions, together with the facts that a run from it needs. The system that makes it
// adds Files, Operation and the committed entries of Past, since only it has their formats.
type Start struct {
	State State
	isZAB bool
	// Files holds the files of each server.
	Files [][]sim.File
	Past  checker.Past
	// Operation returns the input and the output of the write at the end of a log, as if that log were committed.
	Operation func(Log) (input, output any)
}

func newStart(s State, isZAB bool) *Start {
	return &Start{State: s, isZAB: isZAB, Past: checker.Past{Leaders: map[sim.Reign]sim.NodeID{}}}
}

// Sentences describes the servers, with the terms and the votes that were filled in. Equal servers share a sentence.
// s may be nil.
func (s *Start) Sentences() (all []string) {
	if s == nil {
		return nil
	}

	var texts []string
	groups := map[string]checker.ServerSet{}
	for i, v := range s.State {
		text := s.describe(v)
		if groups[text] == 0 {
			texts = append(texts, text)
		}
		groups[text] |= 1 << i
	}
	for _, text := range texts {
		verb := printable.Plural(groups[text].Len(), "starts", "start")
		all = append(all, fmt.Sprintf("%s %s with %s", names(groups[text]), verb, text))
	}
	return all
}

func (s *Start) describe(v Server) string {
	text := "the log " + v.Log.String()
	if len(v.Log) == 0 {
		text = "an empty log"
	}
	if v.Commit > 0 {
		text += fmt.Sprintf(", committed up to entry %d", v.Commit)
	}
	if v.Snapshot > 0 {
		text += fmt.Sprintf(", with a snapshot up to entry %d", v.Snapshot)
	}

	switch {
	case s.isZAB:
		return fmt.Sprintf("%s, in epoch %d, having accepted epoch %d", text, v.Term, v.Accepted)
	case v.Vote == 0:
		return fmt.Sprintf("%s, in term %d, not having voted", text, v.Term)
	}
	return fmt.Sprintf("%s, in term %d, having voted for n%d", text, v.Term, v.Vote)
}
