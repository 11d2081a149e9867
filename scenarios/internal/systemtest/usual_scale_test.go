//go:build expensive

package systemtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/sim"
)

// standby is a server that leads once it has not heard of a leader for its timeout. Only a leader answers. The servers
// store nothing, since only the time of their failover matters.
type standby struct {
	id      sim.NodeID
	servers []sim.NodeID
	// timeout is 0 if n1 leads for ever.
	timeout time.Duration
	reign   sim.Reign
	leads   bool
}

type beat struct{ reign sim.Reign }

func (beat) Kind() string                   { return "Beat" }
func (b beat) String() string               { return fmt.Sprint(b.reign) }
func (b beat) Fold(d sim.Digest) sim.Digest { return d.Mix(uint64(b.reign)) }

func (s *standby) Reign() (sim.Reign, bool) { return s.reign, s.leads }

func (s *standby) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	const interval = 200 * time.Millisecond
	wait := s.timeout + time.Duration(s.id.Number()-1)*interval/4
	switch m := ev.Msg.(type) {
	case *scenarios.Request[string]:
		if s.leads || m.Op == "take" { // as if that operation had a leader of its own
			out.Send(m.Client, m.Answer("ok"))
		} else {
			out.Send(m.Client, m.Refuse())
		}
	case beat:
		if m.reign >= s.reign && s.timeout > 0 {
			s.reign = m.reign
			s.leads = false
			out.SetTimer(0, wait, wait)
		}
	default:
		switch {
		case ev.Kind == sim.Start && (s.timeout > 0 || s.id == sim.Server(1)):
			out.SetTimer(0, wait, wait)
		case ev.Kind == sim.Timeout:
			if !s.leads {
				s.reign = sim.Reign(now)
				s.leads = true
			}
			for _, n := range s.servers {
				if n != s.id {
					out.Send(n, beat{s.reign})
				}
			}
			out.SetTimer(0, interval, interval)
		}
	}
}

// standbys returns a system of three such servers. starts, if not nil, counts their starts.
func standbys(timeout time.Duration, starts *int) scenarios.System {
	return scenarios.System{Sizes: []int{3},
		Server: func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
			if starts != nil {
				*starts++
			}
			return &standby{id: id, servers: servers, timeout: timeout}
		},
		Service: scenarios.ServiceOf[string, string]{Op: func(_ func(int) int, v string) string { return "put " + v }},
	}
}

func standbyScenario(y scenarios.System, title string) *scenarios.Scenario {
	return scenarios.Table(scenarios.Usual("s", y)).Must("s/" + title)
}

func TestTimeScaleLetsIsolationsOutlastTheTimeout(t *testing.T) {
	const s = time.Second
	for _, tt := range []struct {
		override         int
		timeout          time.Duration
		scale, elections string
	}{
		{0, s / 2, "time scale 1: after the loss of a server, the next write succeeded within", "6 of 6"},
		{0, 3 * s, "time scale 2: ", "6 of 6"},
		{0, 7 * s, "time scale 4: ", "5 of 5"}, // one fault precedes the first election
		{0, 12 * s, "time scale 8: ", "6 of 6"},
		{0, 0, "time scale 1: there is no failover: no write succeeded within 40s after n1 was cut off", "0 of 6"},
		{1, 7 * s, "time scale 1: System.TimeScale is set", "0 of 4"},
		{4, 7 * s, "time scale 4: System.TimeScale is set", "5 of 5"},
	} {
		y := standbys(tt.timeout, nil)
		y.TimeScale = tt.override
		report := scenarios.HuntAll(t.Context(), scenarios.Table{standbyScenario(y, "isolate-leader")},
			scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 2}, Workers: 1})
		text := report.Result(huntreport.ResultOptions{}).Work()
		if !strings.Contains(text, tt.scale) ||
			!strings.Contains(text, tt.elections+" long isolations of the leader led to") {
			t.Errorf("%+v:\n%s", tt, text)
		}
		name, _, _ := strings.Cut(tt.scale, ":")
		isStretched := name != "time scale 1"
		result := report.Result(huntreport.ResultOptions{}).Text()
		if strings.Contains(result, "; at "+name+", default deadlines") != isStretched {
			t.Errorf("%+v: the verdict must name exactly the scales above 1:\n%s", tt, result)
		}
		if tt.override != 1 && report.Verdict() != checker.Valid {
			t.Errorf("%+v: %v", tt, report.Findings)
		}
	}
}

