package film

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
)

// faultOf returns the fault that an action begins or ends, or nil for an action that is none.
func faultOf(action sim.Action) (fault nemesis.Fault, isEnd bool) {
	if ended := classify.Ended(action); ended != nil {
		fault, _ = classify.Fault(ended)
		return fault, true
	}
	fault, _ = classify.Fault(action)
	return fault, false
}

// fault describes a fault. It records no state of links or clocks, since the view has that.
func (r *recorder) fault(t *sim.Record) {
	if classify.IsState(t.Action) { // the film has begun with the whole state
		return
	}

	fault, isEnd := faultOf(t.Action)
	if split, ok := fault.(nemesis.Split); ok && !isEnd {
		r.groups = split.Groups
	}
	if fault != nil && !isEnd {
		r.harmDisks(t, fault)
	}

	r.noteRuleEnds(fault)
	_, isRecovery := fault.(nemesis.Recover)
	r.hasFault = r.hasFault || !isRecovery

	switch {
	case !r.hasFault: // there is nothing to recover from
	case r.isToldByEffects(t, fault):
	case isEnd:
		r.say(KindFault, None, "A fault ends: %s.", classify.Ended(t.Action)).Mark = markOf(t, fault) + " ends"
	default:
		text, mark := r.describeFault(t, fault)
		if text == "" {
			text = "A fault is injected: " + t.Action.String() + "."
		}
		r.say(KindFault, None, "%s", text).Mark = mark
	}
}

// isToldByEffects reports whether the sentences on the network and on the servers describe a fault, and its end.
func (r *recorder) isToldByEffects(t *sim.Record, fault nemesis.Fault) bool {
	switch f := fault.(type) {
	case nemesis.Mend: // a drag on the page splits the servers, and mends the links within each side
		return r.watched == nil || r.changesCuts() || f.From.String() == f.To.String()
	case nemesis.Split, nemesis.SplitRest, nemesis.SplitLeader, nemesis.Heal, nemesis.Cut:
		// The sentence on the network omits a client that still reaches some server.
		return r.watched == nil || r.changesCuts()
	case nemesis.Crash, nemesis.Restart, nemesis.Pause, nemesis.Resume:
		// At the time 0, a server may crash before it has started.
		return t.At > 0 && !touchesClient(t)
	case nemesis.Provoke:
		return f.What == cluster.Timeout
	}
	return false
}

// changesCuts records the network after a fault, and reports whether the sentence on it has changed.
func (r *recorder) changesCuts() bool {
	before := ""
	if r.Network != nil {
		before = r.cuts(r.Network.At(r.now))
	}
	r.recordNetwork()
	return r.cuts(r.Network.At(r.now)) != before
}

// noteRuleEnds keeps the sentences on the ends of rules up to date. A rule runs out without an event of its own.
func (r *recorder) noteRuleEnds(fault nemesis.Fault) {
	switch f := fault.(type) {
	case nemesis.AddRule:
		if end := r.now.Add(f.For); f.For > 0 && end <= r.End {
			r.ruleEnds = append(r.ruleEnds, Beat{At: end, Kind: KindFault, Who: None, Mark: "rule ends",
				Text: "The time of a fault is over: " + f.String() + "."})
		}
	case nemesis.ClearRules, nemesis.Recover:
		r.ruleEnds = slices.DeleteFunc(r.ruleEnds, func(b Beat) bool { return b.At > r.now })
	}
}

func touchesClient(t *sim.Record) bool {
	return slices.ContainsFunc(t.Touched, func(x sim.Touch) bool { return x.From.IsClient() })
}

// describeFault returns the sentence and the mark of a fault. The sentence is "" if the page has no words for it.
func (r *recorder) describeFault(t *sim.Record, fault nemesis.Fault) (text, mark string) {
	if list := classify.ForcedMembers(fault); list != "" {
		return "An operator forces a member list: " + t.Action.String() + ".", "forced list"
	}

	switch f := fault.(type) {
	case nemesis.AddRule:
		if f.Action == sim.RuleDrop {
			return describeDrop(f), "drop"
		}
	case nemesis.HoldMessages:
		text = "Single messages will wait just before their receivers: " + f.String() + "."
	case nemesis.SettleMessage:
		text = "The schedule decides about a held message: " + f.String() + "."
	case nemesis.SetLinks:
		if text = r.describeLinks(t, r.linkEffect(f)); f.Link.Max > 0 {
			return text, "delay"
		}
	case nemesis.Sites:
		text = "The network has this latency from now on: " + f.String() + "."
	case nemesis.ResetLinks:
		if text = r.describeLinks(t, "travel normally"); text == "" {
			text = "The links get their usual properties back: " + f.String() + "."
		}
	case nemesis.SetDisk:
		text = describeSync(f, r.targets(t))
	case nemesis.Drift:
		if f.PPM%10_000 == 0 && f.PPM >= sim.MinDriftPPM {
			text = r.describeClocks(t, f.Target, 100+int(f.PPM/10_000))
		}
	case nemesis.Undrift:
		text = r.describeClocks(t, f.Target, 100)
	case nemesis.Wipe, nemesis.Replace:
		if hit := r.stoppedTargets(t); hit != nil {
			text = subject(hit, "loses its disk, with its log.", "lose their disks, with their logs.")
			return text, Names(hit...) + " wiped"
		}
	case nemesis.Recover:
		return "The recovery begins: every fault that can be undone ends.", "recover"
	case nemesis.Release, nemesis.ClearRules, nemesis.ResetDisk, nemesis.Unslow, nemesis.Undrag, nemesis.Thaw,
		nemesis.Repair, nemesis.Restart, nemesis.Resume, nemesis.Heal, nemesis.Mend:
		return "A fault is undone: " + t.Action.String() + ".", markOf(t, fault)
	case nemesis.CrashForever:
		if hit := r.stoppedTargets(t); hit != nil && !touchesClient(t) {
			text = subject(hit, "stays down, unless it is replaced.", "stay down, unless they are replaced.")
		}
		if t.At > 0 {
			return text, "" // the crash has the mark
		}
	case nemesis.Isolate, nemesis.Deafen, nemesis.Mute, nemesis.Bridge, nemesis.Ring:
		if t.At > 0 {
			return "", "" // its effect has the mark
		}
	}
	return text, markOf(t, fault)
}

