package sim_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/sim"
)

// stepper is a leader that performs the next of its actions every 10 ms.
type stepper struct {
	actions []func(s *stepper, out *sim.Effects)
	reign   sim.Reign
	leads   bool
}

func (s *stepper) Reign() (sim.Reign, bool) { return s.reign, s.leads }

func (s *stepper) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Timeout {
		s.actions[0](s, out)
		s.actions = s.actions[1:]
	}
	if (ev.Kind == sim.Start || ev.Kind == sim.Timeout) && len(s.actions) > 0 {
		out.SetTimer(0, ms(10), ms(10))
	}
}

// runStepper runs c with one stepper, a silent client, and syncs of 3 ms.
func runStepper(c sim.Config, actions ...func(*stepper, *sim.Effects)) *sim.Result {
	c.Servers, c.Clients, c.Chooser, c.Limit = 1, 1, dull(), at(1000)
	c.Disk = sim.DiskProfile{SyncMin: ms(3), SyncMax: ms(3)}
	c.NewServer = func(sim.NodeID) sim.Machine { return &stepper{actions: actions} }
	c.NewClient = func(sim.NodeID) sim.Machine { return &stepper{} }
	return sim.Run(c)
}

// uponEach returns faults without an effect for the first five times that a server enters the state.
func uponEach(state string) (faults []sim.Planned) {
	for nth := 1; nth <= 5; nth++ {
		faults = append(faults, sim.Planned{When: sim.Trigger{State: state, Nth: nth},
			Do: action{"nothing", func(sim.Faults) {}}})
	}
	return faults
}

func TestWindowsOpenAtTheirSteps(t *testing.T) {
	write := func(_ *stepper, out *sim.Effects) { out.Append("log", []byte("x")) }
	reply := func(_ *stepper, out *sim.Effects) { out.Send(sim.Client(1), &note{}) }
	replySafely := func(_ *stepper, out *sim.Effects) { out.Sync(0); out.SendSafe(sim.Client(1), &note{}) }
	campaign := func(s *stepper, out *sim.Effects) { s.reign++; out.Send(n1, &note{}) }
	for state, want := range map[string][]sim.Time{ // order: the cases are independent
		sim.StateStarted:      {0},
		sim.StateWrote:        {at(10), at(20)},
		sim.StateSentUnsynced: {at(30)},
		sim.StateSynced:       {at(43)},
		sim.StateReplied:      {at(30), at(43), at(50)},
		sim.StateReignRaised:  {at(60)},
	} {
		r := runStepper(sim.Config{Faults: uponEach(state)}, write, write, reply, replySafely, reply, campaign)
		var got []sim.Time
		for _, f := range r.Applied {
			got = append(got, f.At)
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", state, d)
		}
	}
}

// The server has a pending write from 10 ms to 33 ms, and from 40 ms on. At 15 ms, it does not enter that state.
func TestTriggerWithSinceWaitsForTheNextEntry(t *testing.T) {
	write := func(_ *stepper, out *sim.Effects) { out.Append("log", []byte("x")) }
	sync := func(_ *stepper, out *sim.Effects) { out.Sync(0) }
	for _, asWritten := range []bool{false, true} {
		faults := uponEach(sim.StateWritePending)
		for i := range faults {
			faults[i].When.Since = ms(15)
		}
		r := runStepper(sim.Config{Faults: faults, AsWritten: asWritten}, write, write, sync, write)
		if len(r.Applied) != 1 || r.Applied[0].At != at(40) {
			t.Errorf("with AsWritten %t, the faults are %v, want one at 40 ms", asWritten, r.Applied)
		}
	}
}

func TestReplyCountsIfItsChannelIsOpenWhenItLeaves(t *testing.T) {
	type effect func(*sim.Effects, sim.ChanID)
	reply := func(out *sim.Effects, c sim.ChanID) { out.SendOn(c, streamed("ok")) }
	sendNoData := func(out *sim.Effects, c sim.ChanID) { out.SendOn(c, streamed("")) }
	hangUp := (*sim.Effects).Close
	for _, test := range []struct {
		name    string
		effects []effect
		want    int
	}{
		{"reply", []effect{reply}, 1},
		{"reply and close", []effect{reply, hangUp}, 1},
		{"close and reply", []effect{hangUp, reply}, 0},
		{"no data", []effect{sendNoData}, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := sim.Config{Servers: 1, Clients: 1, Faults: uponEach(sim.StateReplied)}
			_, r := run(t, c, func(_ *diary, id sim.NodeID, _ sim.Time, ev sim.Event, out *sim.Effects) {
				switch {
				case id.IsClient() && ev.Kind == sim.Start:
					out.Dial(n1, 0)
				case id == n1 && ev.Kind == sim.Opened:
					for _, do := range test.effects {
						do(out, ev.Chan)
					}
				}
			})
			if len(r.Applied) != test.want {
				t.Errorf("%d faults have fired, want %d", len(r.Applied), test.want)
			}
		})
	}
}

