package files

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/model"
	"schism/checker/record"
	"schism/sim"
)

// state is the state of any model, in a program that shares no code with the specifications.
type state struct {
	texts   [2]string
	list    []string
	numbers [2]int
}

// perform returns the state after a request to a model, and the fullest reply.
func (s state) perform(name string, in *model.Request) (state, model.Reply) {
	var out model.Reply
	amount, _ := strconv.Atoi(in.Value)
	switch name + " " + in.Do {
	case "set read", "log read":
		out.Values = s.list
	case "set add", "set remove":
		out.No = slices.Contains(s.list, in.Value) == (in.Do == "add")
		if s.list = slices.DeleteFunc(slices.Clone(s.list),
			func(v string) bool { return v == in.Value }); in.Do == "add" {
			s.list = slices.Sorted(slices.Values(append(s.list, in.Value)))
		}
	case "queue enqueue", "log append":
		s.list = append(slices.Clip(s.list), in.Value)
	case "queue dequeue":
		if len(s.list) > 0 {
			out.Value, s.list = s.list[0], s.list[1:]
		}
	case "queue drain":
		out.Values, s.list = s.list, nil
	case "counter add", "counter read":
		s.numbers[0] += amount
		out.Value = strconv.Itoa(s.numbers[0])
	case "bank read":
		out.Values = []string{"a", strconv.Itoa(s.numbers[0]), "b", strconv.Itoa(s.numbers[1])}
	case "bank transfer":
		if out.No = s.numbers[in.From[0]-'a'] < amount; !out.No {
			s.numbers[in.From[0]-'a'] -= amount
			s.numbers[in.To[0]-'a'] += amount
		}
	case "mutex acquire":
		if out.No = s.texts[0] != ""; !out.No {
			s.texts[0] = in.Client
		}
	case "mutex release":
		if out.No = s.texts[0] != in.Client; !out.No {
			s.texts[0] = ""
		}
	case "multi-register txn":
		for _, a := range in.Txn {
			if a.Write {
				s.texts[a.Key[0]-'a'] = a.Value
			}
			out.Values = append(out.Values, s.texts[a.Key[0]-'a'])
		}
	default:
		out = access(&s.texts[in.Key[0]-'a'], in)
	}
	return s, out
}

// access performs a request on a register.
func access(register *string, in *model.Request) (out model.Reply) {
	switch {
	case in.Do == "read":
		out.Value = *register
	case in.Do == "append":
		*register += in.Value
	case in.Do == "cas" && *register != in.Old, in.Do == "delete" && *register == "":
		out.No = true
	default:
		*register = in.Value
	}
	return out
}

// call is an operation of a generated history.
type call struct {
	in         *model.Request
	out        model.Reply
	outcome    sim.Outcome
	process    int
	start, end uint64
}

// trial is a history with its model.
type trial struct {
	model, initial string
	first          state
	calls          []call
	plain          bool
}

// newTrial returns the history of a correct object, in which replies, outcomes or times may then be damaged.
func newTrial(r *rand.Rand, name string) *trial {
	t := &trial{model: name, first: state{numbers: [2]int{3, 1}},
		initial: map[string]string{"counter": "3", "bank": "a=3 b=1"}[name]}
	if (name == "kv" || strings.HasSuffix(name, "register")) && r.IntN(2) == 0 {
		t.initial, t.first.texts[0] = "a=1", "1"
	}
	s, plain, width := t.first, r.IntN(3) > 0, 1+r.Uint64N(12)
	for i := range 2 + r.Uint64N(6) {
		c := call{in: randomRequest(r, name, int(i), plain), outcome: sim.OK,
			start: 16*(50+3*i-r.Uint64N(width)) + i, end: 16*(50+3*i+r.Uint64N(width)) + 8 + i}
		var next state
		if next, c.out = s.perform(name, c.in); c.in.Do == "add" && plain {
			c.out = model.Reply{}
		}
		if r.IntN(6) == 0 {
			c.outcome, c.end = sim.Unknown, sim.StillOpen
		}
		if t.calls = append(t.calls, c); c.outcome == sim.OK || r.IntN(2) == 0 {
			s = next
		}
	}
	t.plain = plain
	for range r.IntN(4) {
		t.damage(r)
	}
	slices.SortFunc(t.calls, func(a, b call) int { return int(a.start) - int(b.start) })
	for i := range t.calls {
		c := &t.calls[i]
		c.process = r.IntN(2)
		for slices.ContainsFunc(t.calls[:i], func(b call) bool { return b.process == c.process && b.end > c.start }) {
			c.process++
		}
	}
	return t
}

