package checker

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/sim"
)

// serving is a stage whose servers a [Service] watches. Crashes and cuts are the only faults.
type serving struct {
	living
	service *Service
}

func (v *serving) Condition(n sim.NodeID) sim.Condition {
	if v.Machine(n) == nil {
		return sim.Broken
	}
	return sim.Sound
}

func (v *serving) LinkCondition(from, to sim.NodeID) sim.Condition {
	if v.IsCut(from, to) {
		return sim.Broken
	}
	return sim.Sound
}

// newServing returns five servers that n1 has led for 10 s. An election may take 3 s, an answer 2 s, and a follower
// may lag by 0.4 s.
func newServing(t *testing.T, baseline sim.Ratio) *serving {
	split := NewSplitBrain(asReplica, asReply)
	v := &serving{living{stage: newStage(t, split)}, NewService(asReplica, split)}
	v.service.Reset(Availability{Baseline: baseline, Lag: 400 * time.Millisecond,
		Leader:   Allowance{Usual: time.Second, Reserve: 2 * time.Second},
		Answer:   Allowance{Usual: 100 * time.Millisecond, Reserve: 1900 * time.Millisecond},
		Except:   func(input any) bool { return input == "reconfigure" },
		Disrupts: func(input any) bool { return input == "transfer" }})
	for _, a := range v.servers {
		a.up, a.reign, a.leads = true, 1, a.id == sim.Server(1)
	}
	v.show(sim.Server(1), sim.Start)
	v.pass(10 * time.Second)
	return v
}

// show shows the check an event.
func (v *serving) show(n sim.NodeID, kind sim.EventKind, effects ...sim.Effect) {
	v.seq++
	st := &sim.StepInfo{Seq: v.seq, At: v.now, Node: n, Event: &sim.Event{Kind: kind}, Effects: effects}
	if kind < sim.Crashed {
		st.Machine = v.Machine(n)
	}
	if v.found == nil {
		v.found = v.service.observe(v, st)
	}
}

// pass lets time pass, with an idle step of the second client every 50 ms.
func (v *serving) pass(d time.Duration) {
	for end := v.now.Add(d); v.now < end; {
		v.now = min(end, v.now.Add(50*time.Millisecond))
		v.show(sim.Client(2), sim.Timeout)
	}
}

// play performs one step of a story: a duration that passes, or a word with the numbers of servers.
func (v *serving) play(step string) {
	word, rest, _ := strings.Cut(step, " ")
	if d, err := time.ParseDuration(word); err == nil {
		v.pass(d)
		return
	}
	client := func(f sim.Effect) { v.show(sim.Client(1), sim.Receive, f) }
	switch word {
	case "call":
		client(sim.Effect{Kind: sim.EffectInvoke, Value: rest})
	case "answer":
		client(sim.Effect{Kind: sim.EffectReturn, Outcome: sim.OK})
	case "timeout":
		client(sim.Effect{Kind: sim.EffectReturn, Outcome: sim.Unknown})
	case "provoke":
		v.service.NoteProvocation()
		v.show(0, sim.Faulted)
	case "late":
		v.timeliness.Timely, v.timeliness.Lossless = v.now, v.now
	case "loss":
		v.timeliness.Lossless = v.now
	default:
		for _, number := range strings.Fields(rest) {
			v.playServer(word, v.at(int(number[0]-'0')))
		}
	}
}

// playServer performs the step of a story that is about the server a.
func (v *serving) playServer(word string, a *actor) {
	switch word {
	case "ask":
		v.show(sim.Client(1), sim.Timeout, sim.Effect{Kind: sim.EffectDial, To: a.id})
		return
	case "crash":
		a.up, a.leads = false, false
		v.show(a.id, sim.Crashed)
		return
	case "restart":
		a.up = true
		v.show(a.id, sim.Start)
		return
	case "cut":
		v.cut[[2]sim.NodeID{sim.Client(1), a.id}] = true
		v.show(0, sim.Faulted)
		return
	case "elect":
		a.reign, a.leads = a.reign+1, true
	case "resign":
		a.leads = false
	case "commit":
		a.committed++
		a.applied++
	default:
		v.t.Fatalf("unknown step %q", word)
	}
	v.show(a.id, sim.Receive, sim.Effect{Kind: sim.EffectSend})
}

// outcome returns the counts of the obligations with an ID, after the ID of the violation if there is one.
func (v *serving) outcome(id string) string {
	counts := "none"
	for _, o := range v.service.ledger.Obligations() {
		if o.ID == "service-"+id {
			counts = o.String()
		}
	}
	if v.found != nil {
		return fmt.Sprintf("%s: %s", v.found.ID, counts)
	}
	return counts
}

