package harness

import (
	"time"

	"schism/checker"
	"schism/sim"
)

// textClients are the clients of [System].Workload and [System].Client. Each function may be nil.
type textClients struct {
	draw    func(c sim.Chooser, id sim.NodeID) []string
	machine func(id sim.NodeID, servers []sim.NodeID, operations []string) sim.Machine
}

// textPlayer holds their operations in one run.
type textPlayer struct {
	textClients
	work Workload
}

// check implements Service.
func (textClients) check() {}

// player implements Service.
func (t textClients) player(_ player, r *Run) player {
	return &textPlayer{t, make(Workload, len(r.Clients))}
}

// pick implements player: there are no recipes.
func (*textPlayer) pick(sim.Chooser) {}

// draw implements player.
func (p *textPlayer) draw(c sim.Chooser) {
	for i := range p.work {
		if p.textClients.draw != nil {
			p.work[i] = p.textClients.draw(c, sim.Client(i+1))
		}
	}
}

// workload implements player.
func (p *textPlayer) workload() Workload { return p.work.Clone() }

// play implements player. It accepts every line, since only the machine of the client can parse its operations.
func (p *textPlayer) play(w Workload) error {
	if err := w.checkClients(len(p.work)); err != nil {
		return err
	}
	p.work = append(w.Clone(), make(Workload, len(p.work)-len(w))...)
	return nil
}

// plainer implements player.
func (*textPlayer) plainer(string) []string { return nil }

// probe implements player.
func (*textPlayer) probe(_, _ sim.Time) bool { return false }

// releaseProbes implements player.
func (*textPlayer) releaseProbes() {}

// machine implements player.
func (p *textPlayer) machine(id sim.NodeID, servers []sim.NodeID) sim.Machine {
	return p.textClients.machine(id, servers, p.work[id.Number()-1])
}

// isWrite implements player.
func (*textPlayer) isWrite(any) bool { return false }

// retry implements player.
func (*textPlayer) retry() time.Duration { return defaultPatience }

// hasJudge implements player.
func (*textPlayer) hasJudge() bool { return false }

// judge implements player.
func (*textPlayer) judge([]sim.Op, checker.Budget) []checker.Report { return nil }
