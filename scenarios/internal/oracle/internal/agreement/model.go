package agreement

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/observe/writegap"
	"schism/scenarios/internal/oracle/internal/script"
	"schism/sim"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// maxSeeds bounds the search for a run with the real first leader.
const maxSeeds = 100

// Run is the model's side of one take.
type Run struct {
	// Command repeats the run.
	Command string
	Report  *scenarios.Report
	Events  script.Take
}

// Play runs a script on its model, with the measured times of a take. It uses the lowest seed that elects the take's
// first leader, so that a name has the same role on both sides. No later event affects that choice.
func Play(s script.Script, real script.Take) (Run, error) {
	s.Faults = real.Faults()
	s.Settings = append(slices.Clip(s.Settings), writegap.Setting+"=0s") // the real servers have had no steady writes
	if s.Scenario == script.ZooKeeper {
		s.Settings = append(s.Settings, "expiry-fails-call=false") // the recorder opens a new session for such a call
	}
	scenario := scenarios.Must(s.Scenario).WithServers(s.Servers).WithFaults(s.Faults)
	for _, setting := range s.Settings {
		name, value, _ := strings.Cut(setting, "=")
		scenario = scenario.WithSetting(name, value)
	}
	if err := harness.ChangesOf(scenario).Err; err != nil {
		return Run{}, err
	}

	want := real.Of(script.Leads)[0].Server
	for seed := uint64(1); seed <= maxSeeds; seed++ {
		var first firstLeader
		scenario.Run(seed, scenarios.Options{Watch: &first})
		if first.server.String() != want {
			continue
		}

		w := witness{repairs: real.Repairs(), hasJoined: map[sim.NodeID]bool{}}
		report := scenario.Run(seed, scenarios.Options{Story: true, Audit: true, PastViolations: true, Watch: &w})
		return Run{
			Command: fmt.Sprintf("schism run %v --seed %d --past-violations", s, seed),
			Report:  report,
			Events:  append(w.events, firstWrites(report.History, real)...),
		}, nil
	}
	return Run{}, fmt.Errorf("%s is the first leader for none of %d seeds", want, maxSeeds)
}

// firstLeader is an observer that ends a run at its first election.
type firstLeader struct{ server sim.NodeID }

// Observe implements [sim.Observer].
func (f *firstLeader) Observe(v sim.View, _ *sim.StepInfo) error {
	if leader, ok := v.Leader(); ok && f.server == 0 {
		f.server = leader
		return errors.New("the first leader is known")
	}
	return nil
}

// witness is an observer that collects the events which the recorder sees of real servers.
type witness struct {
	events  script.Take
	leaders []sim.NodeID
	// open lists the calls that have not ended.
	open []*calls.Order
	// repairs lists those that await their event Rejoined. hasJoined holds the servers that have ever had a leader.
	repairs   []time.Duration
	hasJoined map[sim.NodeID]bool
}

// Observe implements [sim.Observer].
func (w *witness) Observe(v sim.View, s *sim.StepInfo) error {
	leaders := v.Leaders()
	for _, n := range leaders {
		if !slices.Contains(w.leaders, n) {
			w.add(s, script.Event{Kind: script.Leads, Server: n.String()})
		}
	}
	w.leaders = append(w.leaders[:0], leaders...)

	for _, f := range s.Effects {
		if f.Kind == sim.EffectExit {
			w.add(s, script.Event{Kind: script.Exits, Server: s.Node.String(), Note: f.Name})
		}
	}
	if len(w.repairs) > 0 {
		w.observeRejoining(v, s)
	}
	if s.Node.IsClient() && s.Event != nil {
		w.observeClient(v, s)
	}
	return nil
}

func (w *witness) observeClient(v sim.View, s *sim.StepInfo) {
	client := s.Node.String()
	switch m := s.Event.Msg.(type) {
	case *calls.Order:
		w.open = append(w.open, m)
	case *zkapi.WatchEvent:
		w.add(s, script.Event{Kind: script.Notified, Client: client, Result: script.ZooKeeperEvent(m)})
	case *kvapi.WatchResponse:
		for _, e := range m.Events {
			w.add(s, script.Event{Kind: script.Notified, Client: client, Result: script.EtcdEvent(e)})
		}
	}

	i := slices.IndexFunc(w.open, func(o *calls.Order) bool { return o.HasEnded })
	if i < 0 {
		return
	}
	o := w.open[i]
	w.open = slices.Delete(w.open, i, i+1)

	e := script.Event{Kind: script.Answer, Client: client, Text: o.Text, Result: script.Unanswered, Note: o.Refusal}
	if o.Outcome == sim.OK {
		e.Result, _ = resultOf(returning(v, s))
		e.Server = s.Event.From.String()
	}
	w.add(s, e)
}

// returning returns the request that a client ends in a step. The history gets its output only after the observers.
func returning(v sim.View, s *sim.StepInfo) (last sim.Op) {
	for _, op := range v.History() {
		if op.Client == s.Node {
			last = op
		}
	}
	for _, f := range s.Effects {
		if f.Kind == sim.EffectReturn {
			last.Output = f.Value
		}
	}
	return last
}

// observeRejoining adds the events of the kind script.Rejoined.
func (w *witness) observeRejoining(v sim.View, s *sim.StepInfo) {
	isWhole := true
	for _, n := range v.Servers() {
		if hasLeader(v.Machine(n)) {
			w.hasJoined[n] = true
		} else if v.Up(n) && w.hasJoined[n] {
			isWhole = false
		}
	}

	now := time.Duration(s.At).Round(time.Millisecond)
	for isWhole && len(w.repairs) > 0 && w.repairs[0] < now {
		w.add(s, script.Event{Kind: script.Rejoined, Took: now - w.repairs[0]})
		w.repairs = w.repairs[1:]
	}
}

func hasLeader(m sim.Machine) bool {
	switch m := m.(type) {
	case raftkv.RaftDecorator:
		return hasLeader(m.Decorated())
	case *kvserver.Server:
		return m.Raft() != nil && m.Raft().Leader() != 0
	case *zkserver.Server:
		return m.Zab() != nil && m.Zab().Serving()
	}
	return false
}

func (w *witness) add(s *sim.StepInfo, e script.Event) {
	e.At = time.Duration(s.At).Round(time.Millisecond)
	w.events = append(w.events, e)
}

// resultOf returns the result of a request, and whether that is the answer to a write.
func resultOf(op sim.Op) (result string, isWrite bool) {
	switch out := op.Output.(type) {
	case *kvapi.Output:
		in := op.Input.(*kvapi.Op)
		return script.EtcdResult(in, out), in.Writes()
	case *zkapi.Output:
		in := op.Input.(*zkapi.Op)
		return script.ZooKeeperResult(in, out), in.Writes()
	}
	return script.Unanswered, false
}

// firstWrites returns the events of the kind script.Wrote. The workload also draws writes that the store rejects, such
// as the delete of a missing znode. They count, since their answer needs a commit too.
func firstWrites(history []sim.Op, real script.Take) (events script.Take) {
	if hasCalls(real) {
		return nil
	}

	for _, fault := range faultTimes(real) {
		var ends []time.Duration
		for _, op := range history {
			if _, isWrite := resultOf(op); isWrite && time.Duration(op.Call) > fault {
				ends = append(ends, time.Duration(op.Return).Round(time.Millisecond))
			}
		}
		if len(ends) > 0 {
			at := slices.Min(ends)
			events = append(events, script.Event{At: at, Kind: script.Wrote, Took: at - fault})
		}
	}
	return events
}
