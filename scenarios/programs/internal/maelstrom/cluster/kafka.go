package cluster

import (
	"encoding/json"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/programs/internal/maelstrom/kafka"
	"schism/scenarios/programs/internal/maelstrom/workload"
	"schism/sim"
)

// This file connects the clients with package kafka. In that workload, requests depend on earlier replies.

// sessionTime is the time after which a client loses its keys and positions. It is the mean time in Maelstrom.
const sessionTime = 30 * time.Second

// session identifies the life of a consumer. A position that one node has given is never sent to another, which may
// lag behind.
type session struct {
	node   sim.NodeID
	period time.Duration
}

// consumerFor returns the consumer for a request to a node. The clients lose theirs in turn, at equal distances.
func (c *client) consumerFor(now sim.Time, node sim.NodeID) *kafka.Consumer {
	lead := sessionTime * time.Duration(c.id.Number()-1) / time.Duration(len(c.run.clients))
	current := session{node, (time.Duration(now) + lead) / sessionTime}
	if c.consumer == nil || c.session != current {
		c.consumer = new(kafka.Consumer)
		c.session = current
	}
	return c.consumer
}

// prepareKafka fills in the keys and the offsets of an operation that begins now.
func (c *client) prepareKafka(now sim.Time, e *exchange) {
	if e.consumer == nil {
		e.consumer = c.consumerFor(now, e.node)
	}

	keys := workload.KeysOf(e.op)
	switch {
	case e.op.Do == workload.Assign && slices.Contains(keys, workload.Unread):
		unread := c.run.kafka.Unread()
		isReplaced := func(key string) bool { return key == workload.Unread || slices.Contains(unread, key) }
		keys = slices.DeleteFunc(keys, isReplaced)
		e.op = workload.WithKeys(workload.Assign, append(keys, unread...))
	case e.op.Do == workload.Poll:
		if len(keys) > 0 {
			e.consumer.Assign(keys)
		}
		e.op.Key = workload.WithKeys(workload.Poll, e.consumer.Keys()).Key
		e.offsets = e.consumer.Offsets()
	}
}

// recordKafka handles the end of an exchange. If a commit must follow, it sets e.commit.
func (c *client) recordKafka(e *exchange) {
	logs := &c.run.kafka
	switch {
	case e.op.Do == workload.Send:
		send := kafka.Send{Op: e.index, Node: e.node, Key: e.op.Key, Outcome: e.outcome}
		send.Message = e.op.Value
		if e.isAnswered() {
			send.Offset, _ = workload.OffsetOf(e.reply.Fields["offset"]) // an answer is well-formed
		}
		logs.AddSend(send)
	case !e.isAnswered():
	case e.op.Do == workload.Assign:
		e.consumer.Assign(workload.KeysOf(e.op))
		var offsets map[string]int64
		_ = json.Unmarshal(e.reply.Fields["offsets"], &offsets)
		logs.AddList(e.start, workload.KeysOf(e.op), offsets)
	case e.op.Do == workload.Commit:
		logs.AddCommit(e.end, e.offsets)
	case e.op.Do == workload.Poll:
		batches, _ := workload.BatchesOf(e.reply.Fields["msgs"])
		offsets := logs.AddPoll(e.index, e.consumer, batches)
		if len(offsets) > 0 && !e.isFinal() {
			e.commit = &exchange{op: model.Request{Do: workload.Commit}, node: e.node, index: e.index,
				isExtra: e.isExtra, offsets: offsets}
		}
	}

	if e.isFinal() {
		c.ending.polls.Ended(e.end, e.index, e.isAnswered())
	}
	if e.outcome == sim.Unknown {
		c.consumer = nil
	}
}

// judgeKafka is [run.judgeWorkload] for the workload kafka.
func (r *run) judgeKafka(history []sim.Op) []checker.Report {
	// If the run was stopped, a poll may have returned the message of a send that is still open.
	for _, c := range r.clients {
		if c != nil && c.open != nil && c.open.op.Do == workload.Send {
			c.recordKafka(c.open)
		}
	}
	return r.kafka.Judge(history)
}

// nextFinalPoll is [ending.next] for the final polls.
func (e *ending) nextFinalPoll(v sim.View) (_ *exchange, due sim.Time) {
	r := e.run
	if e.polls == nil {
		// If polls never succeed, all messages would look lost, which would hide the cause.
		if neverSuccessful(r.byType()) != nil {
			return nil, sim.Never
		}
		if due := e.finalsDue(); v.Now() < due {
			return nil, due
		}
		if notice := r.kafka.Notice(); notice != "" {
			r.host.Notice(notice)
		}
		e.polls = r.kafka.NewFinals(len(v.Servers()))
		e.pollsEnd = v.Now().Add(r.finalPollTime())
	}

	poll, due := e.polls.Next(v.Now())
	if poll == nil {
		return nil, due
	}
	if v.Now() > e.pollsEnd {
		r.cutShort = "the final polls have not reached the end of all logs within " + r.finalPollTime().String()
		return nil, sim.Never
	}

	node := v.Servers()[poll.Node]
	op := model.Request{Do: workload.Poll, Server: node.String()}
	return &exchange{op: op, node: node, consumer: poll.Consumer}, v.Now()
}

// finalPollTime bounds the final polls. In that time, one client can read from each node whatever all clients have
// sent, unless reading a message takes much longer than sending it.
func (t *Test) finalPollTime() time.Duration {
	return time.Duration(t.Nodes) * (time.Minute + time.Duration(t.Clients)*t.Limit)
}

// isFinalPoll reports whether e is one of the final polls. Maelstrom makes far fewer and larger ones, so they must not
// count as operations in the figures and in the availability.
func (e *exchange) isFinalPoll() bool { return e.isFinal() && e.op.Do == workload.Poll }
