package drive

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/padding"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/extreme"
	"schism/sim"
	"schism/sim/printable"
)

// operation is a line of a built-in workload, such as "20ms n3 write x 1.2".
type operation struct {
	model.Request
	pause time.Duration
	// server is the server that is asked first, with a space after it, or "".
	server string
}

func parseOperation(line string) (op operation, ok bool) {
	var rest string
	op.pause, rest = harness.CutPause(line)
	first, _, _ := strings.Cut(rest, " ")
	if _, isServer := sim.ParseNodeID(first); isServer {
		op.server = first + " "
	}

	request, err := model.ParseRequest(strings.TrimPrefix(rest, op.server))
	op.Request = request
	return op, err == nil && rest != line
}

func (op *operation) line() string { return fmt.Sprint(op.pause, " ", op.server, op.Request) }

func (op *operation) keys() []*string {
	keys := []*string{&op.Key}
	for i := range op.Txn {
		keys = append(keys, &op.Txn[i].Key)
	}
	return keys
}

func (op *operation) values() []*string {
	values := []*string{&op.Value, &op.Old}
	for i := range op.Txn {
		values = append(values, &op.Txn[i].Value)
	}
	return values
}

// usage describes the operations of some runs.
type usage struct {
	names, keys map[string]bool
	// valueSize is the size of the largest value, and perClient the most operations of one client.
	valueSize, perClient int
	// hasShortValue is set if a value has no size.
	hasShortValue bool
}

func usageOf(workloads ...harness.Workload) usage {
	u := usage{names: map[string]bool{}, keys: map[string]bool{}}
	for _, lines := range slices.Concat(workloads...) {
		u.perClient = max(u.perClient, len(lines))
		for _, line := range lines {
			op, ok := parseOperation(line)
			if !ok {
				continue
			}

			u.names[op.Do] = true
			for _, key := range op.keys() {
				u.keys[*key] = true
			}
			for _, value := range op.values() {
				u.valueSize = max(u.valueSize, padding.Size(*value))
				u.hasShortValue = u.hasShortValue || *value != "" && padding.Size(*value) == 0
			}
		}
	}
	return u
}

// allow widens u to the bounds of a workload.
func (u *usage) allow(in promise.Inputs) {
	for _, name := range in.Operations {
		u.names[name] = true
	}
	u.keys[""] = true
	u.keys[promise.ProbeKey] = true
	for _, key := range in.Keys() {
		u.keys[key] = true
	}
	u.valueSize = max(u.valueSize, slices.Max(in.ValueSizes))
	u.hasShortValue = u.hasShortValue || slices.Contains(in.ValueSizes, 0)
	u.perClient = max(u.perClient, in.PerClient)
}

// allow widens u to the operations of today's test, with its large value.
func (t *todaysTest) allow(u *usage, w *promise.Workload) {
	u.allow(w.Inputs)
	u.keys[extreme.Key] = true // without its size, the large value is an ordinary write
	if harness.DrawsExtremes(t.Scenario) {
		u.valueSize = max(u.valueSize, extreme.Limit(w))
	}
}

// narrowing is the difference between the drawn run of a failure and the operations that today's test allows.
type narrowing struct {
	promise.Inputs
	drawn, allowed usage
}

func (n *narrowing) lacksName(name string) bool { return n.drawn.names[name] && !n.allowed.names[name] }

func (n *narrowing) lacksKey(key string) bool { return n.drawn.keys[key] && !n.allowed.keys[key] }

func (n *narrowing) hasSmallerValues() bool { return n.drawn.valueSize > n.allowed.valueSize }

func (n *narrowing) lacksShortValues() bool { return n.drawn.hasShortValue && !n.allowed.hasShortValue }

func (n *narrowing) hasFewerOperations() bool {
	return n.PerClient > 0 && n.drawn.perClient > n.allowed.perClient
}

