package zkspec

import (
	"slices"

	"schism/checker"
	"schism/sim"
	"schism/zab/zkapi"
)

// ReconfigArguments is the ID of the violation that a Reconfig which names a sound ensemble is refused as BadArguments,
// or that one which does not is done.
const ReconfigArguments = "reconfig-arguments"

// JudgeReconfigs judges [ReconfigArguments] for the requests that name all members. servers are all that there are.
func JudgeReconfigs(history []sim.Op, servers []sim.NodeID) checker.Report {
	replies, err := answered(history)
	if err != nil {
		return checker.NotTold(ReconfigArguments, err.Error())
	}
	report, judged := checker.Passed(ReconfigArguments, 0), 0
	for i := range replies {
		r := &replies[i]
		if r.in.Kind != zkapi.Reconfig || r.in.Change.Members == nil {
			continue
		}
		judged++
		flaw, why := flawOf(r.in.Change.Members, servers), ""
		switch {
		case flaw == "" && r.out.Code == zkapi.BadArguments && voters(r.in.Change.Members) > 1: // one needs a setting
			why = "the ensemble is sound"
		case flaw != "" && (r.out.Code == zkapi.OK || r.out.Code == zkapi.NewConfigNoQuorum):
			why = flaw
		}
		if why != "" && report.Verdict == checker.Valid {
			report.Verdict, report.Reason = checker.Invalid, why+": "+r.String()
			report.Core, report.Blocked = []sim.Op{*r.op}, 0
		}
	}
	report.Examined(judged, "reconfigs that name all members")
	return report
}

// flawOf returns why the members are no ensemble, "" if they are one.
func flawOf(members []zkapi.Member, servers []sim.NodeID) string {
	grouped, weight := 0, 0
	for i, m := range members {
		switch {
		case !slices.Contains(servers, m.Server):
			return "there is no server " + m.Server.String()
		case slices.ContainsFunc(members[:i], func(x zkapi.Member) bool { return x.Server == m.Server }):
			return m.Server.String() + " is named twice"
		case m.Group != 0:
			grouped, weight = grouped+1, weight+int(m.Weight)
		}
	}
	switch {
	case voters(members) == 0 || grouped > 0 && weight == 0:
		return "no server has a vote"
	case grouped > 0 && grouped < voters(members):
		return "only some voters have a group"
	}
	return ""
}

// voters returns the number of members that are no observers.
func voters(members []zkapi.Member) (n int) {
	for _, m := range members {
		if !m.Observer {
			n++
		}
	}
	return n
}
