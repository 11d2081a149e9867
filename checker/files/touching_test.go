package files

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/model"
	"schism/checker/record"
	"schism/sim"
)

// csvOf returns a history in CSV for rows that are separated by semicolons.
func csvOf(rows string) string {
	return "client,call,return,input,output,outcome\n" + strings.ReplaceAll(rows, "; ", "\n") + "\n"
}

func TestOwnOrderBindsAtEqualTimes(t *testing.T) {
	const (
		writes = "a,0,2,write x 1,,ok; a,2,4,write x 2,,ok; "
		tick   = "a,7,7,write x 1,,ok; a,7,7,write x 2,,ok; "
		both   = "a,0,5,write x 1,,ok; b,0,5,write y 1,,ok; "
		adds   = "a,0,5,add 1,,ok; b,0,5,add 2,,ok; "

		appends = "a,0,5,[[:append x 1]],[[:append x 1]],ok; a,5,,[[:append y 1]],,unknown; "
	)
	readsList := func(key string) string {
		return strings.ReplaceAll("a,5,9,[[:r K nil]],[[:r K []]],ok; b,10,11,[[:r K nil]],[[:r K [1]]],ok", "K", key)
	}
	tests := []struct{ name, flags, rows, verdict, output string }{
		{"own stale read", "-model kv", writes + "a,4,6,read x,1,ok", "invalid",
			"it was called after `write x 2 -> ok` had returned\n  1 of 1 read was stale"},
		{"own fresh read", "-model kv", writes + "a,4,6,read x,2,ok", "valid", ""},
		{"read of another client", "-model kv", writes + "b,4,6,read x,1,ok", "valid", ""},
		{"own stale read in one tick", "-model kv", tick + "a,7,7,read x,1,ok", "invalid", "> line 4  a"},
		{"read of another client in one tick", "-model kv", tick + "b,7,7,read x,1,ok", "valid", ""},
		{"two clients stay concurrent", "-model kv",
			"a,0,5,write x 1,,ok; b,0,5,read y,nil,ok; a,5,9,read y,nil,ok; b,5,9,read x,nil,ok", "valid", ""},
		{"one client misses the other", "-model kv", both + "a,5,9,read y,1,ok; b,5,9,read x,nil,ok", "valid", ""},
		{"each client misses the other", "-model kv", both + "a,5,9,read y,nil,ok; b,5,9,read x,nil,ok", "invalid",
			"no order explains all replies; 4 of 4 operations show it"},
		{"own stale read after a timeout", "-model kv",
			"a,0,5,write x 1,,ok; a,5,,write y 1,,unknown; a,5,9,read x,nil,ok", "invalid", "> line 4  a"},
		{"a timeout takes effect later", "-model kv",
			"a,5,,write x 1,,unknown; a,5,5,read x,nil,ok; a,5,9,read x,1,ok", "valid", ""},
		{"a timeout takes effect earlier", "-model kv",
			"a,5,,write x 1,,unknown; a,5,5,read x,1,ok; a,5,9,read x,1,ok", "valid", ""},
		{"a name of several callers", "-model kv", writes + "a,1,3,write y 1,,ok; a,4,6,read x,1,ok", "valid", ""},
		{"the newest line first", "-model kv", "a,8,9,read x,2,ok; a,7,7,write x 2,,ok; a,7,7,write x 1,,ok",
			"valid", ""},
		{"the newest line first, with a stale read", "-model kv",
			"a,4,6,read x,1,ok; a,2,4,write x 2,,ok; a,0,2,write x 1,,ok", "invalid", "> line 2  a"},
		{"bounds with own add", "-model counter -level bounds", adds + "a,5,9,read,1,ok; b,5,9,read,2,ok", "valid", ""},
		{"bounds without own add", "-model counter -level bounds", adds + "a,5,9,read,1,ok; b,5,9,read,1,ok",
			"invalid", "> line 5  b"},
		{"only the last read is final", "-model counter -level eventual",
			"a,0,1,add 1,,ok; b,2,3,read,0,ok; b,3,4,read,1,ok", "valid", ""},
		{"local reads see no later write", "-model kv -level local-reads",
			"a,0,5,read x,1,ok; a,5,9,write x 1,,ok; a,10,11,read x at n1,1,ok", "invalid", "> line 2  a"},
		{"local reads may be stale", "-model kv -level local-reads",
			writes + "a,4,6,read x,1,ok; a,6,8,read x at n1,2,ok", "valid", ""},
		{"local reads cannot search", "-model kv -level local-reads", "a,0,5,write x 1,,ok; b,0,5,write y 1,,ok; " +
			"a,5,9,write y 2,,ok; b,5,9,write x 2,,ok; c,10,11,read x at n1,1,ok; c,12,13,read y at n1,1,ok",
			"unknown", needsFinerClock},
		{"transaction misses its own append", "-model list-append", appends + readsList("x"), "invalid",
			"G-single-process"},
		{"transaction misses its own timeout", "-model list-append", appends + readsList("y"), "valid", ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			got, text := outputOf(JudgeReader(strings.NewReader(csvOf(test.rows)), "h", optionsOf(t, test.flags)))
			if got != test.verdict || !strings.Contains(text, test.output) {
				t.Errorf("got %s, want %s with %q: %s", got, test.verdict, test.output, text)
			}
		})
	}
}