func TestServiceObligations(t *testing.T) {
	const (
		met    = "1 met, 0 waived, 0 missed"
		missed = "0 met, 0 waived, 1 missed"
		// prompt lets each follower apply an entry in time, so that its next deadline holds.
		prompt = "commit 1, commit 2 3 4 5, "
	)
	waived := func(reason string) string { return "0 met, 1 waived (" + reason + " 1), 0 missed" }
	for _, c := range []struct {
		id, story string
		// hard is the outcome without a baseline, and estimated that with one; "" is the same.
		hard, estimated string
	}{
		{"leader", "5s", "none", ""},
		{"leader", "crash 5, 5s", "none", ""},
		{"leader", "crash 1, 3s, elect 2", met, ""},
		{"leader", "crash 1, 3.1s, elect 2", "service-leader: " + missed, missed},
		{"leader", "crash 1, 2s", waived("end of the run"), ""},
		{"leader", "crash 1, 1s, crash 2 3, 9s", "0 met, 2 waived (fault 2), 0 missed", ""},
		// A late message begins the election anew only if the deadline is hard.
		{"leader", "crash 1, 1s, late, 2.5s, elect 2", "1 met, 1 waived (late message 1), 0 missed",
			waived("late message")},
		{"leader", "crash 1, 1s, loss, 2.5s, elect 2", "service-leader: " + missed, missed},
		// The first election uses 1.5 s of the reserve, which leaves 1.5 s for the second.
		{"leader", "crash 1, 2.5s, elect 2, 5s, crash 2, 1.4s, elect 3", "2 met, 0 waived, 0 missed", ""},
		{"leader", "crash 1, 2.5s, elect 2, 5s, crash 2, 1.6s, elect 3", "service-leader: 1 met, 0 waived, 1 missed",
			"1 met, 0 waived, 1 missed"},
		// An action suspends the deadline until it returns, and for 3 s at most.
		{"leader", "call transfer, resign 1, 2s, answer, 2.5s, elect 2", met, ""},
		{"leader", "call transfer, resign 1, 1s, answer, 3.1s, elect 2", "service-leader: " + missed, missed},
		{"leader", "call transfer, resign 1, 5.9s, elect 2", met, ""},
		{"leader", "call transfer, resign 1, 6.5s, elect 2", "service-leader: " + missed, missed},

		{"steady", "5s", met, ""},
		{"steady", "call transfer, 1s, resign 1", met, ""},
		{"steady", "call transfer, answer, 4s, resign 1", "service-steady: 1 met, 0 waived, 1 missed",
			"1 met, 0 waived, 1 missed"},
		{"steady", "provoke, 0.1s, resign 1", waived("fault"), ""},
		{"steady", "provoke, 4s, resign 1", "service-steady: " + missed, missed},
		// A server that returns may depose the leader only if it may have missed the end of an action.
		{"steady", "provoke, crash 5, 9s, restart 5, 0.1s, resign 1", "1 met, 1 waived (fault 1), 0 missed", ""},
		{"steady", "provoke, 9s, crash 5, 9s, restart 5, 0.1s, resign 1", "1 met, 1 waived (fault 1), 0 missed",
			"1 met, 0 waived, 1 missed"},
		{"steady", "resign 1", "service-steady: " + missed, missed},
		{"steady", "late, resign 1", waived("late message"), ""},
		{"steady", "crash 5, 0.5s, resign 1", "1 met, 1 waived (fault 1), 0 missed", ""},
		{"steady", "crash 5, 2s, resign 1", "1 met, 1 waived (fault 1), 0 missed", "1 met, 0 waived, 1 missed"},

		{"answer", "call, ask 1, 2s, answer", met, ""},
		{"answer", "call, 2.1s, answer", "service-answer: " + missed, missed},
		{"answer", "call, 1s, loss, 1.1s, answer", waived("lost message"), ""},
		{"answer", "call, 0.5s, timeout", waived("unknown outcome"), ""},
		{"answer", "call, 1.5s, timeout", waived("unknown outcome"), missed},
		{"answer", "call reconfigure, 5s", waived("excepted"), ""},
		{"answer", "call transfer, 5s", waived("operator's action"), ""},
		{"answer", "call transfer, answer, call, 2.1s, answer",
			"service-answer: 0 met, 1 waived (operator's action 1), 1 missed",
			"0 met, 1 waived (operator's action 1), 1 missed"},
		{"answer", "cut 3, call, 5s", waived("fault"), ""},
		{"answer", "call, 1s, crash 1, 2s", waived("fault"), ""},
		{"answer", "crash 1, call, 2.5s", waived("no steady leader"), ""},
		{"answer", "crash 5, call, ask 5, 5s", waived("server outside the quorum"), ""},

		{"lag", "commit 1, 0.4s, commit 2 3 4 5", "4 met, 0 waived, 0 missed", ""},
		{"lag", "commit 1, commit 2 3 4, 1s", "3 met, 1 waived (catching up 1), 0 missed", ""},
		{"lag", prompt + "commit 1, commit 2 3 4, 1s", "service-lag: 7 met, 0 waived, 1 missed",
			"7 met, 0 waived, 1 missed"},
		{"lag", prompt + "loss, 0.5s, commit 1, commit 2 3 4, 1s", "7 met, 1 waived (lost message 1), 0 missed", ""},
		{"lag", prompt + "commit 1, commit 2 3 4, crash 5, 1s", "7 met, 1 waived (fault 1), 0 missed", ""},
	} {
		if c.estimated == "" {
			c.estimated = c.hard
		}
		for baseline, want := range map[sim.Ratio]string{0: c.hard, DefaultBaseline: c.estimated} {
			v := newServing(t, baseline)
			for step := range strings.SplitSeq(c.story, ", ") {
				v.play(step)
			}
			if got := v.outcome(c.id); got != want {
				t.Errorf("%s, baseline %v: %s:\n got %s\nwant %s", c.id, baseline, c.story, got, want)
			}
		}
	}
}
