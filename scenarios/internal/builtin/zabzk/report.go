package zabzk

import (
	"slices"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/sim"
	"schism/zab/zkapi"
)

// bareNotation explains the texts of ZAB's messages.
var bareNotation = []harness.Notation{
	{Pattern: `\b([1-9]\d*):([1-9]\d*)\b`, Meaning: "a zxid: transaction $2 of epoch $1"},
	{Pattern: `\b(\d+)=(\d+:\d+)`, Meaning: "position $1 of the history, with the zxid $2"},
	{Pattern: `\bAck (\d+):0\b`, Meaning: "acknowledges NewLeader for epoch $1"},
}

// zabNotation also explains the store's replies.
var zabNotation = slices.Concat(bareNotation, []harness.Notation{
	{Pattern: `\((\d+:\d+) (n\d+)\)`, Meaning: "$2 answered, at the zxid $1"},
	{Pattern: `\b0x[0-9a-f]+`, Meaning: "a session"},
})

// zabContents implements [harness.System].Contents.
func zabContents(m sim.Machine) map[string]string { return zabServerOf(m).Tree().Contents() }

// zabEntry implements [harness.System].Entry.
func zabEntry(m sim.Machine, p checker.Position) (name, text string) {
	zxid, data, _ := zabReplica{zabServerOf(m)}.TxnAt(p)
	t, err := zkapi.DecodeTxn(data)
	switch {
	case err != nil:
	case t.Kind == zkapi.CreateSessionTxn || t.Kind == zkapi.CloseSessionTxn:
		text = t.Delta.String() + " of " + t.Session.String()
	default:
		text = t.Delta.String()
	}
	return zxid.String(), text
}

// zabWriteResult implements [harness.Protocol].WriteResult.
func zabWriteResult(m sim.Message) string {
	r, ok := m.(*zkapi.Reply)
	switch {
	case !ok || !r.Op.Writes():
		return ""
	case r.Out.Code != zkapi.OK:
		return "the result is " + r.Out.Code.String()
	}
	return "committed"
}

// NewMarkWording returns a function for the timeline of one run, which names the client of an expired session. It
// learns the clients from the replies of the servers, since a client may have crashed before its session expires.
//
// An impolite client sometimes sends a wrong password. The reply is that of an expiry, but the session lives on.
func (*ZabZK) NewMarkWording() func(sim.View, sim.NodeID, *sim.Effect) string {
	clients := map[zkapi.SessionID]sim.NodeID{}
	passwords := map[zkapi.SessionID]zkapi.Password{}
	hasWrongPassword := map[sim.NodeID]bool{}
	return func(v sim.View, node sim.NodeID, f *sim.Effect) string {
		if r, ok := f.Msg.(*zkapi.ConnectResponse); ok && clients[r.Session] == 0 {
			clients[r.Session] = v.OtherEnd(node, f.Chan)
			passwords[r.Session] = r.Password
		}
		if r, ok := f.Msg.(*zkapi.ConnectRequest); ok {
			hasWrongPassword[node] = r.Session != 0 && r.Password != passwords[r.Session]
		}

		if f.Name == "client-lost-session" && hasWrongPassword[node] {
			return "has sent a wrong password, and takes the refusal for the expiry of its session"
		}
		if id, ok := f.Value.(zkapi.SessionID); ok && clients[id] != 0 {
			return "proposes to close a session of " + clients[id].String() + ", which it considers expired"
		}
		return ""
	}
}

// IsRefusedChange reports whether op is a reconfig that was answered with an error. The harness calls it.
func (*ZabZK) IsRefusedChange(op *sim.Op) bool {
	in, isOwn := op.Input.(*zkapi.Op)
	out, isAnswered := op.Output.(*zkapi.Output)
	return isOwn && isAnswered && op.Outcome == sim.OK && out.Code != zkapi.OK && in.Kind == zkapi.Reconfig
}