// dependent is a standby that refuses all requests unless it has just heard from n3.
type dependent struct {
	*standby
	heard sim.Time
}

func (d *dependent) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	request, isRequest := ev.Msg.(*scenarios.Request[string])
	_, isBeat := ev.Msg.(beat)
	switch needed := sim.Server(3); {
	case d.id == needed && isBeat:
		out.Send(ev.From, beat{})
	case ev.From == needed:
		d.heard = now
	case isRequest && (d.id == needed || now.Sub(d.heard) > 100*time.Millisecond):
		out.Send(request.Client, request.Refuse())
	case d.id != needed:
		d.standby.Step(now, ev, out)
	}
}

func TestSlowFailoverDoesNotHideAMissingOne(t *testing.T) {
	const timeout = 7 * time.Second
	y := standbys(timeout, nil)
	y.Server = func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
		return &dependent{standby: &standby{id: id, servers: servers, timeout: timeout}}
	}

	report := scenarios.HuntAll(t.Context(), scenarios.Table{standbyScenario(y, "calm")},
		scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}, Workers: 1})
	text := report.Result(huntreport.ResultOptions{}).Work()
	if !strings.Contains(text, "within 40s after n3 was cut off") {
		t.Error(text)
	}
}

func TestTimeScaleIgnoresUpdatesThatAnotherLeaderServes(t *testing.T) {
	y := standbys(7*time.Second, nil)
	y.Service = scenarios.ServiceOf[string, string]{Op: func(pick func(int) int, v string) string {
		return []string{"take", "put " + v}[pick(2)]
	}}
	report := scenarios.HuntAll(t.Context(), scenarios.Table{standbyScenario(y, "calm")},
		scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 1}, Workers: 1})
	if text := report.Result(huntreport.ResultOptions{}).Work(); !strings.Contains(text, "time scale 4") {
		t.Error(text)
	}
}

func TestCasesKeepTheirTimeScale(t *testing.T) {
	for _, scales := range [][2]int{{1, 0}, {0, 1}} { // 0 is the measured scale of 4
		saved := scales[0]
		y := standbys(7*time.Second, nil)
		y.TimeScale = saved
		s := standbyScenario(y, "new-leaders")
		c, err := scenarios.CaseOf(s, 3)
		if err != nil {
			t.Fatal(err)
		}
		if r := s.Run(3, scenarios.Options{}); r.Digest != c.Digest || r.Schedule.String() != s.Schedule(3).String() {
			t.Errorf("TimeScale %d: the seed and its case differ", saved)
		}
		text := string(c.Text())
		if strings.Contains(text, "setting time.scale 4") != (saved == 0) {
			t.Errorf("TimeScale %d:\n%s", saved, text)
		}
		starts := 0
		y = standbys(7*time.Second, &starts)
		y.TimeScale = scales[1]
		table := scenarios.Table(scenarios.Usual("s", y))
		parsed, err := table.ParseCase([]byte(text))
		if err != nil || starts > 0 {
			t.Fatalf("reading the case has started %d servers: %v", starts, err)
		}
		r, err := parsed.Run(scenarios.Options{})
		if err != nil || parsed.Drift(r) != nil || starts != 3+r.Restarts {
			t.Errorf("a case of TimeScale %d in the other one: %v, %d starts, %v", saved, err, starts, parsed.Drift(r))
		}
		wrong := strings.Replace(text, "time.scale 4", "time.scale 3", 1)
		if _, err := table.ParseCase([]byte(wrong)); (err != nil) != (saved == 0) {
			t.Errorf("TimeScale %d with the scale 3: %v", saved, err)
		}
	}
}

func TestInvalidTimeScaleIsRefused(t *testing.T) {
	defer func() {
		if got := fmt.Sprint(recover()); !strings.Contains(got, `System.TimeScale: want 1, 2, 4 or 8, not "3"`) {
			t.Errorf("got %s", got)
		}
	}()
	y := standbys(time.Second, nil)
	y.TimeScale = 3
	scenarios.Usual("s", y)
}

