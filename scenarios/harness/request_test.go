package harness

import (
	"strings"
	"testing"

	"schism/checker/model"
	"schism/sim"
)

func TestEmptyAnswerPrintsByTheKindOfItsRequest(t *testing.T) {
	write := &Request[string]{Op: "put x"}
	read := &Request[string]{Op: "get x", reads: true}
	of := func(do string) *Request[model.Request] { return &Request[model.Request]{Op: model.Request{Do: do}} }
	for _, tt := range []struct {
		name  string
		reply *Reply
		want  string
	}{
		{"a write without output", write.Answer(nil), "ok"},
		{"a write with an empty output", write.Answer(""), "ok"},
		{"a write with an output", write.Answer(7), "7"},
		{"a read of nothing", read.Answer(""), `""`},
		{"a read of a value", read.Answer("1.1"), "1.1"},
		{"an enqueue", of("enqueue").Answer(model.Reply{}), "ok"},
		{"a dequeue of nothing", of("dequeue").Answer(model.Reply{}), "nothing"},
		{"a dequeue of a value", of("dequeue").Answer(model.Reply{Value: "1.1"}), "1.1"},
	} {
		_, got, _ := strings.Cut(tt.reply.String(), " -> ")
		rigWant(t, tt.name, got, tt.want)
	}
}

func TestReportsDoNotCallAnEmptyResultOK(t *testing.T) {
	pop := &Request[string]{Op: "pop"}
	for _, tt := range []struct {
		name  string
		reply *Reply
		want  string
	}{
		{"an empty text", pop.Answer(""), `pop -> ""`},
		{"a false flag", pop.Answer(struct{ OK bool }{}), "pop -> {}"},
		{"a pointer to one", pop.Answer(&struct{ OK bool }{}), "pop -> {}"},
		{"a true flag", pop.Answer(struct{ OK bool }{true}), "pop -> OK:true"},
		{"no output", pop.Answer(nil), "pop -> ok"},
		{"no fields", pop.Answer(struct{}{}), "pop -> ok"},
		{"an ignored output", (&Request[KVOp]{Op: KVOp{true, "x", "1"}}).Answer(""), "put x 1 -> ok"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			rigWant(t, "the timeline", tt.reply.describe(), tt.want)
			rigWant(t, "the message", ReplyText(tt.reply), "#0 "+tt.want)
		})
	}
}

func TestReplyOfEtcdPrintsItsOwnFields(t *testing.T) {
	reply := model.Reply{Value: "1.1"}
	reply.Etcd = rigZeroOf(reply.Etcd)
	if got := outputText(reply, true); !strings.Contains(got, "Etcd:") {
		t.Errorf("the reply prints as %q, without the part of etcd", got)
	}
}

func rigZeroOf[T any](*T) *T { return new(T) }

func TestOnlyAnAnswerWithAPositionNamesOne(t *testing.T) {
	for _, tt := range []struct {
		name   string
		output any
		want   bool
	}{
		{"a position", &answered{at: 7, server: sim.Server(1)}, true},
		{"no position", &answered{server: sim.Server(1)}, false},
		{"the output of another client", "1.1", false},
	} {
		_, ok := positions(nil, tt.output)
		rigWant(t, tt.name, ok, tt.want)
	}
}
