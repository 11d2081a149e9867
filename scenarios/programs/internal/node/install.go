package node

import (
	"slices"

	"schism/sim"
)

// The marks of a server that starts for the first time after an upgrade, a rollback or a replacement.
const (
	MarkUpgraded   = "upgraded"
	MarkRolledBack = "rolled-back"
	MarkReplaced   = "replaced"
)

// installation is the state of a server that outlasts its processes.
type installation struct {
	// upgrade and replace are requests for the next start.
	upgrade, replace bool
	// upgraded and joins stay set from that start on, the former until a rollback.
	upgraded, joins bool
	// salt selects the order in which directories are listed.
	salt int64
	// backoff spaces the restarts after exits.
	backoff backoff
}

func (r *Run) installation(id sim.NodeID) *installation {
	if r.installations == nil {
		r.installations = map[sim.NodeID]*installation{}
	}
	if r.installations[id] == nil {
		r.installations[id] = new(installation)
	}
	return r.installations[id]
}

// Upgrading reports whether a server has got the request to upgrade.
func (r *Run) Upgrading(id sim.NodeID) bool {
	i := r.installations[id]
	return i != nil && i.upgrade
}

// Upgrade is the provocation that restarts a server with the next release, unless it has that already.
func Upgrade(id sim.NodeID, m sim.Machine) (sim.NodeID, sim.Message) {
	if processOf(m).installed.upgrade || id.IsDependency() {
		return 0, nil
	}
	return id, orderStop(m, Terminate{Upgrade: true})
}

// Rollback is the provocation that restarts an upgraded server with its first release.
func Rollback(id sim.NodeID, m sim.Machine) (sim.NodeID, sim.Message) {
	if !processOf(m).installed.upgrade {
		return 0, nil
	}
	return id, orderStop(m, Terminate{Rollback: true})
}

// install carries out the requests for this start, and returns the arguments of the program.
func (p *process) install(start *sim.Event) []string {
	i := p.installed
	i.backoff.started = p.host.View().Now()
	if i.upgrade && !i.upgraded {
		p.out.Mark(MarkUpgraded)
	} else if i.upgraded && !i.upgrade {
		p.out.Mark(MarkRolledBack)
	}
	i.upgraded = i.upgrade
	if i.replace {
		i.replace = false
		i.joins = true
		p.host.Mount(nil)
		p.run.noteWipe()
		p.out.Mark(MarkReplaced)
	}
	if i.joins = i.joins || start.Joins; i.joins {
		return slices.Concat(p.program.Args, p.program.JoinArgs)
	}
	return p.program.Args
}
