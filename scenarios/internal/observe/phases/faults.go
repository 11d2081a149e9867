package phases

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// faults follows which lines of a schedule still act. It asks the world, since many lines can undo a fault: "restart
// n1", "restart all", "recover", or the end of a duration.
type faults struct {
	nodes []sim.NodeID
	// troubles has an element for each pair of nodes. That of a node with itself describes the node.
	troubles []trouble
	active   []*fault
	// lastLine is the time of the latest line.
	lastLine sim.Time
}

// trouble is the set of things that are wrong with a node or a link.
type trouble uint8

const (
	isOff     trouble = 1 << iota // the node is down, or the link is cut
	isHeld                        // the node is paused, or the link holds its messages back
	isWorse                       // it works, but not as configured
	isDrifted                     // the clock of the node has a wrong rate
)

// fault is a line of the schedule that has happened. It acts until the time end at most, and only while:
//
//  1. one of the troubles that it has caused lasts;
//  2. for a repair, a fault acts that it has undone in part, as "restart n1" undoes a part of "crash {n1 n2}"; or
//  3. for a fault of one instant, such as "wipe n1", no later line has happened.
//
// A forced member list acts until the end, since no repair undoes it.
type fault struct {
	do nemesis.Fault
	// text and sets are the results of textOf and setBy.
	text, sets string
	at, end    sim.Time
	caused     []effect
	lessens    []*fault
	isForced   bool
}

func (a *fault) isRepair() bool { return a.do.Takes() == 0 }

// isReplacedBy reports whether a later line sets the properties of the same links or disks, which keep only the latest.
func (a *fault) isReplacedBy(later *fault) bool { return a.sets != "" && a.sets == later.sets }

// setBy names the links or the disks whose properties a line sets or resets, or returns "".
func setBy(v sim.View, do nemesis.Fault) string {
	switch do := do.(type) {
	case nemesis.SetLinks:
		return fmt.Sprint("links ", do.From, do.To, v.Aimed())
	case nemesis.ResetLinks:
		return setBy(v, nemesis.SetLinks{From: do.From, To: do.To})
	case nemesis.ResetDisk:
		return setBy(v, nemesis.SetDisk{Target: do.Target})
	case nemesis.FillDisk:
		return setBy(v, nemesis.SetDisk{Target: do.Target})
	case nemesis.SetDisk:
		return fmt.Sprint("disk ", do.Target, v.Aimed())
	}
	return ""
}

// effect is the trouble that a fault has added to an element of faults.troubles.
type effect struct {
	index int
	trouble
}

// update takes a fault or a start into account. It returns false if the event cannot have changed anything.
func (f *faults) update(v sim.View, s *sim.StepInfo, needsText bool) bool {
	if s.Event.Kind != sim.Faulted {
		return f.start(v, s)
	}
	do, expiry := classify.Fault(s.Action)
	if do == nil || s.At >= expiry || classify.CallOf(do) != nil {
		return false
	}

	added := f.look(v)
	f.lastLine = s.At
	before := len(f.active)
	sets := setBy(v, do)
	if do.Takes() == 0 && sets != "" { // another fault may keep the same links or nodes impaired
		f.active = slices.DeleteFunc(f.active, func(a *fault) bool { return a.sets == sets })
		sets = ""
	}
	lessened := f.prune(s.At)

	line := &fault{do: do, sets: sets, at: s.At, end: sim.Never, isForced: classify.ForcedMembers(do) != ""}
	switch {
	case line.isForced:
	case isRecovery(do):
		f.active = slices.DeleteFunc(f.active, func(a *fault) bool {
			return a.caused == nil && !a.isRepair() && !a.isForced
		})
	case line.isRepair() && (lessened != nil || len(f.active) < before):
		line.lessens = lessened
	case line.isRepair():
		line.lessens = f.overlapping(do)
	case added != nil:
		line.caused = added
	default:
		line.caused = f.hiddenEffects(do)
	}

	whole, _ := classify.WithoutExpiry(s.Action)
	length := classify.LengthOf(whole)
	if _, fills := do.(nemesis.FillDisk); fills { // the disk stays full after the time in which it fills
		length = classify.DurationOf(whole)
	}
	if length > 0 {
		line.end = s.At.Add(length)
	}
	if needsText {
		line.text = textOf(v, do)
	}
	if f.acts(line, s.At) {
		f.active = append(f.active, line)
	}
	return true
}