// newTouchingTrial returns a trial whose calls are those of three sequential clients with a coarse clock.
func newTouchingTrial(r *rand.Rand, name string) *trial {
	t := newTrial(r, name)
	var clocks [3]uint64
	for i := range t.calls {
		c := &t.calls[i]
		c.process = r.IntN(len(clocks))
		c.start = clocks[c.process] + r.Uint64N(6)/5
		c.end = c.start + r.Uint64N(3)/2
		clocks[c.process] = c.end
	}
	return t
}

// read returns the history of the calls. Package record reads their times, clients and outcomes from a file.
func (t *trial) read(test *testing.T) *record.History {
	var rows []string
	for _, c := range t.calls {
		rows = append(rows, fmt.Sprintf("c%d,%d,%d,write x 1,,%s", c.process, c.start, c.end, c.outcome))
	}
	h, err := record.Read(strings.NewReader(csvOf(strings.Join(rows, "; "))))
	if err != nil {
		test.Fatal(err)
	}
	for i := range h.Ops {
		c := &t.calls[h.Lines[i]-2]
		h.Ops[i].Input = c.in
		if c.outcome == sim.OK {
			h.Ops[i].Output = &c.out
		}
	}
	return h
}

// isPossible reports whether the calls have a level for some true times within the ticks of their clock. It tries each
// order of the events of a tick in which each client keeps its own order.
func (t *trial) isPossible(level string) bool {
	type step struct {
		tick uint64
		seq  *uint64
	}
	exact := *t
	exact.calls = slices.Clone(t.calls)
	var clients [3][]step
	sessions := [3]int{0, 1, 2}
	for i, c := range t.calls {
		e := &exact.calls[i]
		e.process = sessions[c.process]
		clients[c.process] = append(clients[c.process], step{c.start, &e.start})
		if c.outcome == sim.Unknown {
			e.end = sim.StillOpen
			sessions[c.process] += len(sessions)
		} else {
			clients[c.process] = append(clients[c.process], step{c.end, &e.end})
		}
	}

	tried := make(map[uint64]bool) // most orders of events order the calls alike
	var try func(rest [3][]step, seq uint64) bool
	try = func(rest [3][]step, seq uint64) bool {
		now := sim.StillOpen
		for _, steps := range rest {
			if len(steps) > 0 {
				now = min(now, steps[0].tick)
			}
		}
		if now == sim.StillOpen {
			pairs := exact.orderedPairs()
			isNew := !tried[pairs]
			tried[pairs] = true
			return isNew && exact.ordered(level, exact.first, exact.calls)
		}
		for i, steps := range rest {
			if len(steps) > 0 && steps[0].tick == now {
				next := rest
				next[i] = steps[1:]
				*steps[0].seq = seq
				if try(next, seq+1) {
					return true
				}
			}
		}
		return false
	}
	return try(clients, 1)
}

// orderedPairs returns a bit for each pair of up to 8 calls, which is set if the first ends before the second starts.
func (t *trial) orderedPairs() (pairs uint64) {
	for i, a := range t.calls {
		for k, b := range t.calls {
			if a.end < b.start {
				pairs |= 1 << (8*i + k)
			}
		}
	}
	return pairs
}

// TestTouchingTimesAgreeWithBruteForce compares the levels that need a search with an exhaustive one. The search with
// the order of the clients must also be right alone, since the shortcuts before it decide most histories.
func TestTouchingTimesAgreeWithBruteForce(t *testing.T) {
	number := differentialTrials() / 2
	for _, m := range Models() {
		if m.decide == nil || m.Name == "etcd" {
			continue
		}
		t.Run(m.Name, func(t *testing.T) {
			counts := make(map[string]uint64)
			for seed := range number {
				trial := newTouchingTrial(rand.New(rand.NewPCG(seed, 2)), m.Name)
				for _, level := range m.Levels {
					if slices.Contains([]string{"linearizable", "osc", "sequential", "unowned"}, level) {
						counts[trial.compareTouching(t, m.decide, level, seed)]++
					}
				}
			}
			if min(counts["valid"], counts["invalid"], counts["invalid by the order of clients"]) < number/50 {
				t.Error("one verdict is too rare")
			}
			t.Log(counts)
		})
	}
}

