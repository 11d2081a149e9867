package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/scenarios/harness"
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
func (i *Incident) Scenario() *harness.Scenario { return Must("outage/" + i.Name) }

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
	b.WriteString("\n" + r.Scenario.System.Protocol.Guide(b.String()[prose:], ""))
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
		} else if during++; took > slowAnswer {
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
	return strings.Join(fold(strings.Join(strings.Fields(text), " "), storyWidth), "\n") + "\n"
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
		if in := fmt.Sprint(o.Input); strings.HasPrefix(in, "member-add") {
			all = append(all, harness.TimelineEvent{At: o.Return, Node: o.Client,
				Text: fmt.Sprintf("%s gets the answer to %q: the members are %s", o.Client, in, resultOf(o))})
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