// start is update for the start of a node. A node is down until then, even after the line that restarts it.
func (f *faults) start(v sim.View, s *sim.StepInfo) bool {
	if f.nodes == nil {
		return false
	}

	i := slices.Index(f.nodes, s.Node) * (len(f.nodes) + 1)
	f.troubles[i] = troubleOfNode(v, s.Node, f.troubles[i])
	lessened := f.prune(s.At)
	tellsOfIt := func(a *fault) bool { return a.at == s.At && a.forces(s.Node) }
	if lessened != nil && !slices.ContainsFunc(f.active, tellsOfIt) {
		f.active = append(f.active,
			&fault{do: nemesis.Restart{}, text: "restart " + s.Node.String(), end: sim.Never, lessens: lessened})
	}
	return true
}

// forces reports whether the text of a names n as a server that restarts with a forced list.
func (a *fault) forces(n sim.NodeID) bool {
	targets, _, _ := strings.Cut(a.text, " with ")
	return a.isForced && names(targets, n)
}

// names reports whether the text of a fault has the name of n.
func names(text string, n sim.NodeID) bool {
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" {}", r) })
	return slices.Contains(words, n.String())
}

// mayTouch returns a function that reports whether a line may have acted on an element of f.troubles. It rules out only
// the plain cases: "crash n1" has not touched n2, nor "cut n1 -> n2" a link of n3.
func (f *faults) mayTouch(do nemesis.Fault) func(index int) bool {
	text := do.String()
	named := slices.DeleteFunc(slices.Clone(f.nodes), func(n sim.NodeID) bool { return !names(text, n) })
	isOneLink := len(named) == 2 && strings.Contains(text, "->") && !strings.Contains(text, "{")

	return func(index int) bool {
		from := slices.Contains(named, f.nodes[index/len(f.nodes)])
		to := slices.Contains(named, f.nodes[index%len(f.nodes)])
		if isOneLink {
			return from && to
		}
		return len(named) != 1 || from || to
	}
}

// hiddenEffects returns the troubles that a fault may have caused, had they not been there already.
func (f *faults) hiddenEffects(do nemesis.Fault) (effects []effect) {
	mayTouch := f.mayTouch(do)
	for _, other := range f.overlapping(do) {
		for _, e := range other.caused {
			if !mayTouch(e.index) {
				continue
			}
			if _, drifts := do.(nemesis.Drift); !drifts && e.trouble&isDrifted != 0 {
				e.trouble = isWorse // the line outlasts the end of the drift
			}
			effects = append(effects, e)
		}
	}
	return slices.Compact(slices.SortedFunc(slices.Values(effects), compareEffects))
}

func compareEffects(a, b effect) int { return cmp.Or(a.index-b.index, int(a.trouble)-int(b.trouble)) }

func isRecovery(do nemesis.Fault) bool {
	switch do.(type) {
	case nemesis.Recover, nemesis.Core:
		return true
	}
	return false
}

// overlapping returns the active faults that may hide the effect of a line. For example, the world shows nothing new
// for "links all latency 50ms" after "links all loss 10%", since the links are impaired already.
func (f *faults) overlapping(do nemesis.Fault) []*fault {
	return slices.DeleteFunc(slices.Clone(f.active), func(a *fault) bool {
		isAlike := impairedBy(do) == impairedBy(a.do) && (impairedBy(do) != nothing || do.Takes()&a.do.Takes() != 0)
		return a.isRepair() || !isAlike
	})
}

// subject is a kind of thing that can work worse than it should.
type subject uint8

const (
	nothing subject = iota
	links
	nodes
)