func TestStateOfTheProtocolHidesAWindow(t *testing.T) {
	never := func(string) sim.State { return func(sim.View, sim.NodeID) bool { return false } }
	if r := runStepper(sim.Config{Faults: uponEach(sim.StateStarted), States: never}); len(r.Applied) > 0 {
		t.Errorf("applied %v", r.Applied)
	}
}

func TestLeaderMarks(t *testing.T) {
	lead := func(s *stepper, _ *sim.Effects) { s.reign, s.leads = s.reign+1, true }
	stay := func(*stepper, *sim.Effects) {}
	resign := func(s *stepper, _ *sim.Effects) { s.leads = false }
	announce := func(s *stepper, out *sim.Effects) { lead(s, out); out.Mark(sim.MarkLeaderElected) }
	for _, test := range []struct {
		name  string
		on    bool
		first func(*stepper, *sim.Effects)
		want  []string
	}{
		{"off", false, lead, nil},
		{"on", true, lead, []string{"10ms leader-elected", "30ms leader-elected", "40ms leader-stepped-down"}},
		{"own mark", true, announce, []string{"10ms leader-elected", "40ms leader-stepped-down"}},
	} {
		var got []string
		for _, m := range runStepper(sim.Config{LeaderMarks: test.on}, test.first, stay, lead, resign).Reached {
			got = append(got, fmt.Sprint(m.At.Sub(0), " ", m.Mark))
		}
		if d := cmp.Diff(test.want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", test.name, d)
		}
	}
}

// asker is a client that performs one operation every 10 ms, at the servers in its script. A negative number is a read.
type asker struct{ script []int }

func (a *asker) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Receive {
		out.Return(nil, sim.OK)
		a.script = a.script[1:]
	}
	switch {
	case ev.Kind == sim.Timeout:
		out.Invoke(a.script[0] > 0)
		out.Send(sim.Server(max(a.script[0], -a.script[0])), &note{})
	case len(a.script) > 0:
		out.SetTimer(0, ms(10), ms(10))
	}
}

// answerer is a server that returns each message.
type answerer struct{}

func (answerer) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Receive {
		out.Send(ev.From, ev.Msg)
	}
}

func TestWritesShowWhichServerServes(t *testing.T) {
	for when, want := range map[sim.Trigger][]sim.Time{ // order: the cases are independent
		{State: sim.StateAcknowledged}:                {at(10), at(20), at(40), at(50), at(60)},
		{State: sim.StateAcknowledged, On: n2}:        {at(40)},
		{State: sim.StateAcknowledged, Since: ms(40)}: {at(40), at(50), at(60)},
		{State: sim.StateTookOver}:                    {at(10), at(40), at(50), at(60)},
	} {
		faults := uponEach(when.State)
		for i := range faults {
			faults[i].When.On, faults[i].When.Since = when.On, when.Since
		}
		r := sim.Run(sim.Config{Servers: 2, Clients: 1, Chooser: dull(), Limit: at(1000),
			Faults: append(faults, crashAt(53), restartAt(54)), Writes: func(input any) bool { return input.(bool) },
			NewServer: func(sim.NodeID) sim.Machine { return answerer{} },
			NewClient: func(sim.NodeID) sim.Machine { return &asker{[]int{1, 1, -2, 2, 1, 1}} }})
		var got []sim.Time
		for _, f := range r.Applied {
			if f.When.Waits() {
				got = append(got, f.At)
			}
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("%+v (-want +got):\n%s", when, d)
		}
	}
}

func TestLeaderTakesOverWhenItIsElected(t *testing.T) {
	lead := func(s *stepper, _ *sim.Effects) { s.reign, s.leads = s.reign+1, true }
	r := runStepper(sim.Config{Faults: uponEach(sim.StateTookOver)}, lead, func(*stepper, *sim.Effects) {}, lead)
	if len(r.Applied) != 2 || r.Applied[0].At != at(10) || r.Applied[1].At != at(30) {
		t.Errorf("faults %v, want them at 10 ms and 30 ms", r.Applied)
	}
}
