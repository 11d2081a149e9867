package usual

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/timescale"
	"schism/scenarios/internal/plans/calibrate"
	"schism/scenarios/internal/plans/faultplan"
	"schism/scenarios/internal/plans/situations"
	"schism/sim"
)

// scaleOf returns the function that gives the time scale of the system y. The first call of that function may measure
// the scale. scaleOf panics if y.TimeScale is not valid.
func scaleOf(y harness.System) func() timescale.Scale {
	if y.TimeScale == 0 {
		return sync.OnceValue(func() timescale.Scale { return measureScale(y) })
	}
	if _, err := timescale.Parse(strconv.Itoa(y.TimeScale)); err != nil {
		panic("scenarios: System.TimeScale: " + err.Error())
	}
	return func() timescale.Scale { return timescale.Scale{Factor: y.TimeScale, Reason: "System.TimeScale is set"} }
}

// ScaleTextOf returns the line on the time scale of a run, or "".
func ScaleTextOf(r *harness.Report) string {
	measure := harness.ToolsOf(r.Scenario).Scale
	if measure == nil {
		return ""
	}

	scale := measure()
	scale.SparesFaults = harness.ChangesOf(r.Scenario).Script != nil
	return scale.String()
}

// noFailover is the result of a measurement in which the cluster has not recovered from the loss of a server.
type noFailover struct{ lost sim.NodeID }

func (e noFailover) Error() string {
	return fmt.Sprintf("there is no failover: no write succeeded within %v after %v was cut off and had crashed",
		longestFailover, e.lost)
}

// calmPlan returns the plan of calm for a system that owes a failover. It has no faults, unless the measurement has
// found no failover: then its runs end with the loss of each server in turn. The measurement knows no deadlines of the
// system, so it cannot be the finding itself. The turns do, and give the first run of the table an ordinary violation.
func calmPlan(y harness.System, scale func() timescale.Scale) nemesis.Plan {
	return func(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		if len(clients) == 0 || scale().Irreplaceable == 0 { // only a client can take turns
			return nil
		}
		return situations.EachLoss(&y, c, servers, scale().Irreplaceable)
	}
}

// In the runs that measure a failover, the first client works from the start. The others begin one after the other when
// the server is lost, since a client that waits for the answer of a lost leader notices nothing until it gives up. The
// pauses of each client grow, so that its operations last for longer than longestFailover.
const (
	lateClients        = 6
	clientSpacing      = 330 * time.Millisecond
	measuredOperations = 40
	pauseGrowth        = 50 * time.Millisecond
	// steadyTime lies between the first successful write and the loss, and lets the last servers join.
	steadyTime = 3 * time.Second
	// oldAnswers is the time after the loss in which clients may still get the answers to earlier writes.
	oldAnswers = 100 * time.Millisecond
	// longestFailover is the time after which a cluster counts as one without a failover.
	longestFailover = 40 * time.Second
)

// measureScale returns the time scale for the failover of the system y. Election timeouts are random, so it takes the
// median of three fixed seeds, unless the first is far below the limit of scale 1.
func measureScale(y harness.System) (scale timescale.Scale) {
	defer func() {
		if recover() != nil { // the first run of a scenario will report the mistake, with its name and its seed
			scale = timescale.Scale{Factor: 1}
		}
	}()
	s := failoverScenario(y)
	if s == nil {
		return timescale.Scale{Factor: 1}
	}
	var failovers []time.Duration
	for seed := uint64(1); seed <= 3; seed++ {
		failover, err := measureFailover(s, seed)
		if errors.Is(err, calibrate.ErrAborted) {
			return timescale.Scale{Factor: 1, Err: err}
		}
		if err != nil && seed == 1 {
			var missing noFailover
			errors.As(err, &missing)
			return timescale.Scale{Factor: 1, Reason: err.Error(), Irreplaceable: missing.lost, IsUnmeasured: true}
		}
		if err == nil {
			failovers = append(failovers, failover)
		}
		if seed == 1 && timescale.FactorFor(2*failover) == 1 {
			break
		}
	}
	slices.Sort(failovers)
	median := failovers[len(failovers)/2].Round(100 * time.Millisecond)
	return timescale.Scale{Factor: timescale.FactorFor(median),
		Reason: fmt.Sprintf("after the loss of a server, the next write succeeded within %v", median)}
}

// failoverScenario returns the scenario in which the failover of y is measured, or nil if y has no clients or only
// one server.
func failoverScenario(y harness.System) *harness.Scenario {
	servers := faultplan.Calm.Servers
	if len(y.Sizes) > 0 {
		servers = smallSize(y.Sizes)
	}
	clients := clientsOf(&y, 1+lateClients)
	if clients == 0 || servers == 1 {
		return nil
	}
	s := Hosting(harness.Scenario{Name: "time-scale", Servers: servers, Clients: clients, Settle: 3 * time.Minute,
		Network: sim.Link{Min: faultplan.LAN.Min, Max: faultplan.LAN.Max}, Disk: faultplan.SSD}, y)
	s.System.Sizes = nil
	s.System.SafetyOnly = true
	return s
}