// compareTouching compares the verdicts on a touching trial with that of brute force, and returns the kind of verdict.
func (t *trial) compareTouching(test *testing.T, decide decider, level string, seed uint64) string {
	j := &job{Options: Options{Model: t.model, Level: level, Initial: t.initial, Steps: DefaultSteps}}
	h := t.read(test)
	want := verdictOf(!t.isPossible(level), true)
	for _, decide := range []decider{object{decide: decide}.decideInOrder, decide} {
		d, err := decide(j, h)
		if d.Verdict == checker.Unknown && strings.Contains(d.Reason, "atomic drains") {
			return "unknown" // the documented limit of judgeDrains
		}
		if err != nil || d.Verdict != want {
			test.Fatalf("seed %d, %s, from %q: %s, want %s: %s %v\n%s", seed, level, t.initial, d.Verdict, want,
				d.Reason, err, t)
		}
		// The core of a direct check only points to the violation.
		if want == checker.Invalid && d.by == "" && t.only(h, d.Core).isPossible(level) {
			test.Fatalf("seed %d, %s: the core %v is no counterexample\n%s", seed, level, d.Core, t)
		}
	}

	byTimes := *h
	byTimes.Callers = nil
	if d, _ := decide(j, &byTimes); d.Verdict != want {
		return "invalid by the order of clients"
	}
	return want.String()
}

// only returns t in which the operations outside a core of its history h have no effect, but keep their times.
func (t *trial) only(h *record.History, core []sim.Op) *trial {
	part := *t
	part.calls = slices.Clone(t.calls)
	for i, op := range h.Ops {
		c := &part.calls[h.Lines[i]-2]
		switch {
		case slices.ContainsFunc(core, func(o sim.Op) bool { return o.CallSeq == op.CallSeq }):
		case c.outcome == sim.Unknown:
			c.in = &model.Request{Do: "read"}
		default:
			c.outcome = sim.Failed
		}
	}
	return &part
}

// busyHistory returns the lines of a correct store whose clients never pause, client by client. Its clock ticks once in
// perTick operations, so neither times nor lines show the order of most events.
func busyHistory(operations, clients, keys, perTick int) string {
	r := rand.New(rand.NewPCG(1, 3))
	values := make([]string, keys)
	clocks := make([]int, clients)
	lines := make([][]string, clients)
	for i := range operations {
		client, key := r.IntN(clients), r.IntN(keys)
		request := fmt.Sprintf("read k%d,%s", key, values[key])
		if r.IntN(2) == 0 || values[key] == "" {
			values[key] = fmt.Sprint(i)
			request = fmt.Sprintf("write k%d %d,", key, i)
		}
		outcome := "ok"
		if r.IntN(200) == 0 {
			outcome = "unknown"
		}
		lines[client] = append(lines[client], fmt.Sprintf("c%d,%d,%d,%s,%s", client, clocks[client], i/perTick, request,
			outcome))
		clocks[client] = i / perTick
	}
	return csvOf(strings.Join(slices.Concat(lines...), "; "))
}

func TestBusyClientsWithCoarseClockAreValid(t *testing.T) {
	for _, perTick := range []int{1, 5, 50} {
		t.Run(fmt.Sprint(perTick), func(t *testing.T) {
			f, err := JudgeReader(strings.NewReader(busyHistory(3000, 8, 10, perTick)), "h", Options{Model: "kv"})
			if got, text := outputOf(f, err); got != "valid" {
				t.Error(text)
			}
		})
	}
}

