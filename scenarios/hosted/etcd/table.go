package etcd

import (
	"cmp"
	"slices"
	"time"

	"hosted/etcd/internal/operation"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/programs"
)

const (
	// startUp is about the time until a new cluster has a leader: a member first waits up to 1 s for each peer.
	startUp = 4 * time.Second
	// recovery bounds the time from the last fault to a leader. A member notices a dead connection after 5 s.
	recovery = 8 * time.Second
	// longHeal and shortHeal are the times for which the scenarios swarm and dense have faults.
	longHeal, shortHeal = 30 * time.Second, 8 * time.Second
)

// variant derives a scenario from one of scenarios.Usual.
type variant struct {
	// base is the default scenario, if its name differs. doc and plan replace its own if they are set.
	name, base, doc string
	plan            nemesis.Plan
	sizes           []int
	workload        workload
	want            []string
	// weight, if not 0, replaces that of the default scenario. The guest etcdraft tests the Raft library much faster,
	// so the scenarios for the server's storage get more of the time.
	weight int
	// early is set if the faults do not wait until the cluster has formed.
	early bool
}

var (
	one, three, five = []int{1}, []int{3}, []int{5}
	anySize          = []int{3, 3, 3, 1, 5}
)

// disruptions returns a plan of crashes, partitions and pauses that leaves time for longer procedures.
func disruptions(until time.Duration) nemesis.Plan {
	return nemesis.Swarm(nemesis.SwarmConfig{Until: until, MaxFor: 3 * time.Second, Kinds: []nemesis.Kind{
		nemesis.KindCrash, nemesis.KindPowerLoss, nemesis.KindIsolate, nemesis.KindIsolateLeader, nemesis.KindPause}})
}

var variants = []variant{
	{name: "calm", sizes: anySize, workload: calm, weight: 4},
	{name: "split-2-3", sizes: five, workload: slow,
		want: []string{scenarios.MarkMajorityAcked, scenarios.MarkMinorityRefused, markTruncated}},
	{name: "split-2-2-1", sizes: five, workload: slow},
	{name: "isolate-leader", sizes: three, workload: long},
	{name: "one-way", sizes: three, workload: slow},
	{name: "bridge", sizes: three, workload: slow},
	{name: "ring", sizes: five, workload: slow},
	{name: "crash-storm", sizes: anySize, workload: long, early: true},
	{name: "clock-skew", sizes: three, workload: long},
	{name: "swarm", sizes: anySize, workload: long, early: true},
	{name: "dense", sizes: three, workload: fast},
	{name: "aimed", sizes: three, workload: fast},
	{name: "new-leaders", sizes: three, workload: busy},
	{name: "short-terms", sizes: three, workload: busy, weight: 2}, // etcd has no flag for smaller appends
	{name: "blackout", sizes: three, workload: busy},
	{name: "far-behind", sizes: three, workload: maintained},
	{name: "late-votes", sizes: three, workload: busy},
	{name: "bare-quorum", sizes: three, workload: busy}, // the minority returns, since the probes need every member
	{name: "stalls", sizes: three, workload: maintained, weight: 30},
	{name: "single", base: "aimed", sizes: one, workload: fast, weight: 6,
		doc: "One member, with faults aimed at short windows: before a sync, after a reply"},
	{name: "bootstrap", base: "aimed", sizes: []int{3, 1}, workload: slow, early: true,
		doc: "Faults aimed at short windows while the cluster forms"},
	{name: "paused-clients", base: "one-way", sizes: three, workload: slow, plan: pausingClients,
		doc: "Clients pause for seconds, so that their leases expire while they believe that they hold them"},
}

// operated lists the scenarios that need the operator among the default clients.
var operated = []variant{
	{name: "maintenance", base: "dense", sizes: []int{1, 3, 1}, workload: maintained, weight: 20,
		plan: interrupting(shortHeal, markDefragments, markCompacts, markSaved, markInstalls),
		want: []string{markDefragments, markCompacts, markSaved},
		doc:  "Members crash during and just after compactions, defragmentations and snapshots"},
	{name: "membership", base: "dense", sizes: three, workload: replacing,
		plan: disruptions(shortHeal), want: []string{markPromoted},
		doc: "Under faults, a member is removed, added as a learner with an empty disk, and promoted"},
}

var upgrade = variant{name: "upgrade", base: "swarm", sizes: three, workload: long,
	plan: nemesis.Merge(programs.RollingUpgrade(2*time.Second, longHeal*2/3), disruptions(longHeal)),
	want: []string{"upgraded"},
	doc:  "Under faults, the members restart one after the other with the next release"}

// Table builds the programs, and returns the scenarios "etcd/calm", "etcd/swarm" and so on, with etcd's known findings.
// If c has an Upgrade, the only scenario is "etcd/upgrade".
func (c Config) Table() (table scenarios.Table, _ error) {
	selected := variants
	if c.Upgrade != "" {
		selected = []variant{upgrade}
	} else if c.Clients == nil {
		selected = slices.Concat(variants, operated)
	}
	for _, v := range selected {
		y, err := c.system(v)
		if err != nil {
			return nil, err
		}
		s := scenarios.Table(scenarios.Usual("etcd", y)).Must("etcd/" + cmp.Or(v.base, v.name))
		s.Name = "etcd/" + v.name
		s.Doc = cmp.Or(v.doc, s.Doc)
		s.Weight = cmp.Or(v.weight, s.Weight)
		s.System.Setup = y.Setup // without busy clients, which would skip the late operations on leases and watches
		if c.Clients == nil {
			s.Want = v.want
		}
		if v.plan != nil {
			s.Plan = v.plan
			s.Swarm = nil
			s.Budget = scenarios.CommonFaults()
			s.Budget.Takes |= nemesis.TakesCause
		}
		if !v.early {
			s.Plan = afterStartUp(s.Plan)
			s.HealAt = s.HealAt + startUp
		}
		table = append(table, s)
	}
	return table.WithKnown(c.known()...), nil
}

func (c Config) system(v variant) (scenarios.System, error) {
	cluster, err := c.Cluster()
	if err != nil {
		return scenarios.System{}, err
	}
	if c.Clients == nil {
		v.workload.currentReads = c.skipsReads() && v.name != "calm"
		cluster.Clients = v.workload.clients()
	}
	cluster.Sizes = v.sizes
	y, err := cluster.Build()
	if err != nil {
		return y, err
	}
	for _, m := range marks {
		if m.story != "" {
			y.Protocol.Marks[m.name] = m.story
		}
	}
	y.Cost, y.Trial = 100, nil // each scenario has a system of its own, and the servers are known to fit
	y.Bounds = checker.Bounds{Leader: recovery, Answer: recovery, Converge: recovery, Baseline: checker.DefaultBaseline}
	if v.workload.replaces {
		// etcd refuses a change until its members have been connected for 5 s. Availability is not checked during the
		// faults, since that check takes any majority of the servers for a quorum.
		y.Bounds.Leader *= 2
		return y, nil
	}
	y.Availability = checker.Availability{
		Leader: checker.Allowance{Usual: 3 * time.Second, Reserve: recovery},
		Answer: checker.Allowance{Usual: 3 * patience, Reserve: recovery},
		Moves:  true, Baseline: checker.DefaultBaseline,
		Except: func(input any) bool { _, ours := input.(operation.Op); return !ours },
	}
	return y, nil
}
