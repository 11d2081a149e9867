package explain

import (
	"fmt"
	"strings"
	"testing"

	"schism/sim"
)

func TestRetriesAndRepeatedReadsAreFolded(t *testing.T) {
	c1, c2, n1 := sim.Client(1), sim.Client(2), sim.Server(1)
	refused := func(n sim.NodeID) event { return event{Event: &fact{Node: n}, input: connectionRefused} }
	write := func(value string) event {
		return event{Event: &fact{Node: c1}, Said: []string{"calls put x " + value}, outcomes: didCall}
	}
	request := event{Event: &fact{Node: n1, From: c2}, input: "GET /x", ofRead: true}
	answer := event{Event: &fact{Node: c2, From: n1}, Said: []string{"read x -> 1.1"},
		outcomes: didReturn, ofRead: true}
	repair := event{Event: &fact{Node: n1, From: c2, Wrote: true}, input: "GET /x", ofRead: true}
	blocked := answer
	blocked.rank = RankPlot
	for want, events := range map[string][]event{
		"c2*1@1 c1*3@0":        {refused(c1), refused(c2), refused(c1), refused(c1)},
		"c1*1@0 c1*1@1":        {write("1.1"), write("1.2")},
		"n1*3@0 c2*3@1":        {request, answer, request, answer, request, answer},
		"c2*2@0 c2*1@2":        {answer, answer, blocked},
		"n1*1@0 n1*1@1 n1*1@2": {request, repair, repair},
	} {
		var lines []sliceLine
		for i, e := range events {
			e.Event = new(*e.Event)
			e.At = sim.Time(i)
			lines = append(lines, newLine([]*event{&e}))
		}
		var got []string
		for _, l := range foldRepeats(lines, isPolling) {
			got = append(got, fmt.Sprintf("%s*%d@%d", l.Who(), max(1, l.Times), int(l.Since)))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("got %v, want %s", got, want)
		}
	}
}
