package harness

import (
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/sim"
)

// doneClient is a client that has finished its operations, or has not.
type doneClient struct {
	idleMachine
	isDone bool
}

func (c doneClient) Done() bool { return c.isDone }

// newReader returns a reader of the keys x and y at n1 and n2, at the time 0. Its window is a minute long.
func newReader(isOtherClientDone bool) *finalReader {
	world := sim.NewWorld(sim.Config{Servers: 2, Clients: 2, Chooser: sim.NewSeeded(1), Limit: sim.Time(time.Second),
		NewServer: func(sim.NodeID) sim.Machine { return idleMachine{} },
		NewClient: func(sim.NodeID) sim.Machine { return doneClient{isDone: isOtherClientDone} }})
	world.Run()
	f := &finalReader{stage: &stage{view: world.View(), readable: sim.View.Servers, window: time.Minute,
		usualWindow: time.Minute, notice: func(string) {}}}
	f.Reads = func([]sim.Op, sim.NodeID) []any { return []any{"x", "y"} }
	return f
}

// playRound answers the reads of one round with the given words in turn, and returns these reads: "n1 x, n1 y". The
// word "!" is a failure, and "no" is a refusal. Reads beyond the last word get the answer "a".
func playRound(f *finalReader, answers string) string {
	words := strings.Fields(answers)
	var reads []string
	for call, _ := f.next(); call != nil; call, _ = f.next() {
		word := "a"
		if len(reads) < len(words) {
			word = words[len(reads)]
		}
		reads = append(reads, call.First.String()+" "+call.Op.(string))
		if word == "!" || word == "no" {
			f.record(nil, word == "no")
		} else {
			f.record(&answered{output: strings.ReplaceAll(word, ",", " ")}, false)
		}
	}
	return strings.Join(reads, ", ")
}

func persistent(f *finalReader) { f.isPersistent = true }

func sharded(f *finalReader) { f.partialRounds = shardedAfter }

func neverSettled(f *finalReader) { f.Settled = func([]sim.Op) bool { return false } }

func atDeadline(f *finalReader) { f.deadline = f.view.Now() - 1 }

type readerChanges []func(*finalReader)

func (changes readerChanges) reader() *finalReader {
	f := newReader(true)
	for _, change := range changes {
		change(f)
	}
	return f
}

func TestFinalReadsWaitForTheRecoveryAndTheOtherClients(t *testing.T) {
	recovering := newReader(true)
	recovering.recovered = recovering.view.Now().Add(time.Second)
	for name, f := range map[string]*finalReader{"recovery": recovering, "client": newReader(false)} {
		if call, wait := f.next(); call != nil || wait == 0 {
			t.Errorf("before the end of the %s: %v, and a wait of %v", name, call, wait)
		}
	}
}

func TestRoundOfFinalReads(t *testing.T) {
	const all = "n1 x, n1 y, n2 x, n2 y"
	const differ, unanswered = checker.ConvergenceCheck, "liveness-answer"
	overdue := func(f *finalReader) { f.deadline = f.view.Now().Add(-time.Minute) }
	for _, tt := range []struct {
		name           string
		changes        readerChanges
		answers, reads string
		// want is the failed check, or else the servers whose answers count.
		want string
	}{
		{"equal answers", nil, "a b a b", all, "n1 n2"},
		{"different answers", nil, "a b a c", all, differ},
		{"Settled decides instead", readerChanges{neverSettled}, "a b a c", all, "n1 n2"},
		{"a follower", nil, "no", "n1 x, n2 x, n2 y", "n2"},
		{"a deposed leader", nil, "b no", all, "n2"},
		{"no answer", nil, "no no", "n1 x, n2 x", unanswered},
		{"no retry", nil, "!", "n1 x, n2 x, n2 y", "n2"},
		{"a retry", readerChanges{persistent}, "!", "n1 x, " + all, "n1 n2"},
		{"no retry of a refusal", readerChanges{persistent}, "no", "n1 x, n2 x, n2 y", "n2"},
		{"no retry long after the deadline", readerChanges{persistent, overdue}, "!", "n1 x, n2 x, n2 y", "n2"},
		{"few tries before an answer", readerChanges{persistent}, "! ! !", "n1 x, n1 x, n1 x, n2 x, n2 y", "n2"},
		{"more tries after an answer", readerChanges{persistent}, "a ! ! !", "n1 x, n1 y, n1 y, n1 y, n1 y, n2 x, n2 y",
			"n1 n2"},
		{"shards", readerChanges{sharded}, "a no a no b", "n1 x, n1 y, n1 x, n2 x, n2 y", "n1 n2"},
		{"a shard changes its answer", readerChanges{sharded}, "a no b no b", "n1 x, n1 y, n1 x, n2 x, n2 y", "n1 n2"},
		{"a server without a shard", readerChanges{sharded}, "no no", all, "n2"},
		{"a key without a shard", readerChanges{sharded}, "a no a no no", "n1 x, n1 y, n1 x, n2 x, n2 y", unanswered},
		{"a shard is not confirmed", readerChanges{sharded}, "a no no", "n1 x, n1 y, n1 x, n2 x, n2 y", "n1 n2"},
		{"a program needs the confirmation", readerChanges{sharded, persistent}, "a no no",
			"n1 x, n1 y, n1 x, n2 x, n2 y", "n2"},
		{"a program with shards", readerChanges{sharded, persistent}, "a no", "n1 x, n1 y, n1 x, n2 x, n2 y", "n1 n2"},
	} {
		f := tt.changes.reader()
		reads := playRound(f, tt.answers)
		got := f.final.Check
		if f.final.Verdict == checker.Valid {
			got = strings.TrimPrefix(f.final.Reason, "answered by ")
		}
		if reads != tt.reads || got != tt.want {
			t.Errorf("%s: the reads %s end with %q, want %s and %q", tt.name, reads, got, tt.reads, tt.want)
		}
	}
}

