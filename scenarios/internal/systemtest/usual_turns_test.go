//go:build expensive

package systemtest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/services"
	"schism/sim"
)

// quorumStore is a linearizable store without a leader. The server that gets a request reads the record of its key from
// a majority, and writes it or its successor back to a majority. mistake selects a deviation.
type quorumStore struct {
	id      sim.NodeID
	servers []sim.NodeID
	mistake string
	records map[string]record
	rounds  map[roundID]*quorumRound
	stores  int
}

type record struct {
	Key, Value string
	Version    int
}

func (r record) before(other record) bool {
	return r.Version < other.Version || r.Version == other.Version && r.Value < other.Value
}

type roundID struct {
	client sim.NodeID
	number uint64
	writes bool
}

type quorumRound struct {
	request *scenarios.Request[model.Request]
	latest  record
	votes   map[sim.NodeID]bool
}

// merge asks a server to keep the later of its record and this one, or is its answer.
type merge struct {
	round    roundID
	record   record
	isAnswer bool
	isHidden bool
}

func (m *merge) Kind() string { return "Merge" }
func (m *merge) String() string {
	if m.isHidden {
		return "(encrypted)"
	}
	return fmt.Sprint(m.isAnswer, m.record)
}
func (m *merge) Fold(d sim.Digest) sim.Digest { return d.MixString(fmt.Sprint(m.record)) }

func (s *quorumStore) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch m := ev.Msg.(type) {
	case *scenarios.Request[model.Request]:
		if s.mistake == "sharded" && int(m.Op.Key[0])%len(s.servers) != s.id.Number()-1 {
			out.Send(m.Client, m.Refuse())
			return
		}
		s.begin(roundID{m.Client, m.Number, false}, m, record{Key: m.Op.Key}, out)
	case *merge:
		if m.isAnswer {
			s.count(ev.From, m, out)
		} else {
			s.merge(ev.From, m, out)
		}
	default:
		if ev.Kind == sim.Start && s.mistake != "forgets" {
			data, _ := ev.Disk.ReadFile("records")
			_ = json.Unmarshal(s.cipher(data), &s.records)
		} else if ev.Kind == sim.WriteFailed || ev.Kind == sim.SyncFailed {
			out.Exit("the disk fails")
		}
	}
}

func (s *quorumStore) cipher(data []byte) []byte {
	data = slices.Clone(data)
	for i := range data {
		if s.mistake == "encrypted" {
			data[i] ^= 0x80
		}
	}
	return data
}

func (s *quorumStore) begin(id roundID, request *scenarios.Request[model.Request], r record, out *sim.Effects) {
	s.rounds[id] = &quorumRound{request, r, map[sim.NodeID]bool{}}
	for _, n := range s.servers {
		out.Send(n, &merge{round: id, record: r, isHidden: s.mistake == "encrypted"})
	}
}

func (s *quorumStore) merge(from sim.NodeID, m *merge, out *sim.Effects) {
	isNew := s.records[m.record.Key].before(m.record)
	if s.mistake == "stops" && s.id == sim.Server(3) && s.stores >= 5 {
		return
	}
	if isNew {
		s.stores++
		s.records[m.record.Key] = m.record
	}
	answer := &merge{round: m.round, record: s.records[m.record.Key], isAnswer: true, isHidden: m.isHidden}
	data, _ := json.Marshal(s.records)
	out.Replace("records", s.cipher(data))
	out.Sync(0)
	if s.mistake == "own-copy-late" && from == s.id {
		out.Send(from, answer)
	} else {
		out.SendSafe(from, answer)
	}
}

func (s *quorumStore) count(from sim.NodeID, m *merge, out *sim.Effects) {
	r := s.rounds[m.round]
	if r == nil {
		return
	}
	r.votes[from] = true
	if !m.round.writes && r.latest.before(m.record) {
		r.latest = m.record
	}
	quorum := len(s.servers)/2 + 1
	if s.mistake == "quorum-of-four" {
		quorum = 4
	}
	if len(r.votes) < quorum || s.mistake == "needs-n1" && !r.votes[sim.Server(1)] {
		return
	}
	delete(s.rounds, m.round)
	switch op := r.request.Op; {
	case m.round.writes && op.Do == "read":
		out.Send(r.request.Client, r.request.Answer(model.Reply{Value: r.latest.Value}))
	case m.round.writes:
		out.Send(r.request.Client, r.request.Answer(model.Reply{}))
	case op.Do == "read":
		s.begin(roundID{m.round.client, m.round.number, true}, r.request, r.latest, out)
	default:
		next := record{op.Key, op.Value, r.latest.Version + 1}
		s.begin(roundID{m.round.client, m.round.number, true}, r.request, next, out)
	}
}