// workloadFitter returns the fitter for the operations. Only a built-in workload has bounds on them.
func (t *todaysTest) workloadFitter() fitter {
	w := harness.WorkloadOf(&t.System)
	if w == nil {
		return func(*harness.Case) []string { return nil }
	}
	n := &narrowing{Inputs: w.Inputs, drawn: usageOf(t.drawn.Workload), allowed: usageOf()}
	t.allow(&n.allowed, w)

	// The samples cost time, so they are only made if the bounds exclude something.
	if len(n.fit(&harness.Case{Workload: t.drawn.Workload.Clone()})) > 0 {
		var sampled []harness.Workload
		t.anySample(func(one sample) bool {
			sampled = append(sampled, one.workload)
			return false
		})
		n.allowed = usageOf(sampled...)
		t.allow(&n.allowed, w)
	}
	return n.fit
}

// fit implements [fitter]. The other operations keep their times as far as possible.
func (n *narrowing) fit(c *harness.Case) (excluded []string) {
	keys := n.newKeyMap(c.Workload)
	for client, lines := range c.Workload {
		var kept []string
		var skipped time.Duration
		for _, line := range lines {
			op, ok := parseOperation(line)
			if !ok {
				kept = append(kept, line)
				continue
			}

			names, isKept := n.fitOperation(&op, len(kept), keys)
			excluded = append(excluded, names...)
			if !isKept {
				skipped += op.pause
				continue
			}
			op.pause += skipped
			skipped = 0
			kept = append(kept, op.line())
		}
		c.Workload[client] = kept
	}

	if n.hasSmallerValues() { // the run itself may add writes of that size
		c.Settings = slices.DeleteFunc(c.Settings, func(s harness.Setting) bool { return s.Name == recorded.ValueSize })
	}
	return excluded
}

// fitOperation changes an operation that follows the given number of others of its client. It returns the names of its
// excluded inputs, and whether the rest of it can stay.
func (n *narrowing) fitOperation(op *operation, before int, keys map[string]string) (excluded []string, isKept bool) {
	if n.lacksName(op.Do) {
		return []string{"its operation " + printable.Excerpt(op.Do)}, false
	}
	// A late read may be a final read, which the shrinker has moved into the workload.
	if n.hasFewerOperations() && before >= n.allowed.perClient && !promise.IsRead(op.Request) {
		return []string{"a client with more than " + printable.Count(n.allowed.perClient, "operation")}, false
	}

	isKept = true
	for _, key := range op.keys() {
		if n.lacksKey(*key) {
			excluded = append(excluded, "its key "+printable.Excerpt(*key))
			*key = keys[*key]
			isKept = isKept && *key != ""
		}
	}
	for _, value := range op.values() {
		switch size := padding.Size(*value); {
		case n.hasSmallerValues() && size > n.allowed.valueSize:
			excluded = append(excluded, fmt.Sprintf("its values of %d bytes", size))
			*value = padding.Short(padding.Remove(*value), n.allowed.valueSize)
		case n.lacksShortValues() && size == 0 && strings.Contains(*value, ".") && strings.HasSuffix(*value, "0"):
			// A server that guesses types returns 1.10 as 1.1, and a size is the remedy.
			excluded = append(excluded, "its value "+printable.Excerpt(*value)+" without a size")
			*value = padding.Short(*value, slices.Min(n.ValueSizes))
		}
	}
	return excluded, isKept
}

// newKeyMap gives the excluded keys of a workload the allowed keys that it does not use, as long as there are any.
func (n *narrowing) newKeyMap(w harness.Workload) map[string]string {
	used := usageOf(w).keys
	free := slices.DeleteFunc(n.Keys(), func(key string) bool { return used[key] })
	renamed := map[string]string{}
	for _, line := range slices.Concat(w...) {
		op, _ := parseOperation(line) // a line that is no operation has no keys
		for _, key := range op.keys() {
			if n.lacksKey(*key) && renamed[*key] == "" && len(free) > 0 {
				renamed[*key] = free[0]
				free = free[1:]
			}
		}
	}
	return renamed
}
