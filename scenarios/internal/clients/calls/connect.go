package calls

import (
	"slices"

	"schism/sim"
)

// connector is a [Dialect] whose client sends datagrams, but may stand for one that first opens a connection.
type connector interface {
	NeedsConnection() bool
}

// connect turns an order to a server with which such a client would get a connection. After the split
// "n1 c1 | n2 n3 c2", for example, c2 must not lose its only attempt to the leader n1.
func (d *Desk) connect(o *Order) {
	if c, ok := d.Dialect.(connector); !ok || !c.NeedsConnection() || o.IsPinned {
		return
	}

	v := d.board.View()
	for _, n := range slices.Concat([]sim.NodeID{o.Server}, v.Leaders(), v.Servers()) {
		v.NoteRead(d.id, n)
		v.NoteRead(n, d.id)
		if v.Up(n) && !v.Paused(n) && !v.LosesAll(d.id, n) && !v.LosesAll(n, d.id) {
			o.Server = n
			return
		}
	}
}
