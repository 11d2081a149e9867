package zkserver

import (
	"bytes"

	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
)

// Mail is the memory of the messages between clients and servers. The machines of one world may share one. The zero
// value is ready.
type Mail struct {
	requests sim.Slab[zkapi.Request]
	replies  sim.Slab[zkapi.Reply]
	pongs    sim.Slab[zkapi.PingReply]
	// txns holds the last decoded transactions, since the servers of a world apply each at about the same time.
	txns [4]decodedTxn
}

// decodedTxn is a transaction with its binary form.
type decodedTxn struct {
	data []byte
	txn  zkapi.Txn
}

// decode returns the content of t, which is valid until the next call.
func (m *Mail) decode(t *zab.Txn) *zkapi.Txn {
	d := &m.txns[t.Zxid%zab.Zxid(len(m.txns))]
	if !bytes.Equal(d.data, t.Data) || len(t.Data) == 0 {
		txn, err := zkapi.DecodeTxn(t.Data)
		if err != nil {
			panic("zkserver: apply: " + err.Error())
		}
		d.data, d.txn = append(d.data[:0], t.Data...), txn
	}
	return &d.txn
}

// Reset takes all messages back. The machines that have used m, and their histories, must not be used afterwards.
func (m *Mail) Reset() {
	m.requests.Reset()
	m.replies.Reset()
	m.pongs.Reset()
}

// orNew returns m, or a new Mail if m is nil.
func (m *Mail) orNew() *Mail {
	if m == nil {
		return &Mail{}
	}
	return m
}
