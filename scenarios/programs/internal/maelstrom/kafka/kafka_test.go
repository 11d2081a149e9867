package kafka_test

import (
	"strconv"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios/programs/internal/maelstrom/kafka"
	"schism/sim"
)

// recorder builds the facts about one key, whose messages equal their offsets.
type recorder struct {
	kafka.Logs
	history []sim.Op
}

func (r *recorder) nextOp() int {
	r.history = append(r.history, sim.Op{Client: sim.Client(1)})
	return len(r.history) - 1
}

func entryAt(offset int) kafka.Entry { return kafka.Entry{int64(offset), strconv.Itoa(offset)} }

func (r *recorder) send(outcome sim.Outcome, offsets ...int) {
	for _, offset := range offsets {
		r.AddSend(kafka.Send{Op: r.nextOp(), Key: "k", Entry: entryAt(offset), Outcome: outcome})
	}
}

func (r *recorder) poll(c *kafka.Consumer, offsets ...int) {
	c.Assign([]string{"k"})
	b := kafka.Batch{Key: "k"}
	for _, offset := range offsets {
		b.Entries = append(b.Entries, entryAt(offset))
	}
	r.AddPoll(r.nextOp(), c, []kafka.Batch{b})
}

// expect checks the violated rule, which is "" for none.
func (r *recorder) expect(t *testing.T, want string) {
	t.Helper()
	got := ""
	reports := r.Judge(r.history)
	if last := reports[len(reports)-1]; last.Verdict != checker.Valid {
		got = last.Check
	}
	if got != want {
		t.Errorf("got the violation %q, want %q", got, want)
	}
}

func TestGapIsASkipOnlyOnceAReplyShowsItsOffset(t *testing.T) {
	var r recorder
	r.send(sim.OK, 3, 9)
	r.send(sim.Unknown, 5)
	r.poll(new(kafka.Consumer), 3, 9)
	r.expect(t, "")

	r.poll(new(kafka.Consumer), 3, 5)
	r.expect(t, "maelstrom-kafka-skip")
}

func TestOnlyANewlyAssignedKeyStartsAgain(t *testing.T) {
	var r recorder
	var c kafka.Consumer
	r.send(sim.OK, 0, 1)
	r.poll(&c, 0, 1)
	c.Assign([]string{"other"})
	r.poll(&c, 0)
	r.expect(t, "")

	c.Assign([]string{"other", "k"})
	r.poll(&c, 0)
	r.expect(t, "maelstrom-kafka-poll-order")
}

func TestFinalPollsOutlastNodesThatTimeOut(t *testing.T) {
	const nodes = 5
	for alive, want := range map[int]string{nodes - 1: "", -1: "maelstrom-kafka-lost"} {
		var r recorder
		r.send(sim.OK, 0, 1, 2)
		r.expect(t, "")

		// The node that is alive returns nothing at first, and then one message at a time.
		f := r.NewFinals(nodes)
		isStale := true
		for now := sim.Time(0); now != sim.Never; {
			var p *kafka.FinalPoll
			p, now = f.Next(now)
			switch {
			case p == nil:
				continue
			case p.Node != alive:
				now = now.Add(5 * time.Second)
			case isStale:
				isStale = false
			default:
				r.poll(p.Consumer, int(p.Consumer.Offsets()["k"]))
			}
			f.Ended(now, r.nextOp(), p.Node == alive)
		}
		r.expect(t, want)
	}
}