// quorumSystem returns three servers that promise to serve without one.
func quorumSystem(mistake string) scenarios.System {
	return scenarios.System{
		Server: func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
			return &quorumStore{id: id, servers: servers, mistake: mistake, records: map[string]record{},
				rounds: map[roundID]*quorumRound{}}
		},
		Service: services.Workload{PerClient: []int{20}}.Service(), Sizes: []int{3},
		Availability: checker.Availability{MayBeDown: 1},
		// The store repeats no message, so any loss could leave an operation without an answer.
		Assumes: nemesis.TakesOnce,
	}
}

func quorumScenario(y scenarios.System, title string) *scenarios.Scenario {
	s := scenarios.Table(scenarios.Usual("store", y)).Must("store/" + title)
	s.Network.Loss = 0
	return s
}

// resultsOf counts the results of the first seeds of s.
func resultsOf(s *scenarios.Scenario, seeds uint64) map[string]int {
	results := map[string]int{}
	for seed := range seeds {
		results[s.Run(seed+1, scenarios.Options{}).ID()]++
	}
	return results
}

func TestPromiseToSurviveAMinorityIsChecked(t *testing.T) {
	const seeds = 4
	for _, tt := range []struct{ mistake, scenario, want string }{
		{"", "failover", "clean"}, {"", "split-2-3", "clean"}, {"", "few-copies", "clean"}, {"", "small", "clean"},
		{"encrypted", "failover", "clean"},
		{"needs-n1", "failover", "liveness-write"},
		// Only two of the three bare quorums contain n3, so each find shows that the turn was aimed.
		{"stops", "split-2-3", "liveness-write"},
	} {
		got := resultsOf(quorumScenario(quorumSystem(tt.mistake), tt.scenario), seeds)
		if got[tt.want] != seeds {
			t.Errorf("%q in %s: %v, want only %s", tt.mistake, tt.scenario, got, tt.want)
		}
	}
}

func TestSystemWithoutThePromiseKeepsItsVerdict(t *testing.T) {
	y := quorumSystem("stops")
	y.Availability.MayBeDown = 0
	r := quorumScenario(y, "clock-skew").Run(1, scenarios.Options{})
	if r.Verdict != checker.Valid || !strings.Contains(fmt.Sprint(r.ChecksOff), "Availability.MayBeDown") {
		t.Errorf("%s, with the checks off %q", r.ID(), r.ChecksOff)
	}
}

func TestFailedTurnNamesTheSilentServerAndShrinks(t *testing.T) {
	c := scenarios.DrawCase(quorumScenario(quorumSystem("stops"), "split-2-3"), 1, sim.NewSeeded(1))
	shrunk, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: 150, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	r, err := shrunk.Case.Run(scenarios.Options{})
	if err != nil || shrunk.To.Faults != 1 || !strings.Contains(r.Violations[0].Detail, "n3 lacks the last") {
		t.Errorf("%v, %v: %v\n%s", shrunk, err, r.Violations, shrunk.Case.Schedule)
	}
}

func TestFailedTurnHasItsHaltAndCanBeHurried(t *testing.T) {
	s := quorumScenario(quorumSystem("stops"), "split-2-3")
	full := s.Run(1, scenarios.Options{})
	halt := harness.HaltOf(full)
	if halt == nil || halt.Server != sim.Server(3) || halt.At == 0 || halt.At > sim.Time(s.HealTime()) {
		t.Errorf("the halt of %v is %v", full.Violations, halt)
	}
	if hasty := s.Run(1, scenarios.Options{Hasty: true}); hasty.ID() != full.ID() || hasty.End >= full.End {
		t.Errorf("the hasty run ends with %s at %s, and the full one at %s", hasty.ID(), hasty.End, full.End)
	}
}

func TestTurnBeyondThePromiseOwesNothing(t *testing.T) {
	for faults, want := range map[string]string{ // order: the cases are independent
		"0s after closing-turn crash n1":      "liveness-write",
		"0s after closing-turn crash {n1 n2}": "clean",
		"0s after closing-turn cut n1 -> n2":  "clean",
	} {
		schedule, err := nemesis.ParseSchedule(faults)
		if err != nil {
			t.Fatal(err)
		}
		s := scenarios.Hosting(scenarios.Scenario{Name: "store/turn", Servers: 3, Clients: 1,
			Plan: nemesis.Script(schedule)}, quorumSystem("needs-n1"))
		if got := s.Run(1, scenarios.Options{}).ID(); got != want {
			t.Errorf("%s: %s, want %s", faults, got, want)
		}
	}
}