// measureFailover returns the longest time from the loss of a server to the next successful write. Many servers do not
// show who leads, so it loses each in turn, in runs that are equal until then. With the first seed it tries all
// servers, since the loss of one may have no failover at all. With later seeds it stops at the first slow failover.
//
// The server is cut off before it crashes. Its peers then hear nothing, as in a partition, and it cannot answer writes.
func measureFailover(s *harness.Scenario, seed uint64) (longest time.Duration, _ error) {
	c := harness.DrawCase(s, seed, sim.NewSeeded(seed))
	c.Probe = false
	for i := range c.Settings {
		c.Settings[i] = c.Settings[i].Usual()
	}
	begin := s.System.Startup
	var drawn harness.Workload
	var first time.Duration
	var err error
	for _, drawn = range measuredWorkloads(c.Workload) {
		c.Workload = failoverWorkload(drawn, longestFailover)
		first, err = nextWrite(c, begin)
		if err != nil {
			return 0, err
		}
		if first > 0 {
			break
		}
	}
	if first == 0 {
		return 0, errors.New("no failover was measured, since no write succeeded in a run without faults")
	}
	loss := first.Truncate(time.Millisecond) + steadyTime
	c.Workload = failoverWorkload(drawn, loss-begin+oldAnswers)
	for i := 1; i <= c.Servers && (seed == 1 || timescale.FactorFor(longest) == 1); i++ {
		lost := nemesis.Nodes(sim.Server(i))
		c.Schedule = nemesis.Schedule{
			{When: sim.Trigger{After: loss}, Do: nemesis.Isolate{Target: lost}},
			{When: sim.Trigger{After: loss + time.Millisecond}, Do: nemesis.Crash{Target: lost}},
		}
		served, err := nextWrite(c, loss+oldAnswers)
		if err != nil {
			return 0, err
		}
		if served == 0 {
			return 0, noFailover{sim.Server(i)}
		}
		longest = max(longest, served-loss)
	}
	return longest, nil
}

// measuredWorkloads returns the operations with which a failover can be measured, the best first. In that one, all
// clients repeat a single write with new values. A system may have a leader for each shard, or one for enqueues and one
// for dequeues. Among mixed operations, some would then succeed at once, whichever server is lost.
func measuredWorkloads(drawn harness.Workload) []harness.Workload {
	value := func(client, i int) string { return fmt.Sprintf("%d.%d", client+1, i+1) } // as in ServiceOf.Op
	for client, lines := range drawn {
		for i, line := range lines {
			_, write := cutOperation(line)
			before, after, hasValue := strings.Cut(write, value(client, i))
			if !hasValue {
				continue
			}
			repeated := drawn.Clone()
			for client, lines := range repeated {
				for i, line := range lines {
					head, _ := cutOperation(line)
					lines[i] = head + before + value(client, i) + after
				}
			}
			return []harness.Workload{repeated, drawn}
		}
	}
	return []harness.Workload{drawn}
}

// cutOperation splits a line of a workload before its operation. head has the pause and the first server, if any.
func cutOperation(line string) (head, op string) {
	_, op = harness.CutPause(line)
	first, rest, _ := strings.Cut(op, " ")
	if _, isServer := sim.ParseNodeID(first); isServer {
		op = rest
	}
	return strings.TrimSuffix(line, op), op
}

// failoverWorkload returns the drawn operations with the pauses for a measurement. The second client begins after the
// time late.
func failoverWorkload(drawn harness.Workload, late time.Duration) harness.Workload {
	w := drawn.Clone()
	for client, lines := range drawn {
		if len(lines) == 0 {
			continue
		}
		if _, rest := harness.CutPause(lines[0]); rest == lines[0] { // a recipe has no pauses
			continue
		}
		w[client] = nil
		for i := range measuredOperations {
			pause := time.Duration(i) * pauseGrowth
			if i == 0 && client > 0 {
				pause = late + time.Duration(client-1)*clientSpacing
			}
			_, op := harness.CutPause(lines[i%len(lines)])
			w[client] = append(w[client], pause.String()+" "+op)
		}
	}
	return w
}

// nextWrite runs c until a write succeeds at or after the time since, and returns the time of that success. It gives up
// after longestFailover, or if the system refuses the workload, and then returns 0. Only an aborted run is an error.
func nextWrite(c *harness.Case, since time.Duration) (time.Duration, error) {
	watch := &writeWatch{success: sim.Trigger{State: sim.StateAcknowledged, Since: since}}
	watched := *c
	// Only a trigger can wait for a write, and it needs some fault. This one has no effect.
	watched.Schedule = append(slices.Clip(c.Schedule), nemesis.Entry{When: watch.success, Do: nemesis.ClearRules{}})
	_, err := calibrate.Run(&watched, harness.Options{Outside: true, NoDigest: true, Repeats: true, Watch: watch})
	if errors.Is(err, calibrate.ErrAborted) {
		return 0, err
	}
	return watch.at, nil
}

// writeWatch is the observer that ends the run of nextWrite.
type writeWatch struct {
	success sim.Trigger
	at      time.Duration
}

// Observe implements [sim.Observer].
func (w *writeWatch) Observe(_ sim.View, s *sim.StepInfo) error {
	switch now := time.Duration(s.At); {
	case now > w.success.Since+longestFailover:
	case s.Event.Kind == sim.Faulted && s.When == w.success:
		w.at = now
	default:
		return nil
	}
	return errors.New("the measurement is complete")
}
