//go:build expensive

package systemtest

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/sim"
)

// TestPhasesAgreeWithTheHistory counts the writes of drawn scripts again, by their texts and times.
func TestPhasesAgreeWithTheHistory(t *testing.T) {
	successes := 0
	for n := *firstScript; n < *firstScript+*scriptRuns; n++ {
		x := experiments.Example(n)
		o := x.options()
		o.Story = true
		r := x.scenario.WithFaults(x.script()).Run(x.seed, o)
		if err := checkPhases(r, !x.isBroken && x.forced == nil && !x.hasEdits, &successes); err != nil {
			t.Errorf("experiment %d: %v\n%s", n, err, r.Story())
		}
	}
	if *scriptRuns >= usualScripts && successes == 0 {
		t.Error("no write has succeeded")
	}
}

var probeValue = regexp.MustCompile(` (probe|0)\.\d`)

var refusedChange = regexp.MustCompile(`^(member-|reconfig).* -> (Err|[A-Z][a-z])`)

// withWholePuts joins each pair of a set and a create of one value, of which a put on ZAB consists.
func withWholePuts(history []sim.Op) (ops []sim.Op) {
	for _, op := range history {
		verb, arguments, _ := strings.Cut(fmt.Sprint(op.Input), " ")
		other := map[string]string{"set": "create ", "create": "set "}[verb] + arguments
		i := slices.IndexFunc(ops, func(half sim.Op) bool {
			return half.Client == op.Client && half.Outcome == sim.OK && fmt.Sprint(half.Input) == other &&
				strings.HasPrefix(fmt.Sprint(half.Output), "No") // NoNode or NodeExists
		})
		if i < 0 {
			ops = append(ops, op)
			continue
		}
		op.Call = ops[i].Call
		ops[i] = op
	}
	return ops
}

func checkPhases(r *scenarios.Report, isCorrect bool, successes *int) error {
	writes := slices.DeleteFunc(withWholePuts(r.History), func(op sim.Op) bool {
		text := fmt.Sprint(op.Input, " -> ", op.Output)
		isWrite := !strings.HasPrefix(text, "get ") && !strings.HasPrefix(text, "read ")
		if in, ok := op.Input.(interface{ Writes() bool }); ok {
			isWrite = in.Writes()
		} else if strings.HasSuffix(r.Scenario.Name, "lock") { // the holder works on a resource outside the cluster
			isWrite = false
		}
		return !isWrite || probeValue.MatchString(fmt.Sprint(op.Input)) ||
			op.Outcome == sim.OK && refusedChange.MatchString(text)
	})

	var end time.Duration
	for _, p := range r.JSON().Phases {
		noLeader := *cmp.Or(p.NoLeader, new(time.Duration))
		if p.From != end || noLeader < 0 || noLeader > p.To-p.From || p.Tried > len(writes) {
			return fmt.Errorf("the row %+v does not follow %v, with %d writes left", p, end, len(writes))
		}
		end = p.To

		var latencies []time.Duration
		late := 0
		for _, op := range writes[:p.Tried] {
			if op.Call < sim.Time(p.From) || op.Call > sim.Time(p.To) {
				return fmt.Errorf("the row %+v counts %v", p, op)
			}
			if op.Outcome == sim.OK {
				latencies = append(latencies, op.Return.Sub(op.Call))
				late += int(sim.Bit(op.Return > sim.Time(p.To)))
			}
		}
		writes = writes[p.Tried:]
		slices.Sort(latencies)

		acknowledged := 0
		for _, side := range p.Sides {
			acknowledged += side.Acknowledged
		}
		switch n := len(latencies); {
		case p.Late != late || p.Succeeded != n-late || n > 0 && p.Median != latencies[(n-1)/2]:
			return fmt.Errorf("the row %+v has the latencies %v", p, latencies)
		case p.Sides != nil && acknowledged != p.Succeeded:
			return fmt.Errorf("the sides of %+v do not add up", p)
		case isCorrect && noLeader == p.To-p.From && p.Succeeded > 0:
			return fmt.Errorf("the row %+v has successes without a leader", p)
		}
		*successes += p.Succeeded
	}

	if len(writes) > 0 || end != r.Virtual {
		return fmt.Errorf("the table ends at %v, and lacks %v", end, writes)
	}
	return nil
}