// impairedBy returns the kind of thing whose impairment a line begins or ends.
func impairedBy(do nemesis.Fault) subject {
	switch do.(type) {
	case nemesis.SetLinks, nemesis.ResetLinks, nemesis.AddRule, nemesis.ClearRules, nemesis.Blackhole, nemesis.Firewall:
		return links
	case nemesis.SetDisk, nemesis.StallDisk, nemesis.FillDisk, nemesis.ResetDisk, nemesis.Slow, nemesis.Unslow,
		nemesis.Drag, nemesis.Undrag, nemesis.Freeze, nemesis.Thaw, nemesis.CoarsenWall, nemesis.Drift, nemesis.Undrift:
		return nodes
	}
	return nothing
}

// textOf returns a fault with the servers that its roles have meant.
func textOf(v sim.View, do nemesis.Fault) string {
	text := do.String()
	if aimed := v.Aimed(); aimed != "" && !strings.HasPrefix(text, "split") { // the table lists the sides
		text += " (" + aimed + ")"
	}
	return text
}

// look updates f.troubles, and returns the new ones.
func (f *faults) look(v sim.View) (added []effect) {
	if f.nodes == nil {
		f.nodes = slices.Concat(v.Servers(), v.Clients(), v.Dependencies())
		f.troubles = make([]trouble, len(f.nodes)*len(f.nodes))
	}

	for i, from := range f.nodes {
		for j, to := range f.nodes {
			index := i*len(f.nodes) + j
			before := f.troubles[index]
			if i == j {
				f.troubles[index] = troubleOfNode(v, from, before)
			} else {
				f.troubles[index] = troubleOfLink(v, from, to, before)
			}
			if news := f.troubles[index] &^ before; news != 0 {
				added = append(added, effect{index, news})
			}
		}
	}
	return added
}

// troubleOfNode returns the trouble of a node. One that does not run shows no impairment, so it keeps the former one.
func troubleOfNode(v sim.View, n sim.NodeID, before trouble) trouble {
	hidden := before & (isWorse | isDrifted)
	switch condition := v.Condition(n); {
	case condition == sim.Sound:
		return 0
	case condition == sim.Impaired && v.Hindrance(n).DriftPPM != 0:
		return isDrifted | isWorse
	case condition == sim.Impaired:
		return isWorse
	case v.Paused(n):
		return isHeld | hidden
	case v.DownByFault(n) || v.Dead(n):
		return isOff | hidden
	}
	return hidden
}

// troubleOfLink is troubleOfNode for a link.
func troubleOfLink(v sim.View, from, to sim.NodeID, before trouble) trouble {
	switch condition := v.LinkCondition(from, to); {
	case condition == sim.Sound:
		return 0
	case condition == sim.Impaired:
		return isWorse
	case v.IsCut(from, to):
		return isOff | before&(isWorse|isHeld)
	}
	return isHeld | before&isWorse
}

// prune removes the faults that no longer act at the time now. It returns those of which only a part has ended.
func (f *faults) prune(now sim.Time) (lessened []*fault) {
	before := f.active
	f.active = make([]*fault, 0, len(before)+1)
	for _, a := range before {
		count := len(a.caused)
		a.caused = slices.DeleteFunc(a.caused, func(e effect) bool { return e.trouble&^f.troubles[e.index] != 0 })
		if !f.acts(a, now) {
			continue
		}
		f.active = append(f.active, a)
		if len(a.caused) < count {
			lessened = append(lessened, a)
		}
	}
	return lessened
}

// acts reports whether a acts at the time now. f.active must be up to date for the earlier lines.
func (f *faults) acts(a *fault, now sim.Time) bool {
	switch {
	case now >= a.end:
		return false
	case a.isForced:
		return true
	case a.caused != nil:
		return len(a.caused) > 0
	case !a.isRepair() && (a.at == f.lastLine || a.end != sim.Never):
		return true
	}
	return slices.ContainsFunc(a.lessens, func(other *fault) bool { return slices.Contains(f.active, other) })
}

// nextEnd returns the earliest time at which an active fault runs out, or sim.Never.
func (f *faults) nextEnd() sim.Time {
	next := sim.Never
	for _, a := range f.active {
		next = min(next, a.end)
	}
	return next
}
