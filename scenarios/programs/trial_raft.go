package programs

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/raftrules"
)

// raftProblem describes the names of Cluster.Raft that do not fit the messages of the trial run, or returns "".
func (t *trial) raftProblem() string {
	reader := t.Raft()
	if t.raft == nil || reader == nil || len(t.servers) < 2 {
		return ""
	}
	misfits := reader.Misfits()
	if len(misfits) == 0 {
		return ""
	}

	text := "Cluster.Raft does not fit the messages between the servers:" + indented(misfits)
	if !reader.SeesRaft() {
		for _, gap := range reader.Transcript().Check().Gaps {
			if gap.Premise == raftrules.AllMessages {
				text += indented([]string{gap.Reason})
			}
		}
	}
	if len(reader.Seen()) == 0 {
		return text + "\nThe rules need net/rpc, HTTP with JSON, gRPC or the transport of hashicorp/raft, without TLS."
	}
	text += t.raftFields()
	guesses := reader.Guesses()
	if reason, remedy := reader.Unreadable(); reason != "" && len(guesses) == 0 {
		return text + "\nSome fields cannot be read, since " + reason + ". " + remedy
	}
	if len(guesses) == 0 && !reader.SeesRaft() {
		return text + "\nThe rules need a separate method for each kind of request, whose reply has the result. " +
			"If the program has such methods, give their names in Raft.Names. Otherwise remove Cluster.Raft."
	}
	if len(guesses) == 0 {
		return text + "\nGive the program's names in Raft.Names."
	}
	return text + "\nIf these names have the paper's meaning, set:" + raftLine(guesses)
}

// raftGaps returns a warning if rules are off in the trial run. It has no faults, so nearly every run will lack them.
func (t *trial) raftGaps() []string {
	reader := t.Raft()
	if t.raft == nil || reader == nil {
		return nil
	}

	text := ""
	for _, gap := range reader.Transcript().Check().Gaps {
		if remedy := reader.Remedy(gap); remedy != "" {
			text += "\nNot checked: " + harness.DescribeGap(gap) + "." + indented([]string{remedy})
		}
	}
	if text == "" {
		return nil
	}
	return []string{"Some of Raft's rules are off even in a run without faults." + text + t.raftFields()}
}

// raftSuggestion suggests Cluster.Raft to a test that lacks it, if the servers send the messages of Raft.
func (t *trial) raftSuggestion() []string {
	reader := t.Raft()
	if t.raft != nil || reader == nil || !reader.SeesRaft() {
		return nil
	}
	return []string{"The servers send the messages of Raft. To check Raft's rules on them, add this field to the " +
		"Cluster:" + raftLine(reader.Guesses())}
}

// raftAlarm describes the first rule that the trial run has broken, unless that is a known finding.
func (t *trial) raftAlarm() []string {
	if t.raft == nil || t.Raft() == nil || t.report.Known != nil {
		return nil
	}
	alarms := t.Raft().Transcript().Check().Alarms
	if len(alarms) == 0 {
		return nil
	}
	opening := "The"
	if t.raft.AreGiven() {
		opening = "Check Raft.Names first: the"
	}
	return []string{fmt.Sprintf("%s trial run has no faults, but breaks the rule %s."+
		"\n    %s\nA field with another meaning than in the paper can cause that. Otherwise the server has a bug.%s",
		opening, alarms[0].Rule.ID, alarms[0].Text, t.raftFields())}
}

// raftFields lists the calls between the servers, from a new line on.
func (t *trial) raftFields() string {
	return "\nThe trial run has seen these requests and replies:" + indented(t.Raft().Seen())
}

// raftLine returns the field Raft with the given names, on a new line.
func raftLine(names map[string]string) string {
	if len(names) == 0 {
		return "\n    Raft: &programs.Raft{},"
	}
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(names)) {
		pairs = append(pairs, fmt.Sprintf("%q: %q", name, names[name]))
	}
	return "\n    Raft: &programs.Raft{Names: map[string]string{" + strings.Join(pairs, ", ") + "}},"
}

func indented(lines []string) string { return "\n    " + strings.Join(lines, "\n    ") }
