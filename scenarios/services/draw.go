package services

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"schism/checker/model"
	"schism/scenarios/internal/clients/padding"
	"schism/scenarios/internal/clients/promise"
)

// drawer draws the operations of one run.
type drawer struct {
	*service
	keys, valueSize int
	// bursts is the number of the first operations of each client that belong to a burst.
	bursts int
	// last maps the number of a client to its last write or acquire. Operations are drawn before the run, so that is
	// the best guess for a cas or a release that succeeds.
	last map[string]model.Request
}

func (s *service) newDrawer(keys, valueSize int) *drawer {
	return &drawer{service: s, keys: keys, valueSize: valueSize, last: map[string]model.Request{}}
}

const (
	// maxAmount bounds a transfer, so that some find too little money. maxAdd bounds an addition to a counter.
	maxAmount, maxAdd = 80, 9
	maxAccesses       = 4
	probes            = 6
)

// keyName returns the name of the i-th key: x, y, z, k4, k5 and so on.
func keyName(i int) string {
	if i < 3 {
		return string(rune('x' + i))
	}
	return "k" + strconv.Itoa(i+1)
}

// inputs returns the bounds on the operations that s draws.
func (s *service) inputs() promise.Inputs {
	in := promise.Inputs{Operations: s.ready.Operations, ValueSizes: s.ValueSize}
	in.MaxValueSize = min(cmp.Or(s.MaxValueSize, maxValueSize), s.maxValueSize)
	if !slices.Contains(s.PerClient, defaultPerClient) { // Scenario.Busy may raise the default
		in.PerClient = slices.Max(s.PerClient)
	}

	// The default number of keys falls if a test promises more, and that must not count as a narrower test.
	in.Keys = func() (names []string) {
		for i := range slices.Max(s.keysAt(promise.Convergent)) {
			names = append(names, keyName(i))
		}
		return names
	}
	return in
}

// draw implements ServiceOf.Op. unique has the form "CLIENT.NUMBER".
func (d *drawer) draw(pick func(int) int, unique string) model.Request {
	client, number, _ := strings.Cut(unique, ".")
	r := d.request(d.Operations[pick(len(d.Operations))], pick, unique)
	if n, _ := strconv.Atoi(number); n >= 1 && n <= d.bursts && client != promise.ProbeClient {
		return d.inBurst(r, n, unique)
	}
	last, hasLast := d.last[client]
	if client == promise.ProbeClient && d.Model == "kv" {
		r.Key = promise.ProbeKey
	}
	switch {
	case r.Do == "cas" && hasLast:
		r.Key = last.Key
		r.Old = last.Value
	case r.Do == "cas" && slices.Contains(d.Operations, "write"):
		r.Do = "write"
	case d.Model == "mutex" && last.Do == "acquire" && pick(4) > 0: // or else the lock would seldom be free
		r.Do = "release"
		r.Key = last.Key
	}
	if r.Do == "write" || r.Do == "cas" || d.Model == "mutex" {
		d.last[client] = r
	}
	return r
}

// burstsOf returns the number of bursts in a run whose clients have the given number of operations. They take at most a
// sixth of these. A survey has none, since its runs must not depend on the promises.
func (s *service) burstsOf(run *promise.Run, perClient int) int {
	level := run.Expected().Level
	judgesOnlyTheEnd := level == "eventual" || level == promise.Convergent
	if !judgesOnlyTheEnd || s.Model != "kv" || s.burstUpdate() == "" || run.IsSurvey || !run.DrawsOperations {
		return 0
	}
	return min(promise.MaxBursts, perClient/6)
}

// burstUpdate returns the operation that replaces a read or a cas in a burst, or "" if the workload has none.
func (s *service) burstUpdate() string {
	for _, do := range []string{"write", "append"} {
		if slices.Contains(s.Operations, do) {
			return do
		}
	}
	return ""
}

// inBurst turns the drawn operation r into an update of the n-th burst.
func (d *drawer) inBurst(r model.Request, n int, unique string) model.Request {
	if r.Do == "read" || r.Do == "cas" {
		r = d.request(d.burstUpdate(), func(int) int { return 0 }, unique)
	}
	r.Key = promise.BurstKey(n)
	return r
}

