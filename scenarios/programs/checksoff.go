package programs

import (
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/clients/checklist"
	"schism/scenarios/programs/internal/node"
)

// listChecks records which of the optional checks are on in a run, and which are off.
func (b *blueprint) listChecks(r *harness.Run) {
	b.declareChecks(r)
	b.listChecksOff(r)
}

// listChecksOff records the checks that the cluster leaves out, for the summary of a hunt. A check of logs counts as on
// if any server has its pattern, since a cluster may have programs to which it does not apply.
func (b *blueprint) listChecksOff(r *harness.Run) {
	has := func(isSet func(*node.Patterns) bool) bool {
		return slices.ContainsFunc(b.all, func(p *compiled) bool { return isSet(&p.patterns) })
	}
	isCluster := slices.Max(b.sizes) > 1 && b.replicates
	mayHaveLeader := isCluster && (!b.isEventual || b.raft != nil || b.leaders != node.NoLeaders)
	applied := has(func(p *node.Patterns) bool { return p.Applied != nil })
	detectsRaces := slices.Contains(b.settings.host[raceSetting], raceOn) || r.Setting(raceSetting) == raceOn
	for _, check := range []struct {
		isOff bool
		remark.Remark
	}{
		{mayHaveLeader && b.leaders == node.NoLeaders,
			remark.Offer("one leader for each term", "set Log.Leads and Log.Follows")},
		{isCluster && b.leaders == node.LeadersWithoutTerms,
			remark.Offer("one leader for each term", "give Log.Leads a group")},
		{mayHaveLeader && !applied, remark.Offer("equal entries on all servers", "set Log.Applied")},
		{isCluster && b.localRead == nil && !has(func(p *node.Patterns) bool { return p.State != nil }),
			remark.Offer("equal states on all servers", "set Cluster.LocalRead or Log.State")},
		{applied && !has(func(p *node.Patterns) bool { return p.NoOp != nil || p.Restored != nil }),
			remark.Offer("no skipped or missing entry", "set Log.NoOp or Log.Restored")},
		{slices.ContainsFunc(b.all, func(p *compiled) bool { return p.MayHalt }),
			remark.Plain("silence after a disk error: unset Program.MayHalt")},
		{slices.ContainsFunc(b.all, func(p *compiled) bool { return p.MayIgnoreSIGTERM }),
			remark.Plain("an exit after SIGTERM: unset Program.MayIgnoreSIGTERM")},
		{isCluster && b.mayNotReplicate, remark.Plain("replication to all servers: unset Cluster.MayNotReplicate")},
		{!detectsRaces, remark.Offer("data races", `set Settings["go.race"]`)},
	} {
		if check.isOff {
			harness.TurnOff(r, check.Remark)
		}
	}
	for _, check := range b.localRead.unproven() {
		harness.TurnOff(r, check)
	}
}

// declareChecks records the optional checks that the cluster has turned on.
func (b *blueprint) declareChecks(r *harness.Run) {
	log := harness.ChecklistOf(r)
	hasOwnBound := slices.ContainsFunc(b.serverPrograms(), func(p *compiled) bool { return p.StopsWithin > 0 })
	switch bound := b.longestStop(); {
	case hasOwnBound:
		log.Declare(checklist.StopsWithin, bound)
	case bound > 0:
		log.DeclareDefault(checklist.StopsWithin, bound)
	}
	log.DeclareIf(b.localRead != nil, checklist.LocalRead)
	log.DeclareIf(b.leaders == node.LeadersWithTerms, checklist.LogLeads)
	for _, p := range b.all {
		log.DeclareIf(p != b.client && !p.MayExit, checklist.Exits)
		log.DeclareIf(p != b.client && !p.MayHalt, checklist.NeverHalts)
		log.DeclareIf(p.Limits.Goroutines > 0, checklist.Goroutines)
		log.DeclareIf(p.patterns.Applied != nil, checklist.LogApplied)
		log.DeclareIf(p.patterns.State != nil, checklist.LogState)
		log.DeclareIf(p.patterns.Members != nil, checklist.LogMembers)
	}
	log.DeclareIf(r.Setting(raceSetting) == raceOn, checklist.Races)
}