func TestPromiseWithoutWritesHasNoVerdict(t *testing.T) {
	y := quorumSystem("")
	y.Service = services.Workload{Operations: []string{"read"}}.Service()
	if r := quorumScenario(y, "failover").Run(1, scenarios.Options{}); r.Verdict != checker.Unknown {
		t.Errorf("the verdict is %s, although no write was tried", r.Verdict)
	}
}

func TestFewCopiesAimThePowerLoss(t *testing.T) {
	const seeds = 10
	suspicions := func(mistake string) (runs int) {
		s := quorumScenario(quorumSystem(mistake), "few-copies")
		s.Clients = 1 // a write that a concurrent one supersedes is stored nowhere
		for seed := range uint64(seeds) {
			reached := s.Run(seed+1, scenarios.Options{}).Reached
			if slices.ContainsFunc(reached, func(r sim.Reached) bool { return r.Mark == nemesis.MarkFewCopies }) {
				runs++
			}
		}
		return runs
	}
	for mistake, want := range map[string]bool{"": false, "encrypted": false, "own-copy-late": true} { // order: any
		if runs := suspicions(mistake); (runs > 0) != want {
			t.Errorf("%q has a suspicion in %d runs", mistake, runs)
		}
	}
	got := resultsOf(quorumScenario(quorumSystem("own-copy-late"), "few-copies"), seeds)
	if got["linearizability"] < seeds/3 {
		t.Errorf("%v, want a lost write in a third of the runs", got)
	}
}

func TestCaseThatWaitsForFewCopiesTestsTheFix(t *testing.T) {
	const text = "-- case --\nschema 2\nscenario store/few-copies\nseed %d\n" +
		"-- workload --\nc1 10ms n1 write x 1.1\nc1 10ms n1 write x 1.2\nc1 10ms n1 write x 1.3\n" +
		"-- schedule --\n0s disk all sync 5ms..40ms\n0s after few-copies crash all losing 100%%\n" +
		"1ms after few-copies isolate minority\n2ms after few-copies restart all\n3s recover\n"
	with := func(mistake string, text []byte) *scenarios.CorpusCase {
		c, err := harness.ParseCase(text, scenarios.Table{quorumScenario(quorumSystem(mistake), "few-copies")}.Find)
		if err != nil {
			t.Fatal(err)
		}
		return &scenarios.CorpusCase{Case: c}
	}

	var failure *scenarios.Case
	for seed := 1; failure == nil || failure.Expect != "linearizability"; seed++ {
		failure = with("own-copy-late", fmt.Appendf(nil, text, seed)).Case
		if err := failure.Settle(); err != nil || seed > 50 {
			t.Fatalf("seed %d: no lost write; the error is %v", seed, err)
		}
	}

	review := with("", failure.Text()).Review()
	r, err := review.Accept(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(r.Dropped); got != "[it never reaches the mark few-copies]" {
		t.Errorf("the fix drops the needs %s, want only that of the mark", got)
	}
}

func TestHiddenValuesAreReported(t *testing.T) {
	for mistake, want := range map[string]bool{"": false, "encrypted": true} { // order: the cases are independent
		r := quorumScenario(quorumSystem(mistake), "few-copies").Run(1, scenarios.Options{})
		if got := strings.Contains(fmt.Sprint(r.Notices), "aiming by written values was off"); got != want {
			t.Errorf("%q has the notices %q", mistake, r.Notices)
		}
	}
}

func TestFinalReadsOfShardsAreJudgedByKey(t *testing.T) {
	y := quorumSystem("sharded")
	y.Availability.MayBeDown = 0
	if r := quorumScenario(y, "calm").Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
		t.Errorf("%s: %v", r.ID(), r.Judgements)
	}
}

func TestSmallScenarioHasTheSmallestClusterThatWorks(t *testing.T) {
	for _, tt := range []struct {
		mistake string
		sizes   []int
		want    int
	}{{"", nil, 3}, {"quorum-of-four", nil, 5}, {"", []int{7, 5, 1}, 5}, {"", []int{1, 2}, 2}} {
		y := quorumSystem(tt.mistake)
		y.Sizes = tt.sizes
		y.Availability.MayBeDown = 0
		if c := scenarios.DrawCase(quorumScenario(y, "small"), 1, sim.NewSeeded(1)); c.Servers != tt.want {
			t.Errorf("%q with the sizes %v has %d servers, want %d", tt.mistake, tt.sizes, c.Servers, tt.want)
		}
	}
}