// markOf returns the name of a fault on the timeline. That is its first word, unless this is only a noun.
func markOf(t *sim.Record, fault nemesis.Fault) string {
	switch fault.(type) {
	case nemesis.SetDisk:
		return "disk fault"
	case nemesis.SetLinks:
		return "link fault"
	}

	word, _, _ := strings.Cut(t.Action.String(), " ")
	return word
}

// describeClocks describes a new speed of clocks. It names the server that a role such as "leader" has stood for.
func (r *recorder) describeClocks(t *sim.Record, target nemesis.Target, percent int) string {
	who := target.String()
	if hit := r.targets(t); hit != nil && !touchesClient(t) {
		who = Names(hit...)
	}
	return fmt.Sprintf("From now on, the clock of %s runs at %d%% of the true speed.", who, percent)
}

// describeSync describes a fault that only sets a fixed time for the syncs of servers, and returns "" for any other.
func describeSync(f nemesis.SetDisk, servers []int) string {
	d := f.Disk
	fixed := sim.DiskProfile{SyncMin: d.SyncMax, SyncMax: d.SyncMax, SyncBlocks: d.SyncBlocks}
	if servers == nil || f.None != 0 || d.SyncMax == 0 || d != fixed {
		return ""
	}

	text := fmt.Sprintf("From now on, each sync to disk on %s takes %v", Names(servers...), d.SyncMax)
	if d.SyncBlocks {
		text += ", and the whole server waits for it"
	}
	return text + "."
}

// describeDrop describes a rule that drops one message, and returns "" for any other.
func describeDrop(f nemesis.AddRule) string {
	isNext := f.Count == 1 && f.Share == sim.Always && f.For == 0 && !f.WithEntries
	if !isNext || f.MessageKind == "" || len(f.From.Nodes) != 1 || len(f.To.Nodes) != 1 {
		return ""
	}
	return fmt.Sprintf("The next %s from %s to %s will be dropped.", f.MessageKind, f.From, f.To)
}

// linkEffect returns the effect of a fault on messages, as the end of a sentence, or "" if it has no simple one.
func (r *recorder) linkEffect(f nemesis.SetLinks) (effect string) {
	switch l := f.Link; {
	case f.None != 0 || l == sim.Link{}:
		return ""
	case l == sim.Link{Min: l.Max, Max: l.Max} && l.Max%time.Millisecond == 0:
		return fmt.Sprintf("take %d ms", l.Max.Milliseconds())
	case l == sim.Link{Loss: sim.Always / 2}:
		effect = "are lost half of the time"
	case l == sim.Link{Duplicate: sim.Always, DuplicateMax: l.DuplicateMax}:
		effect = "arrive twice"
	case l == sim.Link{Reorder: l.Reorder, ReorderMax: l.ReorderMax}:
		effect = "may overtake each other"
	}

	if effect != "" && r.cluster.ZAB {
		return "are disturbed, but ZAB's TCP connections hide lost, repeated and reordered packets"
	}
	return effect
}

// describeLinks returns a sentence on the links between servers that a fault has changed, or "" if there is none.
func (r *recorder) describeLinks(t *sim.Record, effect string) string {
	var senders, receivers []int
	for _, link := range t.Touched {
		if classify.IsServer(link.From) && classify.IsServer(link.To) {
			senders = append(senders, index(link.From))
			receivers = append(receivers, index(link.To))
		}
	}
	if effect == "" || senders == nil {
		return ""
	}

	senders = slices.Compact(slices.Sorted(slices.Values(senders)))
	receivers = slices.Compact(slices.Sorted(slices.Values(receivers)))
	if len(senders) == len(r.Servers) && len(receivers) == len(r.Servers) {
		return fmt.Sprintf("From now on, messages between the servers %s.", effect)
	}
	return fmt.Sprintf("From now on, messages from %s to %s %s.", Names(senders...), Names(receivers...), effect)
}

// targets returns the servers that a fault has acted on.
func (r *recorder) targets(t *sim.Record) []int {
	return r.where(func(i int) bool { return slices.Contains(t.Touched, sim.Touch{From: sim.Server(i + 1)}) })
}

// stoppedTargets returns those targets of a fault that are down.
func (r *recorder) stoppedTargets(t *sim.Record) []int {
	targets := r.targets(t)
	return r.where(func(i int) bool { return !r.view.Up(sim.Server(i+1)) && slices.Contains(targets, i) })
}