func TestShardIsAskedForEachKeyBeforeItIsConfirmed(t *testing.T) {
	f := readerChanges{sharded, persistent}.reader()
	f.Reads = func([]sim.Op, sim.NodeID) []any { return []any{"x", "y", "z"} }
	// A key that may belong to another shard gets few tries, and the read that confirms the server gets more.
	const want = "n1 x, n1 y, n1 z, n1 z, n1 z, n1 x, n1 x, n1 x, n1 x, n2 x, n2 y, n2 z"
	if got := playRound(f, "a no ! ! ! ! ! !"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestOnlyPartialRoundsSuggestShards(t *testing.T) {
	for answers, want := range map[string]int{"a no a no": 1, "no no": 0, "a no": 0} {
		f := newReader(true)
		playRound(f, answers)
		if f.partialRounds != want {
			t.Errorf("%q counts as %d partial rounds, want %d", answers, f.partialRounds, want)
		}
	}
}

func TestWhenFinalReadsEnd(t *testing.T) {
	impatient := func(f *finalReader) { f.isImpatient = true }
	ordinary := func(f *finalReader) { f.Ordinary = func([]sim.Op) []any { return nil } }
	extensible := func(f *finalReader) { f.mayExtend = true }
	extended := func(f *finalReader) { f.window = maxFinalWindow + time.Minute }
	settled := func(f *finalReader) { f.Settled = func([]sim.Op) bool { return true } }
	const equal, different = "a b a b", "a b a c"
	for _, tt := range []struct {
		name          string
		changes       readerChanges
		answers, want string
	}{
		{"equal answers", nil, equal, "settled"},
		{"different answers", nil, different, "continues"},
		{"Settled holds", readerChanges{settled}, different, "settled"},
		{"Settled does not hold", readerChanges{neverSettled}, equal, "continues"},
		{"the deadline", readerChanges{atDeadline}, different, "gave up"},
		{"a contradiction is enough", readerChanges{impatient, ordinary}, different, "gave up"},
		{"a patient run", readerChanges{ordinary}, different, "continues"},
		{"a weak level", readerChanges{impatient}, different, "continues"},
		{"no answer is no contradiction", readerChanges{impatient, ordinary}, "no no", "continues"},
		{"slow servers", readerChanges{atDeadline, extensible}, different, "continues"},
		{"the longest window", readerChanges{atDeadline, extensible, extended}, different, "gave up"},
		{"agreement on a wrong state", readerChanges{atDeadline, extensible, neverSettled}, "a,b c b,a c", "gave up"},
	} {
		f := tt.changes.reader()
		window := f.window
		playRound(f, tt.answers)
		got := "continues"
		if f.gaveUp {
			got = "gave up"
		} else if f.done {
			got = "settled"
		}
		if got != tt.want || f.window < window {
			t.Errorf("%s: the reader %s with a window of %v, want %q", tt.name, got, f.window, tt.want)
		}
	}
}

func TestFailedFinalReadIsExplained(t *testing.T) {
	for _, tt := range []struct {
		isRefused    bool
		reason, want string
	}{
		{true, "", "; x was refused"},
		{true, "not the leader", "; x was refused: not the leader"},
		{false, "", "; x got no reply"},
		{false, "status 500", "; x failed: status 500"},
	} {
		f := finalReader{reason: tt.reason}
		f.noteFailure("x", tt.isRefused)
		if got := f.lastFailure(); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}

func TestFinalReadsAreJudgedOnlyAfterARecovery(t *testing.T) {
	for _, final := range []*checker.Report{nil, {}} {
		for _, live := range []checker.Verdict{checker.Valid, checker.Invalid} {
			h := &host{}
			h.stage.final = final
			h.Run.live = live
			c := finalReadsCheck{checkBase{h}}
			if got := len(c.judge(finished{})) > 0; got != (final != nil && live == checker.Valid) {
				t.Errorf("with the round %v and the liveness %v: %t", final, live, got)
			}
		}
	}
}
