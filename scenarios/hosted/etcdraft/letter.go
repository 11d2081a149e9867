package etcdraft

import (
	"fmt"
	"strings"
	"unicode"

	pb "go.etcd.io/raft/v3/raftpb"

	"schism/raft/kvapi"
	"schism/sim"
	"schism/sim/wire"
)

// Letter is a message of the library between two servers.
type Letter pb.Message

// Carrier is a message between servers that carries one of the library: a [Letter], or a message of your own transport.
type Carrier interface {
	sim.Message
	Letter() *Letter
}

// Letter implements [Carrier].
func (l *Letter) Letter() *Letter { return l }

// Kind implements [sim.Message]: "MsgApp".
func (l *Letter) Kind() string { return kinds[l.kind()] }

// kinds has the names of the library for the kinds of messages, which it is slow to look up.
var kinds = func() (names [64]string) {
	for i := range names {
		names[i] = pb.MessageType(i).String()
	}
	return names
}()

// String implements [sim.Message]: "Term:2 Log:1/1 Commit:3 Entries:[ 2/2 EntryNormal put y 6.21 ]".
func (l *Letter) String() string {
	text := strings.Join(strings.Fields(l.describe()), " ")
	_, text, _ = strings.Cut(text, l.Kind())
	switch context := l.heartbeatContext(); l.kind() {
	case pb.MsgReadIndex, pb.MsgReadIndexResp:
		text, _, _ = strings.Cut(text, " Entries:")
		text += " for " + describeRead(l.context())
	case pb.MsgHeartbeat, pb.MsgHeartbeatResp:
		if len(context) > 0 {
			text += " for " + describeRead(context)
		}
	}
	return strings.TrimSpace(text)
}

// describeData returns the text of the data of an entry: the operation in it, or the data if it
// is text.
func describeData(data []byte) string {
	if len(data) == 0 {
		return "-"
	}
	if client, seq, op, err := decodeCommand(data); err == nil {
		return fmt.Sprintf("%s #%d %s", client, seq, &op)
	}
	if strings.ContainsFunc(string(data), func(c rune) bool { return !unicode.IsPrint(c) }) {
		return fmt.Sprintf("%x", data)
	}
	return string(data)
}

// decodeCommand reads what waiting.command returns.
func decodeCommand(data []byte) (client sim.NodeID, seq kvapi.Seq, op kvapi.Op, err error) {
	d := wire.NewDecoder(data)
	client, seq = sim.NodeID(d.Number()), kvapi.Seq(d.Number())
	op, err = kvapi.ReadOp(&d)
	return client, seq, op, err
}
