package raft

import (
	"errors"

	"schism/raft/quorum"
	"schism/sim"
	"schism/sim/wire"
)

// This file lets an operator force a membership on which no quorum has agreed, as Consul's peers.json does. That is no
// part of Raft, and voids its guarantees.
//
// A node that starts with forcedFile uses the membership in it, whatever its log says, and ignores all other servers.
// If it becomes the leader, it appends that membership as an entry, from which later members learn it. The file is
// removed once the node has applied an entry of its leader's term, since the log is right again by then.
//
// The node could not simply append the entry at its start: two survivors with logs of different lengths would then
// have different entries with one index and term.

const (
	forcedFile = "raft-forced-members"
	// forcedTag begins a config entry that holds a whole membership. No [Change] begins with it.
	forcedTag = 0xff
)

// ForcedFile returns the file that makes a node start with the membership m. It is exported for schism's own packages
// only.
func ForcedFile(m Membership) (name string, data []byte) { return forcedFile, forcedData(m) }

func forcedData(m Membership) []byte { return m.append([]byte{forcedTag}) }

// decodeForced reads a result of forcedData.
func (n *Node) decodeForced(data []byte) (Membership, bool) {
	if len(data) == 0 || data[0] != forcedTag {
		return Membership{}, false
	}
	d := wire.NewDecoder(data[1:])
	m := decodeMembership(&d)
	return m, !d.Failed() && m.valid(len(n.Servers))
}

// isForced reports whether a forced membership overrides those of the log.
func (c *configs) isForced() bool { return c.forced.Voters.Incoming != 0 }

// ignores reports whether a forced membership rules out the messages of a server.
func (c *configs) ignores(from quorum.Slot) bool { return c.isForced() && !c.forced.All().Has(from) }

// loadForced reads forcedFile, if the disk has it.
func (n *Node) loadForced(d *sim.Disk) error {
	if size, _ := d.Size(forcedFile); size == 0 {
		return nil
	}
	data, err := d.ReadFile(forcedFile)
	if err != nil {
		return err
	}

	m, ok := n.decodeForced(data)
	if !ok {
		return errors.New("the forced membership is damaged")
	}
	if n.Quorums != nil {
		return errors.New("a membership cannot be forced with Config.Quorums")
	}
	n.configs.forced = m
	return nil
}

// endForced returns to the memberships of the log, once that has a durable and applied entry of the present leader.
func (n *Node) endForced(out *sim.Effects) {
	term, _ := n.log.Term(min(n.applied, n.disk.durable))
	if n.leader == 0 || term != n.term {
		return
	}

	n.configs.forced = Membership{}
	n.updateConfig()
	out.Remove(forcedFile)
	n.disk.dirty = true
}

// lastForced returns the index of the last forced membership in the log, or 0. Even under [AtApply], it takes effect
// before it is applied, since a node that restarts would otherwise wait for the quorum that is gone.
func (n *Node) lastForced() (index Index) {
	for _, c := range n.configs.list[1:] {
		e, _ := n.log.Entry(c.index)
		if _, isForced := n.decodeForced(e.Data); isForced {
			index = c.index
		}
	}
	return index
}