// randomRequest returns the request number i. Plain ones have unique values, and sets and counters only grow.
func randomRequest(r *rand.Rand, name string, i int, plain bool) *model.Request {
	m, _ := model.Find(name)
	pick := func(words ...string) string { return words[r.IntN(len(words))] }
	in := &model.Request{Do: pick(m.Operations...), Value: pick("1", "2"), Old: pick("1", "2"), Client: pick("a", "b")}
	switch {
	case name == "bank":
		in.From, in.To = pick("a", "b"), pick("a", "b")
	case plain:
		in.Do, in.Value = strings.Replace(in.Do, "remove", "add", 1), strconv.Itoa(i+1)
	case name == "counter":
		in.Value = pick("1", "1", "2", "-1")
	}
	switch name {
	case "queue":
		in.Do = pick(in.Do, "enqueue", "enqueue", "dequeue")
	case "multi-register":
		in.Do, in.Txn = "txn", []model.Access{{Write: true, Key: pick("a", "b"), Value: in.Value}, {Key: pick("a",
			"b")}}
		in.Txn = append([]model.Access{{Key: pick("a", "b")}}, in.Txn[r.IntN(2):]...)
	case "register", "cas-register", "kv":
		in.Key = pick("a", "a", "b")
	}
	if slices.Contains([]string{"read", "delete", "dequeue", "drain"}, in.Do) {
		in.Value = ""
	}
	return in
}

// damage changes a time, an outcome or a reply.
func (t *trial) damage(r *rand.Rand) {
	a, b := &t.calls[r.IntN(len(t.calls))], &t.calls[r.IntN(len(t.calls))]
	values, number := slices.Clone(a.out.Values), strconv.Itoa(r.IntN(7)-1)
	switch how := r.IntN(8); {
	case how < 3:
		a.in, a.out, b.in, b.out = b.in, b.out, a.in, a.out
	case how == 3 && a.outcome == sim.OK:
		a.outcome = sim.Failed
	case a.out.Value != "":
		a.out.Value = number
	case len(values) == 0:
	case t.model == "bank" && how == 4:
		a.out.Values = []string{"a", "5", "b", "-1"}
	case how == 4 || t.model == "bank" || t.model == "multi-register":
		a.out.Values = append(values[:len(values)-1], number)
	case how == 5:
		a.out.Values = append(values[1:], values[0])
	default:
		at := r.IntN(len(values))
		a.out.Values = slices.Delete(values, at, at+1)
	}
}

// agrees reports whether the reply to c is the full one, or a part of it that the model accepts.
func (t *trial) agrees(c *call, full model.Reply) bool {
	got, terse := c.out, slices.Contains([]string{"add", "remove", "delete"}, c.in.Do)
	if t.model == "set" {
		got.Values = slices.Sorted(slices.Values(got.Values))
	}
	return terse && !got.No && got.Value == "" ||
		got.No == full.No && got.Value == full.Value && slices.Equal(got.Values, full.Values)
}

