package tool

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker/kvspec"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/sim"
	"schism/sim/printable"
)

// Incident is a published outage, with a run that repeats it.
type Incident struct {
	// Name is the last part of the name of the scenario that repeats the outage, such as "cloudflare-2020". Seed is the
	// seed of the run that Here describes. The corpus has its case.
	Name string
	Seed uint64
	// Shows is the ID of the violation by which clients notice the outage; "" if all guarantees hold.
	Shows string
	// Where has the system and the time of the outage, Source the address of a report about it.
	Where, Source string
	// There summarizes the report. Here says what happens in the run, and why.
	There, Here string
}

// Scenario returns the scenario that repeats the outage.
func (i *Incident) Scenario() *harness.Scenario { return scenarios.Must("outage/" + i.Name) }

// Run repeats the outage. It does not end at the first broken invariant of a server, but goes on and shows the
// consequences for clients.
func (i *Incident) Run() *harness.Report {
	return i.Scenario().Run(i.Seed, harness.Options{Story: true, Outside: true})
}

// Title describes the outage on one line.
func (i *Incident) Title() string { return strings.TrimSuffix(i.Scenario().Doc, " (must be found)") }

// Story returns the outage as a story: a summary of the report about it, an explanation of the run, the events of the
// run, and the consequences for clients.
func (i *Incident) Story() string {
	r := i.Run()
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n%s\n%s\n\n", i.Title(), i.Where, i.Source)
	b.WriteString(folded("The outage: "+i.There) + "\n" + folded("This run: "+i.Here) + "\n")
	prose := b.Len()
	for _, m := range outageTimeline(r) {
		fmt.Fprintf(&b, "  t=%-11s %s\n", m.At, m.Text)
	}
	ok, failed, unknown := r.Outcomes()
	fmt.Fprintf(&b, "\n%s: %d ok, %d failed, %d with an unknown outcome\n",
		printable.Count(len(r.History), "operation"), ok, failed, unknown)
	b.WriteString(elections(r.Moments) + delays(r))
	broken := slices.IndexFunc(r.Violations, func(v *sim.Violation) bool { return v.ID == i.Shows })
	switch stood := standstill(r.History); {
	case broken >= 0:
		fmt.Fprintf(&b, "VIOLATION %s: %s\n", i.Shows, r.Violations[broken].Detail)
		if entry, found := r.Scenario.System.Protocol.Reference(i.Shows); found {
			fmt.Fprintf(&b, "  rule: %s\n", entry.Rule)
		}
	case stood > 0:
		fmt.Fprintf(&b, "Unavailable for %.1f s, but safe: %s.\n", stood.Seconds(), keptPromises)
	default:
		b.WriteString("Available and safe: " + keptPromises + ".\n")
	}
	b.WriteString("\n" + r.Scenario.System.Protocol.Guide(b.String()[prose:]))
	return printable.Text(b.String())
}

// slowAnswer is the time from which a story counts an operation as delayed.
const slowAnswer = 100 * time.Millisecond

// delays returns a line about the operations that were called between the first and the last fault and had to wait, ""
// if there are none.
func delays(r *harness.Report) string {
	var slow, others []time.Duration
	during := 0
	for _, op := range r.History {
		took := min(op.Return, r.End).Sub(op.Call)
		if op.Call < r.Applied[0].At || op.Call >= r.Applied[len(r.Applied)-1].At {
			others = append(others, took)
			continue
		}
		during++
		if took > slowAnswer {
			slow = append(slow, took)
		}
	}
	if slow == nil || others == nil {
		return ""
	}
	slices.Sort(others)
	return fmt.Sprintf("During the faults, %d of %d operations took over %v, up to %v; "+
		"the median at other times is %v\n",
		len(slow), during, slowAnswer, slices.Max(slow).Round(time.Millisecond),
		others[len(others)/2].Round(time.Millisecond))
}

// storyWidth is the length of the longest line of text in a story.
const storyWidth = 80

// folded returns the text in lines of at most storyWidth characters.
func folded(text string) string {
	return strings.Join(printable.Fold(strings.Join(strings.Fields(text), " "), storyWidth), "\n") + "\n"
}

// elections returns a line about the elections of a run.
func elections(moments []harness.TimelineEvent) string {
	var first *harness.TimelineEvent
	n := 0
	for i := range moments {
		if m := &moments[i]; m.Kind == harness.MomentLead {
			first = cmp.Or(first, m)
			n++
		}
	}
	if n == 1 {
		since := time.Duration(first.At)
		return fmt.Sprintf("1 election: %s leads from %.1f s to the end\n", first.Node, since.Seconds())
	}
	return printable.Count(n, "election") + "\n"
}

// keptPromises are the guarantees of a run without a violation.
const keptPromises = "no acknowledged write is lost, and no client reads an old value"

// standstill returns the longest time in which clients waited and no operation succeeded, 0 if it is shorter than
// standstillMin.
func standstill(history []sim.Op) time.Duration {
	longest := time.Duration(0)
	for _, s := range harness.Standstills(history, standstillMin) {
		longest = max(longest, s.To.Sub(s.From))
	}
	return longest
}