// TestOrderOfTouchesIsRepaired has too few steps for a search. In each round, the queue shows that b's second enqueue
// took effect before a's first one, whereas the lines suggest the opposite.
func TestOrderOfTouchesIsRepaired(t *testing.T) {
	var a, b, others []string
	for round := range 5 {
		at := 100 * round
		row := func(client string, call, ret int, input, output string) string {
			return fmt.Sprintf("%s,%d,%d,%s,%s,ok", client, at+call, at+ret, input, output)
		}
		value := func(name string) string { return fmt.Sprint(name, round) }
		a = append(a, row("a", 0, 5, "enqueue "+value("a"), ""), row("a", 5, 9, "enqueue "+value("c"), ""))
		b = append(b, row("b", 0, 5, "enqueue "+value("b"), ""), row("b", 5, 9, "enqueue "+value("d"), ""))
		order := []string{value("b"), value("d"), value("a"), value("c")}
		for i := range 12 { // a search tries these in the order of their returns first
			others = append(others, row(fmt.Sprint("e", i), 10, 30-i, "enqueue "+value(fmt.Sprint("e", i, "-")), ""))
			order = append(order, value(fmt.Sprint("e", i, "-")))
		}
		for i, element := range order {
			others = append(others, row("reader", 40+2*i, 41+2*i, "dequeue", element))
		}
	}

	history := csvOf(strings.Join(slices.Concat(a, b, others), "; "))
	o := Options{Model: "queue", Steps: 5000}
	if got, text := outputOf(JudgeReader(strings.NewReader(history), "h", o)); got != "valid" {
		t.Error(text)
	}
}

func TestViolationAcrossKeysHasSmallCoreInLongHistory(t *testing.T) {
	history := busyHistory(1500, 4, 10, 2) + "a,9000,9005,write x 1,,ok\nb,9000,9005,write y 1,,ok\n" +
		"a,9005,9009,read y,nil,ok\nb,9005,9009,read x,nil,ok\n"
	f, err := JudgeReader(strings.NewReader(history), "h", Options{Model: "kv"})
	if got, text := outputOf(f, err); got != "invalid" || len(f.Core) != 4 {
		t.Error(text)
	}
}

func TestEqualTimesShowNoOrderWithoutOneCaller(t *testing.T) {
	const (
		call = `{"client":"a","type":"call","time":7,"id":%d,"input":%q}` + "\n"
		ret  = `{"client":"a","type":"return","time":7,"id":%d,"output":%s}` + "\n"
		last = `{"client":"a","call":8,"return":9,"input":"read x","output":1}`
	)
	write := [2]string{fmt.Sprintf(call, 1, "write x 1"), fmt.Sprintf(ret, 1, "null")}
	read := [2]string{fmt.Sprintf(call, 2, "read x"), fmt.Sprintf(ret, 2, "null")}
	const unnamed = `{"call":7,"return":7,"input":"write x 1"}
{"call":7,"return":7,"input":"read x","output":null}
{"call":8,"return":9,"input":"read x","output":1}`
	tests := []struct{ name, fields, history, verdict string }{
		{"one call at a time", "", write[0] + write[1] + read[0] + read[1] + last, "invalid"},
		{"two calls in flight", "", write[0] + read[0] + write[1] + read[1] + last, "valid"},
		{"no clients", "omitted.client=0", unnamed, "valid"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			o := Options{Model: "kv", Fields: test.fields}
			if got, text := outputOf(JudgeReader(strings.NewReader(test.history), "h", o)); got != test.verdict {
				t.Errorf("got %s, want %s: %s", got, test.verdict, text)
			}
		})
	}
}

func TestOwnOrderBindsInOtherJudges(t *testing.T) {
	const (
		first  = `{"client":2,"call":0,"return":1,`
		ranges = `"input":{"Type":"range","Range":{"Start":"k"}},"output":{"Range":{},"Revision":1}`
		gets   = `"input":"get k","outcome":"ok","reply":{"Revision":1}`
	)
	tests := []struct{ name, flags, write, read, before string }{
		{"etcd", "-model etcd",
			`"input":{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"k"}}]}},` +
				`"output":{"Txn":{"Results":[{}]},"Revision":2}`,
			ranges, first + ranges + "}"},
		{"store", "-model raft/kv", `"input":"put k v","outcome":"ok","reply":{"Revision":2}`,
			gets, first + gets + "}"},
		{"set", "-model set -level set-full", `"input":"add 1"`, `"input":"read","output":[0]`,
			first + `"input":"add 0"}`},
		{"final read of lists", "-model list-append -level read-committed",
			`"input":"txn append x 1"`, `"input":"txn read x at n1","output":[""]`, ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			for reader, want := range []string{"invalid", "valid"} {
				write := fmt.Sprintf(`{"client":"c0","call":2,"return":5,%s}`, test.write)
				read := fmt.Sprintf(`{"client":"c%d","call":5,"return":9,%s}`, reader, test.read)
				history := strings.Join([]string{test.before, write, read}, "\n")
				got, text := outputOf(JudgeReader(strings.NewReader(history), "h", optionsOf(t, test.flags)))
				if got != want {
					t.Errorf("with the reader %d: got %s, want %s: %s", reader, got, want, text)
				}
			}
		})
	}
}