func TestScaleLeavesSomePlansAsTheyAre(t *testing.T) {
	for title, isStretched := range map[string]bool{"hung-disk": true, "long-outage": false, "startup": false} {
		var schedules []string
		for _, scale := range []int{1, 8} {
			y := standbys(time.Second, nil)
			y.Startup = 30 * time.Second
			y.TimeScale = scale
			// A known finding makes a copy of each scenario, which must keep the scale.
			table := scenarios.Table(scenarios.Usual("s", y)).WithKnown(scenarios.KnownFinding{ID: "x", Reason: "y"})
			schedules = append(schedules, table.Must("s/"+title).Schedule(1).String())
		}
		if (schedules[0] != schedules[1]) != isStretched {
			t.Errorf("%s has the schedules %q", title, schedules)
		}
	}
}

func TestSplitCutsOffAMinority(t *testing.T) {
	for _, tt := range []struct {
		servers    int
		fault, doc string
		skipped    []string
	}{
		{3, "split leader | rest", "the leader in the minority", []string{"s/ring"}},
		{4, "split leader | rest", "the leader in the minority", nil},
		{5, "split leader+1 | rest", "the leader among the 2", nil},
		{2, "split leader+1 | rest", "Like calm", []string{"s/split-2-3", "s/split-2-2-1", "s/bridge", "s/ring"}},
	} {
		y := standbys(time.Second, nil)
		y.Sizes = []int{tt.servers}
		y.TimeScale = 1
		table := scenarios.Table(scenarios.Usual("s", y))
		var skipped []string
		for _, s := range table {
			if !slices.Contains(table.Distinct(), s) {
				skipped = append(skipped, s.Name)
			}
		}
		s := table.Must("s/split-2-3")
		if got := s.Schedule(1)[0].Do.String(); got != tt.fault || !strings.Contains(s.Doc, tt.doc) ||
			!slices.Equal(skipped, tt.skipped) {
			t.Errorf("%+v: got %q, %q, %v", tt, got, s.Doc, skipped)
		}
		if _, err := table.Find("s/long-outage"); (err == nil) != (tt.servers >= 3) {
			t.Errorf("%+v: long-outage: %v", tt, err)
		}
	}
}

// eager is a standby that takes over at its start.
type eager struct{ *standby }

func (e eager) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		ev.Kind = sim.Timeout
	}
	e.standby.Step(now, ev, out)
}

func TestMissingFailoverFailsTheFirstRun(t *testing.T) {
	for _, tt := range []struct {
		name       string
		timeout    time.Duration
		mayBeDown  int
		safetyOnly bool
		bounds     checker.Bounds
		want       string
		hasFaults  bool
	}{
		{name: "a promise", mayBeDown: 1, want: "liveness-write", hasFaults: true},
		{name: "no promise", want: scenarios.Clean},
		{name: "safety only", mayBeDown: 1, safetyOnly: true, want: scenarios.Clean},
		{name: "a failover", timeout: time.Second, mayBeDown: 1, want: scenarios.Clean},
		{name: "a failover within the system's own deadlines", timeout: 45 * time.Second, mayBeDown: 1,
			bounds: checker.Bounds{Leader: 5 * time.Minute, Answer: time.Minute},
			want:   scenarios.Clean, hasFaults: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			y := standbys(tt.timeout, nil)
			server := y.Server
			y.Server = func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
				if id == sim.Server(1) {
					return eager{server(id, servers).(*standby)}
				}
				return server(id, servers)
			}
			y.Availability.MayBeDown = tt.mayBeDown
			y.SafetyOnly = tt.safetyOnly
			y.Bounds = tt.bounds
			r := standbyScenario(y, "calm").Run(1, scenarios.Options{})
			if r.ID() != tt.want || (len(r.Applied) > 0) != tt.hasFaults {
				t.Errorf("got %s %s with the faults %v", r.ID(), r.Reasons(), r.Applied)
			}
			if doc := r.Scenario.Doc; tt.hasFaults && !strings.Contains(doc, "in turn") {
				t.Errorf("a run with faults has the title %q", doc)
			}
		})
	}
}