// ordered reports whether some order of the remaining calls has a level, by trying each.
func (t *trial) ordered(level string, s state, rest []call) bool {
	for i, c := range rest {
		reads := c.in.Do == "read" || len(c.in.Txn) == 2
		timed := level != "sequential" && (level != "osc" || !reads)
		if c.outcome == sim.Failed || reads && c.outcome != sim.OK || slices.ContainsFunc(rest, func(b call) bool {
			return b.outcome == sim.OK && b.end < c.start && (timed || b.process == c.process)
		}) {
			continue
		}
		in := *c.in
		if level == "unowned" {
			in.Client = "any"
		}
		next, full := s.perform(t.model, &in)
		if c.in.Do == "drain" && len(s.list) > 0 { // it takes one element, and stays open
			others := slices.Clone(rest)
			next.list, others[i].out.Values = s.list[1:], c.out.Values[min(1, len(c.out.Values)):]
			if (c.outcome != sim.OK || slices.Index(c.out.Values, s.list[0]) == 0) && t.ordered(level, next, others) {
				return true
			}
		} else if (c.outcome != sim.OK || t.agrees(&c, full)) &&
			t.ordered(level, next, slices.Concat(rest[:i], rest[i+1:])) {
			return true
		}
	}
	return !slices.ContainsFunc(rest, func(c call) bool { return c.outcome == sim.OK })
}

// history returns the calls after a number of correct reads.
func (t *trial) history(reads uint64) *record.History {
	h := &record.History{}
	for i := range reads {
		in := &model.Request{Do: "read"}
		_, out := t.first.perform(t.model, in)
		h.Ops = append(h.Ops, sim.Op{Input: in, Output: &out, Outcome: sim.OK, CallSeq: 2*i + 1, ReturnSeq: 2*i + 2})
	}
	for _, c := range t.calls {
		op := sim.Op{Process: c.process, Input: c.in, Outcome: c.outcome, CallSeq: c.start, ReturnSeq: c.end}
		if c.outcome == sim.OK {
			op.Output = &c.out
		}
		h.Ops = append(h.Ops, op)
	}
	return h
}

func (t *trial) String() (text string) {
	for _, c := range t.calls {
		text += fmt.Sprintln(c.process, c.start, int64(c.end), c.outcome, model.Describe(c.in, &c.out))
	}
	return text
}

// differentialTrials returns the number of histories for each model.
func differentialTrials() uint64 {
	if number, err := strconv.ParseUint(os.Getenv("DIFFERENTIAL"), 10, 64); err == nil {
		return number
	}
	return 300
}

// TestVerdictsAgreeWithBruteForce compares each level of each model of objects with an exhaustive search.
func TestVerdictsAgreeWithBruteForce(t *testing.T) {
	number := differentialTrials()
	for _, m := range Models() {
		if m.decide == nil || m.Name == "etcd" { // package etcdreport has its own search
			continue
		}
		m.Levels = slices.DeleteFunc(m.Levels, func(level string) bool { return needsFinalReads(m.Name, level) })
		t.Run(m.Name, func(t *testing.T) {
			counts := make(map[string]uint64)
			for seed := range number {
				trial := newTrial(rand.New(rand.NewPCG(seed, 1)), m.Name)
				for _, level := range m.Levels {
					counts[level+" "+trial.compare(t, m.decide, level, seed).String()]++
				}
			}
			for _, level := range m.Levels {
				if min(counts[level+" valid"], counts[level+" invalid"]) < number/50 {
					t.Errorf("one verdict is too rare at the level %s", level)
				}
			}
			t.Log(counts)
		})
	}
}

// compare compares the verdict of a decider with that of brute force, and returns it.
func (t *trial) compare(test *testing.T, decide decider, level string, seed uint64) checker.Verdict {
	reads := uint64(0)
	if seed%16 == 0 && level == "linearizable" && slices.Contains([]string{"set", "counter", "bank"}, t.model) {
		reads = 200 // the direct checks refute more in long histories
	}
	d, err := decide(&job{Options: Options{Model: t.model, Level: level, Initial: t.initial, Steps: DefaultSteps}},
		t.history(reads))
	if d.Verdict == checker.Unknown && strings.Contains(d.Reason, "atomic drains") &&
		(level != "linearizable" || !t.plain) {
		return d.Verdict // the documented limit of searchQueue
	}
	if d.Effort.Operations == 0 && err == nil {
		return checker.Unknown // as in job.run
	}
	if want := t.verdict(level); err != nil || d.Verdict != want {
		test.Fatalf("seed %d, %s, from %q: %s, want %s: %s %v\n%s", seed, level, t.initial, d.Verdict, want, d.Reason,
			err, t)
	}
	return d.Verdict
}
