package zab

import (
	"errors"

	"schism/sim"
)

// This file lets an operator force an ensemble on which no quorum has agreed, as an edited zoo.cfg does. That is no
// part of ZAB, and voids its guarantees.

const forcedFile = "zab-forced-members"

// forcedCounter is the counter in the version of a forced ensemble. No run has that many transactions in one epoch, so
// the version overrides all earlier reconfigs, and those of the next epoch override it in turn.
const forcedCounter = 1 << 31

// isForced reports whether an ensemble with the given version was forced. Such an ensemble stays on its server. A
// leader admits a learner that has one, as it does during a rolling change of zoo.cfg.
func isForced(version Zxid) bool { return version&forcedCounter != 0 }

// ForcedFile returns the file that stands for zoo.cfg, and makes a peer start with the ensemble e. An operator's edit
// has the version 0. Any other version is that of an ensemble which the server has had in force before it lost its
// data. It is exported for schism's own packages only.
func ForcedFile(e Ensemble) (name string, data []byte) { return forcedFile, appendEnsemble(nil, &e) }

// replacesEdit reports whether e, which comes from the leader, takes the place of an edited list despite a lower
// version. That holds for the leader's own reconfigs. Those of earlier epochs may be what the edit is meant to undo.
func (p *Peer) replacesEdit(e *Ensemble) bool {
	return e != nil && isForced(p.lastSeen().Version) && !isForced(e.Version) && e.Version.Epoch() == p.acceptedEpoch
}

// learnEnsemble adopts the ensemble of another server if that is newer, and reports whether it did.
//
// An edit of zoo.cfg changes one server only: ZooKeeper never takes it for newer, and without reconfigEnabled no server
// takes any list from another (QuorumPeer.processReconfig). Two kinds of server take it all the same, since their
// operator would give them a file that names the present cluster: a replacement, and a spare that remains one.
func (p *Peer) learnEnsemble(e *Ensemble) bool {
	if e == nil || !isForced(e.Version) {
		return p.adopt(e)
	}

	isSpare := !(p.voters() | p.ensemble.Observers | e.Voters | e.Observers).Has(p.self)
	hasOwnFile := isForced(p.ensemble.Version)
	return (isSpare || p.isNewcomer()) && !hasOwnFile && p.adopt(e)
}

// isNewcomer reports whether this server is a replacement that has not followed any leader yet.
func (p *Peer) isNewcomer() bool { return p.joins && p.currentEpoch == 0 }

// loadForced puts the ensemble of forcedFile in force, if the disk has that file.
func (p *Peer) loadForced(d *sim.Disk, out *sim.Effects) error {
	if size, _ := d.Size(forcedFile); size == 0 {
		return nil
	}
	data, err := d.ReadFile(forcedFile)
	if err != nil {
		return err
	}
	e, _, ok := decodeEnsemble(data)
	if !ok || !e.valid(len(p.Servers)) {
		return errors.New("the forced ensemble is damaged")
	}

	if e.Version == 0 {
		e.Version = p.forcedVersion(*e)
	}
	if p.adopt(e) {
		p.logActive(out)
	}
	p.afterSync(duty{what: dutyForced}, out)
	return nil
}

// forcedVersion returns the version under which e overrides all that this server knows.
func (p *Peer) forcedVersion(e Ensemble) Zxid {
	// An unchanged list keeps its version, unless learnEnsemble would then replace it.
	e.Version = p.ensemble.Version
	if p.proposed == nil && sameEnsemble(&e, p.ensemble) && !p.isNewcomer() {
		return e.Version
	}

	// The last version may be that of a later epoch than the accepted one.
	return max(NewZxid(p.acceptedEpoch, 0)|forcedCounter, p.ensemble.Version+1, p.lastSeen().Version+1) | forcedCounter
}
