package paxos

import (
	"errors"

	"schism/scenarios"
	"schism/sim"
	"schism/sim/wal"
	"schism/sim/wire"
)

// persist appends an accepted proposal to the write-ahead log. A promise is stored as a proposal for the slot 0.
func (s *server) persist(p proposal, out *sim.Effects) { s.wal.Append(p.encode(nil), out) }

// restore reads the state of the acceptor from the disk. Decisions are not stored: a server learns them again.
func (s *server) restore(disk *sim.Disk, out *sim.Effects) (err error) {
	s.wal, _, err = wal.Open(disk, "acceptor", out, func(record []byte) error {
		p, ok := decode(record)
		if !ok {
			return errors.New("malformed record")
		}
		s.promised = max(s.promised, p.ballot)
		if p.slot != 0 {
			s.accepted[p.slot] = p
		}
		return nil
	})
	return err
}

// encode appends the record of p to b.
func (p proposal) encode(b []byte) []byte {
	c := p.command
	for _, n := range []uint64{uint64(p.slot), uint64(p.ballot), uint64(c.client), c.number} {
		b = wire.AppendNumber(b, n)
	}
	return wire.AppendText(wire.AppendText(wire.AppendBool(b, c.op.Put), c.op.Key), c.op.Value)
}

// decode reads a record that encode has written.
func decode(record []byte) (p proposal, ok bool) {
	d := wire.NewDecoder(record)
	p.slot, p.ballot = slot(d.Number()), ballot(d.Number())
	p.command.client, p.command.number = sim.NodeID(d.Number()), d.Number()
	p.command.op = scenarios.KVOp{Put: d.Bool(), Key: d.Text(len(record)), Value: d.Text(len(record))}
	return p, d.Done()
}