// outageTimeline returns the events of the run's story, with changes of the membership, leases that ended although a
// client wanted to keep them, and the times during which no operation succeeded.
func outageTimeline(r *harness.Report) []harness.TimelineEvent {
	all := slices.Concat(r.Moments, lostLeases(r.History))
	for _, s := range harness.Standstills(r.History, standstillMin) {
		all = append(all, harness.TimelineEvent{At: s.From, Node: s.By,
			Text: fmt.Sprintf("from now on, no operation succeeds for %.1f s", s.To.Sub(s.From).Seconds())})
	}
	for i := range r.History {
		o := &r.History[i]
		if in := fmt.Sprint(o.Input); strings.HasPrefix(in, "member-add") && o.Outcome == sim.OK {
			answer := resultOf(o)
			if !strings.HasPrefix(answer, "Err") {
				answer = "the members are " + answer
			}
			all = append(all, harness.TimelineEvent{At: o.Return, Node: o.Client,
				Text: fmt.Sprintf("%s gets the answer to %q: %s", o.Client, in, answer)})
		}
	}
	slices.SortStableFunc(all, func(a, b harness.TimelineEvent) int { return int(a.At - b.At) })
	return all
}

// resultOf returns the output of an operation without its revision and its server.
func resultOf(op *sim.Op) string {
	result, _, _ := strings.Cut(fmt.Sprint(op.Output), " (r")
	return result
}

// lostLeases returns an event for each lease that was there, and is gone when its client wants to keep it.
func lostLeases(history []sim.Op) []harness.TimelineEvent {
	var lost []harness.TimelineEvent
	there := make(map[string]bool)
	for i := range history {
		o := &history[i]
		in, out := strings.Fields(fmt.Sprint(o.Input)), resultOf(o)
		if o.Outcome != sim.OK || len(in) < 3 || in[0] != "lease-grant" && in[0] != "lease-keep-alive" {
			continue
		}
		lease, gone := in[2], strings.HasPrefix(out, "ErrLeaseNotFound")
		if gone && there[lease] {
			lost = append(lost, harness.TimelineEvent{At: o.Return, Node: o.Client,
				Text: fmt.Sprintf("%s wants to keep its lease %s, which is gone: %s", o.Client, lease, out)})
		}
		there[lease] = !gone
	}
	return lost
}

// standstillMin is the shortest time without a successful operation, although clients wait, that a story mentions.
const standstillMin = 1500 * time.Millisecond

