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
	// valueSize is the size of the largest ordinary value, and perClient the most operations of one client.
	valueSize, perClient int
	// hasShortValue is set if a value has no size.
	hasShortValue bool
}

// usageOf describes the workloads of some runs. If these may have a large value, it is left out of valueSize.
func usageOf(mayHaveLarge bool, workloads ...harness.Workload) usage {
	u := usage{names: map[string]bool{}, keys: map[string]bool{}}
	for _, w := range workloads {
		sizes := []int{0, 0}
		for _, lines := range w {
			sizes = append(sizes, u.addClient(lines)...)
		}

		// Only one value of a run is large, so the second largest is an ordinary one.
		slices.Sort(sizes)
		if mayHaveLarge {
			sizes = sizes[:len(sizes)-1]
		}
		u.valueSize = max(u.valueSize, slices.Max(sizes))
	}
	return u
}

// addClient adds the operations of one client to u, apart from the sizes of their values, which it returns.
func (u *usage) addClient(lines []string) (sizes []int) {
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
			sizes = append(sizes, padding.Size(*value))
			u.hasShortValue = u.hasShortValue || *value != "" && padding.Size(*value) == 0
		}
	}
	return sizes
}

// allow widens u to the bounds of a workload.
func (u *usage) allow(in promise.Inputs) {
	for _, name := range in.Operations {
		u.names[name] = true
	}
	u.keys[""] = true
	u.keys[promise.ProbeKey] = true
	u.keys[extreme.Key] = true // without its size, the large value is an ordinary write
	for i := range promise.MaxBursts {
		u.keys[promise.BurstKey(i+1)] = true
	}
	for _, key := range in.Keys() {
		u.keys[key] = true
	}
	u.valueSize = max(u.valueSize, slices.Max(in.ValueSizes))
	u.hasShortValue = u.hasShortValue || slices.Contains(in.ValueSizes, 0)
	u.perClient = max(u.perClient, in.PerClient)
}

// narrowing is the difference between the drawn run of a failure and the operations that today's test allows.
type narrowing struct {
	promise.Inputs
	drawn, allowed usage
	// largeLimit bounds a large value. It excludes the one of the drawn run even if the scenario no longer draws
	// any, since that states no limit.
	largeLimit int
	// hadLarge is set if the drawn run may have had a large value, and drawsLarge if today's runs may have one.
	hadLarge, drawsLarge bool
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
	hasFaultsByDefault := harness.ToolsOf(t.Scenario).IsDefault && t.HealAt > 0
	hadLarge := hasFaultsByDefault && t.System.Protocol.Goroutines
	n := &narrowing{Inputs: w.Inputs, drawn: usageOf(hadLarge, t.drawn.Workload), allowed: usageOf(false),
		largeLimit: extreme.Limit(w), hadLarge: hadLarge, drawsLarge: harness.DrawsExtremes(t.Scenario)}
	n.allowed.allow(w.Inputs)

	// The samples cost time, so they are only made if the bounds exclude something.
	if len(n.fit(&harness.Case{Workload: t.drawn.Workload.Clone()})) > 0 {
		var sampled []harness.Workload
		t.anySample(func(one sample) bool {
			sampled = append(sampled, one.workload)
			return false
		})
		n.allowed = usageOf(false, sampled...) // a sample has no large value
		n.allowed.allow(w.Inputs)
	}
	return n.fit
}

// fit implements [fitter]. The other operations keep their times as far as possible.
func (n *narrowing) fit(c *harness.Case) (excluded []string) {
	keys := n.newKeyMap(c.Workload)
	large := n.largeValueOf(c.Workload)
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
			for _, value := range op.values() {
				excluded = append(excluded, n.fitValue(value, large)...)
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

// fitOperation changes the keys of an operation that follows the given number of others of its client. It returns the
// names of its excluded inputs, and whether the rest of it can stay.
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
	return excluded, isKept
}

// largeValueOf returns the value of w that counts as the large one, or "".
//
// That is the large value of the drawn run. Without it, and if the test has lowered ValueSize but draws large values,
// it is the first one of a former size. A server that refuses it then passes, and one that loses it still fails.
func (n *narrowing) largeValueOf(w harness.Workload) (large string) {
	for _, line := range slices.Concat(w...) {
		op, _ := parseOperation(line) // a line that is no operation has no values
		for _, value := range op.values() {
			size := padding.Size(*value)
			if n.hadLarge && size > n.drawn.valueSize {
				return *value
			}
			if large == "" && n.drawsLarge && n.hasSmallerValues() && size > n.allowed.valueSize {
				large = *value
			}
		}
	}
	return large
}

// fitValue gives a value a size that today's test allows, and returns its name if it is excluded. Equal values get
// equal sizes, so a compare-and-set still matches. large is the result of largeValueOf.
func (n *narrowing) fitValue(value *string, large string) (excluded []string) {
	size := padding.Size(*value)
	isLarge := large != "" && *value == large
	limit := n.allowed.valueSize
	if isLarge {
		limit = max(limit, n.largeLimit)
	}

	// A value of a former size is excluded even if it stays as the large one, since a server may now refuse it.
	hasFormerSize := n.hasSmallerValues() && size > n.allowed.valueSize && (!isLarge || size <= n.drawn.valueSize)
	switch {
	case hasFormerSize || isLarge && size > limit:
		*value = padding.Short(padding.Remove(*value), min(size, limit))
		return []string{fmt.Sprintf("its values of %d bytes", size)}
	case n.lacksShortValues() && size == 0 && strings.Contains(*value, ".") && strings.HasSuffix(*value, "0"):
		// A server that guesses types returns 1.10 as 1.1, and a size is the remedy.
		name := "its value " + printable.Excerpt(*value) + " without a size"
		*value = padding.Short(*value, slices.Min(n.ValueSizes))
		return []string{name}
	}
	return nil
}

// newKeyMap gives the excluded keys of a workload the allowed keys that it does not use, as long as there are any.
func (n *narrowing) newKeyMap(w harness.Workload) map[string]string {
	used := usageOf(false, w).keys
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
