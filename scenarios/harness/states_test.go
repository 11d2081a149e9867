package harness

import (
	"testing"

	"schism/sim"
)

func TestProtocolMarksItsLeadersIfItNamesTheMark(t *testing.T) {
	rigWant(t, "nowhere", new(Protocol).marksLeaders(), false)
	rigWant(t, "in Marks", (&Protocol{Marks: map[string]string{sim.MarkLeaderElected: "leads"}}).marksLeaders(), true)
	rigWant(t, "in MarkNames", (&Protocol{MarkNames: []string{sim.MarkLeaderElected}}).marksLeaders(), true)
}

func TestKindsOfMessagesAreCompleteIfServersAndServiceListTheirs(t *testing.T) {
	for _, tt := range []struct {
		name     string
		service  Service
		messages []string
		want     bool
	}{
		{"both", rigService(), []string{"Vote"}, true},
		{"only the service", rigService(), nil, false},
		{"only the servers", nil, []string{"Vote"}, false},
	} {
		s := rigScenario()
		s.System.Service = tt.service
		s.System.Protocol.Messages = tt.messages
		rigWant(t, tt.name, !NewRunner(s).names(&Case{Scenario: s}).Messages.More, tt.want)
	}
}