// request draws the arguments of an operation.
func (d *drawer) request(do string, pick func(int) int, unique string) model.Request {
	r := model.Request{Do: do, Key: keyName(pick(d.keys))}
	switch {
	case do == "txn":
		return d.transaction(pick, unique)
	case d.Model == "bank" && do == "read":
		r.Key = ""
	case do == "transfer":
		from := pick(len(accounts))
		to := (from + 1 + pick(len(accounts)-1)) % len(accounts)
		r = model.Request{Do: do, From: accounts[from], To: accounts[to], Value: strconv.Itoa(1 + pick(maxAmount))}
	case do == "increment":
		r.Do = "add"
		r.Value = "1"
	case do == "add" && d.Model == "counter":
		r.Value = strconv.Itoa(1 + pick(maxAdd))
	case do == "append" && d.Model == "kv" && d.valueSize == 0:
		r.Value = unique + "_" // which separates it from the next one
	case slices.Contains([]string{"write", "cas", "append", "add", "enqueue"}, do):
		r.Value = padding.Short(unique, d.valueSize)
	}
	return r
}

// transaction draws a transaction on lists.
func (d *drawer) transaction(pick func(int) int, unique string) model.Request {
	r := model.Request{Do: "txn"}
	for i := range 1 + pick(maxAccesses) {
		a := model.Access{Key: keyName(pick(d.keys)), Write: pick(2) == 1}
		if a.Write {
			a.Value = padding.Short(fmt.Sprint(unique, ".", i+1), d.valueSize)
			r.Appends = true
		}
		r.Txn = append(r.Txn, a)
	}
	return r
}

// probes returns the updates that show that the system answers again after the heal.
func (s *service) probes() []model.Request {
	ops := []model.Request{}
	do := s.operations[0]
	if !slices.Contains(s.Operations, do) {
		i := slices.IndexFunc(s.Operations, func(name string) bool { return name != "read" })
		if i < 0 {
			return ops
		}
		do = s.Operations[i]
	}
	for i := range probes {
		// The choice 1 makes an access of a transaction an append.
		pick := func(n int) int { return min(1, n-1) }
		r := s.newDrawer(s.keysAt(s.firstLevel())[0], 0).request(do, pick, fmt.Sprint(promise.ProbeClient, ".", i+1))
		if s.Model == "kv" {
			r.Key = promise.ProbeKey
		}
		ops = append(ops, r)
	}
	return ops
}

// simpler implements ServiceOf.Plainer.
func (s *service) simpler(op model.Request) (all []model.Request) {
	add := func(change func(r *model.Request)) {
		r := op
		r.Txn = slices.Clone(r.Txn)
		change(&r)
		if r.String() != op.String() {
			all = append(all, r)
		}
	}
	if op.Do == "cas" && slices.Contains(s.Operations, "write") {
		add(func(r *model.Request) { r.Do, r.Old = "write", "" })
	}
	if op.Key != "" {
		add(func(r *model.Request) { r.Key = keyName(0) })
	}
	if op.Do == "transfer" || op.Do == "add" && s.Model == "counter" {
		add(func(r *model.Request) { r.Value = "1" })
	}
	// In an append to a register, the size also ends the value. And without its size, 1.10 would come back as 1.1 from
	// a server that guesses types, which is another failure.
	endsValue := s.Model == "kv" && slices.Contains(s.Operations, "append")
	if short := padding.Remove(op.Value); !endsValue && !strings.HasSuffix(short, "0") {
		add(func(r *model.Request) { r.Value = short })
	}
	for _, smaller := range padding.Smaller(op.Value) {
		add(func(r *model.Request) { r.Value = smaller })
	}
	for i := range op.Txn {
		if len(op.Txn) > 1 {
			add(func(r *model.Request) { r.Txn = slices.Delete(r.Txn, i, i+1) })
		}
		add(func(r *model.Request) { r.Txn[i].Key = keyName(0) })
		add(func(r *model.Request) { r.Txn[i].Value = padding.Remove(r.Txn[i].Value) })
		for _, smaller := range padding.Smaller(op.Txn[i].Value) {
			add(func(r *model.Request) { r.Txn[i].Value = smaller })
		}
	}
	return all
}
