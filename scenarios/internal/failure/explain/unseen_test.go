package explain

import (
	"testing"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// batch is a segment with the requests of the given names.
type batch struct {
	opaqueSegment
	methods []string
}

func (b batch) Messages() (all []*programio.Message) {
	for _, method := range b.methods {
		all = append(all, &programio.Message{Method: method})
	}
	return all
}

// inquire returns an inquiry into a violation at the last event.
func (s script) inquire(id string) *inquiry {
	v := &sim.Violation{ID: id, Seq: uint64(len(s.Events) - 1)}
	return s.newInquiry(nil, &harness.Report{Result: &sim.Result{Violation: v}, Violations: []*sim.Violation{v}})
}

func TestAMessageThatMayHaveArrivedIsNotCalledMissing(t *testing.T) {
	for _, tt := range []struct {
		name, text string
		segment    programio.Segment
		isMissing  bool
	}{
		{"another message", "Status", batch{methods: []string{"Status"}}, true},
		{"behind another message", "Status + Append", batch{methods: []string{"Status", "Append"}}, false},
		{"undecoded", "1 byte", opaqueSegment{}, false},
	} {
		other := event{Event: &fact{Kind: sim.Receive, From: sim.Server(3)}, input: tt.text}
		t.Run("round/"+tt.name, func(t *testing.T) {
			s := newScript()
			asked := s.step(1, 1, event{Event: &fact{}, asks: 2}).head
			replied := s.step(1, 2, event{Event: &fact{SentBy: asked}}).head
			s.step(1, 1, other).segment = tt.segment
			last := s.step(1, 1, event{Event: &fact{Kind: sim.Receive, From: sim.Server(2), SentBy: replied},
				input: "Append reply"})
			last.segment = fakeSegment{message: &programio.Message{Request: &programio.Message{Method: "Append"}}}
			if e := s.Happening(last.head); s.remarkOnRound(e, sim.Op{}, sim.Server(3)) != tt.isMissing {
				t.Errorf("got %v", e.remarks)
			}
		})
	}
}

func TestAStallQuotesNoErrorOfAHealthyCluster(t *testing.T) {
	for _, tt := range []struct {
		name              string
		fault, line, halt int
		isQuoted          bool
	}{
		{"from the formation", 25, 1, 26, false},
		{"after a fault", 5, 10, 26, true},
		{"at the last progress", 25, 10, 10, true},
		{"without any progress", 25, 1, 0, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newScript()
			for second := range 60 {
				step := s.step(second, 1, event{Event: &fact{}, breaks: second == tt.fault})
				if second == tt.line {
					step.printed = []string{"err: the log is closed"}
				}
			}
			q := s.inquire("liveness-answer")
			q.halt = &harness.Halt{At: atSecond(tt.halt)}
			if got := q.lastErrorLine(0) != nil; got != tt.isQuoted {
				t.Errorf("quoted: %v", got)
			}
		})
	}
}

func TestAFailureOfOneProcessShowsOnlyItsOwnLags(t *testing.T) {
	for _, id := range []string{"panic:main.run", "data-race:main.run"} {
		t.Run(id, func(t *testing.T) {
			s := newScript()
			s.step(5, 1, event{Event: &fact{Kind: sim.Timeout}}).condition = lagOf("own.go:1")
			s.step(5, 2, event{Event: &fact{Kind: sim.Timeout}}).condition = lagOf("other.go:1")
			s.step(5, 1, event{Event: &fact{Kind: sim.Timeout}, outcomes: didTurn,
				Said: []string{stops + "exit status 2"}})
			s.check(t, id, nil, []string{"own.go"}, []string{"other.go"})
		})
	}
}
