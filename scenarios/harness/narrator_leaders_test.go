package harness

import (
	"testing"

	"schism/sim"
)

// voter is a server with a log that has voted in reign 2.
type voter struct {
	rigLog
	vote sim.NodeID
}

func (v *voter) Vote() (sim.Reign, sim.NodeID) { return 2, v.vote }

func TestCampaignBeginsWithTheFirstVoteOfAServerForItself(t *testing.T) {
	candidate := &voter{vote: sim.Server(1)}
	for _, tt := range []struct {
		name    string
		machine sim.Machine
		event   sim.EventKind
		latest  sim.Reign
		want    int
	}{
		{"a new reign", candidate, sim.Timeout, 1, 1},
		{"a second candidate", candidate, sim.Timeout, 2, 0},
		{"a vote from before a restart", candidate, sim.Start, 1, 0},
		{"a vote for another", &voter{vote: sim.Server(2)}, sim.Timeout, 1, 0},
		{"no log", idleMachine{}, sim.Timeout, 1, 0},
	} {
		c := newNarrator(true)
		c.campaign.reign = tt.latest
		c.watchCampaign(&sim.StepInfo{Node: sim.Server(1), Machine: tt.machine, Event: &sim.Event{Kind: tt.event}})
		rigWant(t, tt.name, len(c.moments), tt.want)
	}
}

func TestStepDownNamesTheMessageAndTheElectionThatCauseIt(t *testing.T) {
	for _, tt := range []struct {
		name                       string
		event                      sim.EventKind
		now, led                   sim.Reign
		namesSender, namesElection bool
	}{
		{"an open election", sim.Receive, 2, 0, true, true},
		{"an election that was won", sim.Receive, 2, 2, true, false},
		{"a later reign", sim.Receive, 3, 0, true, false},
		{"the same reign", sim.Receive, 1, 0, false, false},
		{"a timeout", sim.Timeout, 2, 0, false, false},
	} {
		c := newNarrator(true)
		c.moments = []TimelineEvent{{Node: sim.Server(2)}}
		c.campaign.reign = 2
		c.roles[1].Led = tt.led
		step := &sim.StepInfo{Seq: 1, Node: sim.Server(1), Event: &sim.Event{Kind: tt.event, From: sim.Server(3)}}
		c.noteStepDown(step, 1, tt.now)
		rigMentions(t, tt.name, rigStory(c), "n3", tt.namesSender)
		rigMentions(t, tt.name, rigStory(c), "election", tt.namesElection)
	}
}