// Incidents lists published outages, each with a run that repeats it.
var Incidents = []Incident{
	{
		Name: "cloudflare-2020", Seed: 10, Shows: raftkv.FewReigns,
		Where:  "etcd at Cloudflare, November 2020",
		Source: "https://blog.cloudflare.com/a-byzantine-failure-in-the-real-world/",
		There: "A switch failed in part. One etcd server could not reach the leader any more, but the third server " +
			"reached both. Again and again it started elections. The API was impaired for six and a half hours.",
		Here: "From 3s on, n1 and n3 do not hear each other, and n2 hears both. n1 misses the heartbeats of the " +
			"leader n3, starts an election, and wins with the vote of n2. Now n3 misses heartbeats. It cannot win, " +
			"since it lacks the latest writes. But each of its elections has a higher term. n1 hears of it from " +
			"n2, steps down, and must be elected again. It ends when n2 leads, which reaches both. These servers " +
			"have no PreVote; with it, n2 ignores elections while it hears from a leader, and n3 stays: see " +
			"etcd/partial-partition.",
	},
	{
		Name: "github-2018", Seed: 1,
		Where:  "Orchestrator at GitHub, October 2018",
		Source: "https://github.blog/2018-10-30-oct21-post-incident-analysis/",
		There: "Two sites lost their link for 43 seconds. The majority, on one side, chose a new primary database. " +
			"The old one had writes that the new one lacked. It took a day to reconcile them.",
		Here: "The leader n5 is on the side with two of five servers. It still takes writes, but cannot commit " +
			"them, and steps down. The three others elect n4 and go on. Only the links between servers are cut, so " +
			"clients find n4 by asking one server after the other. After the link is back, n5 and n1 remove " +
			"the writes that never committed. No client was told that they succeeded, so nothing is lost. The " +
			"databases at GitHub had acknowledged such writes: only the choice of the primary went through Raft, " +
			"not the data.",
	},
	{
		Name: "roblox-2021", Seed: 1,
		Where:  "Consul at Roblox, October 2021",
		Source: "https://postmortems.info/t/roblox-down-for-73-hours-50-million-users/758",
		There: "A new feature of Consul and its storage engine slowed each other down under high load. All services " +
			"relied on Consul. The outage took 73 hours.",
		Here: "From 3s on, the leader applies committed entries 0.5 to 2s late. Its heartbeats are on time, so no " +
			"server starts an election, and every client waits for the slow leader. Raft replaces a leader that " +
			"is silent, not one that is slow.",
	},
	{
		Name: "patroni-2026", Seed: 1,
		Where: "etcd for Patroni, published in January 2026",
		Source: "https://postgresqlblog.com/posts/2026-01-05_Case-Study--How-a-7-Second-Disk-Latency-Caused-a-Da" +
			"tabase-Outage--Patroni---etcd--a1169f328616.html",
		There: "Two of three etcd servers ran on one host, whose disks took seconds for each sync. Patroni could not " +
			"renew its lock in etcd, so all databases gave up their role as primary.",
		Here: "At 3s the disk of n1, which leads, hangs, and n1 stops at its next sync. n2 and n3 elect n3 and go " +
			"on. At 6s the disk of n2 hangs, too. n3 is healthy but alone: one of three can neither commit nor " +
			"elect. No server has crashed, and yet there is no quorum until the disks recover.",
	},
	{
		Name: "old-data-2024", Seed: 29, Shows: kvspec.FreshReads,
		Where:  "etcd, reported in September 2024",
		Source: "https://github.com/etcd-io/etcd/issues/13509",
		There: "The data directory of one of three servers was replaced by an older copy. The server did not start: " +
			"its leader counted on entries that the copy did not have.",
		Here: "While n3 is cut off, n1 and n2 commit writes. Then the disk of n1 gets back its files of 3s, and " +
			"n2, the only server that still has the writes, goes down. n1 does not know what it has forgotten. " +
			"With n3 it is a quorum, which elects a leader without the writes, and a client reads an older value " +
			"than it has written. When n2 is back, it has to remove the committed entries. A server with old data " +
			"must join as a new member.",
	},
	{
		Name: "disk-full-2017", Seed: 1,
		Where:  "etcd, reported in December 2017",
		Source: "https://github.com/etcd-io/etcd/issues/8935",
		There: "The disk of one of three servers was full. After some files were deleted, there still was too little " +
			"space for the snapshot that the server needed, and it failed again.",
		Here: "At 3s the disk of n1, the leader, is almost full. n1 stops at the first write that fails, since it " +
			"must not acknowledge what it cannot save. The two others elect n3 and go on. A little space is not " +
			"enough: n1 restarts at 8s, gets the entries that it lacks, and stops again.",
	},
	{
		Name: "clock-2016", Seed: 1, Shows: "lease-kept",
		Where:  "etcd 3.0, reported in October 2016",
		Source: "https://github.com/etcd-io/etcd/issues/6700",
		There:  "Leases ended by the system time. When somebody set the clock, they ended too early or too late.",
		Here: "At 4s the wall clock of the leader jumps an hour ahead. These servers compare it with the end of " +
			"each lease, so all leases are over at once, although their clients renew them. A lock that is held " +
			"by a lease would be free while its owner works. Servers must measure leases by a monotonic clock.",
	},
	{
		Name: "consul-2023", Seed: 1,
		Where: "Consul on Kubernetes, February 2023",
		Source: "https://discuss.hashicorp.com/t/failed-leadership-election-with-three-node-cluster-in-gke-consu" +
			"l-v1-5-2/50207",
		There: "An upgrade restarted three servers one by one. Two seconds after the first was back, the next one, " +
			"the new leader, was stopped. The two that ran had no connection, and there was no leader for half an " +
			"hour.",
		Here: "n1 restarts, but it and n3 do not hear each other yet. All looks well, because n2 leads and hears " +
			"both. At 8s the rolling restart goes on with n2. Two of three servers run, but neither can get the " +
			"vote of the other. A rolling restart must wait until the restarted server is in contact with all " +
			"others.",
	},
	{
		Name: "zalando-2015", Seed: 1,
		Where:  "etcd at Zalando, October 2015",
		Source: "https://github.com/zalando-stups/stups-etcd-cluster/pull/2",
		There: "New servers were added to the membership, but did not start, because their version did not fit. The " +
			"cluster lost its quorum.",
		Here: "n4 and n5 are down, and are made members nevertheless. Each addition commits, since n1, n2 and n3 " +
			"run, but now a quorum is three of five. At 9s a rolling restart stops n1. n2 and n3 were a " +
			"quorum of three, and are none of five. Add a server as a learner first, and promote it when it has " +
			"caught up.",
	},
	{
		Name: "server-density-2016", Seed: 1,
		Where:  "ZooKeeper at Server Density, January 2016",
		Source: "http://status.serverdensity.com/incidents/mkndjdppmhpf",
		There: "For an upgrade, one server was shut down, as often before. This time the cluster lost its quorum. " +
			"Later a server with a high latency was replaced.",
		Here: "From 3s on, n1 takes 0.3s for each step. Nobody notices: the leader n3 and n2 are a quorum. At 6s " +
			"n2 is shut down. n1 runs, but does not answer in time, so n3 has no quorum and stops leading. A " +
			"server that does not keep up counts as one that is down.",
	},
}
