package zkspec

import (
	"fmt"
	"path"
	"slices"

	"schism/checker"
	"schism/sim"
	"schism/zab/zkapi"
)

// JudgeStrictSync judges StrictSync, which only a sync through the quorum gives (ZK-1675): with it, and with ordered
// sequential consistency, the reads after a sync are linearizable. Updates count as acknowledged, and so do reads that
// themselves followed a sync. Of several violations it reports the first in which a client sees an old value.
func JudgeStrictSync(history []sim.Op) checker.Report {
	replies, err := answered(history)
	if err != nil {
		return checker.NotTold(StrictSync, err.Error())
	}
	report, reads := checker.Passed(StrictSync, 0), 0
	var highest []*reply // of all that count up to each return
	var ends []uint64
	syncs := map[sim.NodeID]lastSync{}
	var top *reply
	for _, r := range byReturn(replies) {
		if r.in.Kind == zkapi.Sync && r.out.Code == zkapi.OK {
			s := lastSync{sync: r}
			if n, _ := slices.BinarySearch(ends, r.called+1); n > 0 {
				s.floor = highest[n-1]
			}
			syncs[r.client] = s
		}
		s := syncs[r.client]
		if s.floor != nil && r.reads() {
			if reads++; r.zxid < s.floor.zxid {
				s.brokenBy(r, replies, &report)
			}
		}
		if r.updates() || r.reads() && s.sync != nil {
			top = higher(top, r)
		}
		highest, ends = append(highest, top), append(ends, r.returned)
	}
	report.Examined(reads, "reads behind a sync")
	return report
}

// lastSync is the last sync of a client. floor is the reply with the highest zxid that was acknowledged before its
// call, or nil.
type lastSync struct{ sync, floor *reply }

// brokenBy records in report that read is older than s allows, unless report already has a witness that is as good.
func (s lastSync) brokenBy(read *reply, replies []reply, report *checker.Report) {
	if report.Verdict != checker.Valid && !report.Indirect {
		return
	}
	missed := s.floor
	i := slices.IndexFunc(replies, func(w reply) bool {
		return w.returned <= s.sync.called && w.zxid > read.zxid && w.changes(read.in)
	})
	switch {
	case i >= 0:
		missed, report.Verdict = &replies[i], checker.Valid
		report.Contradict(missed.op, read.op, fmt.Sprintf("%s reads `%s` after a sync, and misses `%s` of %s",
			read.client, read.in.Explain(read.out), missed.in.Explain(missed.out), missed.client))
	case report.Verdict == checker.Valid:
		report.Contradict(missed.op, read.op,
			fmt.Sprintf("%s reads the state of zxid %v after a sync, although zxid %v "+
				"was acknowledged before that sync: its server is behind", read.client, read.zxid, missed.zxid))
	default:
		return
	}
	report.Indirect, report.Evidence = i < 0, []sim.Fact{{Kind: sim.FactStep, Number: s.sync.returned}}
}

// changes reports whether r is a successful update of the node, or of the list of children, that read returns.
func (r *reply) changes(read *zkapi.Op) bool {
	touches := func(op zkapi.Op) bool {
		if op.Kind != zkapi.Create && op.Kind != zkapi.Delete {
			return op.Kind == zkapi.SetData && op.Path == read.Path && read.Kind != zkapi.GetChildren
		}
		return op.Path == read.Path || read.Kind == zkapi.GetChildren && path.Dir(op.Path) == read.Path
	}
	return r.updates() && r.out.Code == zkapi.OK && (touches(*r.in) || slices.ContainsFunc(r.in.Ops, touches))
}
