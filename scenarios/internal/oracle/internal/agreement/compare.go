// Package agreement plays a recorded script to its model, and judges the result by one rule: the model agrees with the
// real servers and prints no notice of a difference, or it differs and prints one. No notice excuses a verdict that
// misses a real split-brain or loss.
package agreement

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/scenarios/internal/oracle/internal/script"
	"schism/sim"
)

// slack returns the distance up to which two times count as equal. The notice on TCP has the same threshold in its
// own code, so that no change of that notice can loosen its test.
func slack(s script.Script) time.Duration {
	return 2*time.Second + 2*max(s.Duration("tick"), s.Duration("election-timeout"))
}

// Differences compares the answers and watch events of each client, the elections, the exits, and the times of
// recovery. etcd's elections are random, so only their times count.
func Differences(s script.Script, real, model script.Take) []string {
	c := comparison{slack: slack(s), namesLeaders: s.Scenario == script.ZooKeeper}
	for _, line := range real.Of(script.Played) {
		c.recovery = max(c.recovery, line.At+line.Took+script.RecoveryDelay)
	}

	// The real cluster forms before the time 0, and Play has matched its first leader.
	c.compare(real.Of(script.Leads)[1:], model.Of(script.Leads)[1:])
	c.compare(real.Of(script.Rejoined), model.Of(script.Rejoined))
	c.compareExits(real, model)
	if !hasCalls(real) {
		c.compare(real.Of(script.Wrote), model.Of(script.Wrote))
		return c.differences
	}

	for i := range script.Clients {
		isOther := func(e script.Event) bool { return e.Client != sim.Client(i+1).String() }
		for _, kind := range []script.Kind{script.Answer, script.Notified} {
			c.compare(slices.DeleteFunc(real.Of(kind), isOther), slices.DeleteFunc(model.Of(kind), isOther))
		}
	}
	return c.differences
}

// comparison collects the differences of one take. recovery is the time at which all faults end.
type comparison struct {
	slack, recovery time.Duration
	namesLeaders    bool
	differences     []string
}

// compare pairs two lists of events in their order. The shorter list continues with zero events.
func (c *comparison) compare(real, model script.Take) {
	length := max(len(real), len(model))
	real = append(real, make(script.Take, length-len(real))...)
	model = append(model, make(script.Take, length-len(model))...)
	for i, r := range real {
		if m := model[i]; (c.counts(r) || c.counts(m)) && !c.areAlike(r, m) {
			c.differences = append(c.differences, fmt.Sprintf("real: %s; model: %s", describe(r), describe(m)))
		}
	}
}

// compareExits compares the servers that end by themselves before the recovery. Their times do not count, since a
// real member asks its peers at once, and that of the model only after its election timeout.
func (c *comparison) compareExits(real, model script.Take) {
	exiting := func(t script.Take) (servers []string) {
		for _, e := range t.Of(script.Exits) {
			if e.At < c.recovery {
				servers = append(servers, e.Server)
			}
		}
		slices.Sort(servers)
		return slices.Compact(servers)
	}
	if theirs, ours := exiting(real), exiting(model); !slices.Equal(theirs, ours) {
		c.differences = append(c.differences, fmt.Sprintf("real: %v exit; model: %v exit", theirs, ours))
	}
}

// counts reports whether e needs a counterpart. After the recovery, the model's probes write, and the two sides stop at
// different times, so new leaders and watch events need none.
func (c *comparison) counts(e script.Event) bool {
	if e.Kind == script.Leads || e.Kind == script.Notified {
		return e.At < c.recovery
	}
	return e.Kind != ""
}

func (c *comparison) areAlike(real, model script.Event) bool {
	switch {
	case real.Kind != model.Kind, real.Text != model.Text, real.Result != model.Result:
		return false
	case real.Kind == script.Leads && c.namesLeaders && real.Server != model.Server:
		return false
	case real.Result == script.Unanswered: // a refusal and a timeout both mean that the server does not serve
		return true
	}
	return (real.At - model.At).Abs() <= c.slack
}

func describe(e script.Event) string {
	switch e.Kind {
	case script.Leads:
		return fmt.Sprintf("%s leads at %v", e.Server, e.At)
	case script.Wrote:
		return fmt.Sprintf("the first write after %v succeeds at %v", e.At-e.Took, e.At)
	case script.Rejoined:
		return fmt.Sprintf("after %v, all servers have a leader at %v", e.At-e.Took, e.At)
	case script.Notified:
		return fmt.Sprintf("%s gets the event %q at %v", e.Client, e.Result, e.At)
	case script.Answer:
		return fmt.Sprintf("%q of %s is %q at %v", e.Text, e.Client, e.Result, e.At)
	}
	return "nothing"
}

func isCall(line script.Event) bool {
	return line.Text == "end" || strings.HasPrefix(line.Text, "call ")
}

func hasCalls(t script.Take) bool { return slices.ContainsFunc(t.Of(script.Played), isCall) }

// faultTimes lists the times at which a fault has begun or ended.
func faultTimes(t script.Take) (times []time.Duration) {
	for _, line := range slices.DeleteFunc(t.Of(script.Played), isCall) {
		times = append(times, line.At)
		if line.Took > 0 {
			times = append(times, line.At+line.Took)
		}
	}
	return times
}
