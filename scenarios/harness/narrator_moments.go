package harness

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// MomentKind is the kind of event that a moment of a story describes.
type MomentKind string

// The kinds of moments.
const (
	// MomentState: some servers start from a declared state.
	MomentState MomentKind = "state"
	// MomentFault: a fault happens, or is healed.
	MomentFault MomentKind = "fault"
	// MomentLead and MomentStepDown: a server begins or ceases to lead.
	MomentLead     MomentKind = "lead"
	MomentStepDown MomentKind = "step-down"
	// MomentAsk: a client calls an operation. MomentCopies: one more server has its entry. MomentSave and MomentRefuse:
	// a server acknowledges it, or refuses it. MomentAnswer: the client gets the answer. MomentGiveUp: it waits no
	// longer.
	MomentAsk    MomentKind = "ask"
	MomentCopies MomentKind = "copies"
	MomentSave   MomentKind = "save"
	MomentRefuse MomentKind = "refuse"
	MomentAnswer MomentKind = "answer"
	MomentGiveUp MomentKind = "give-up"
	// MomentDisk: a server waits long for its disk. MomentExit: it stops by itself.
	MomentDisk MomentKind = "disk"
	MomentExit MomentKind = "exit"
	// MomentMark: a server has passed a mark that has a text in Protocol.Marks.
	MomentMark MomentKind = "mark"
)

// longSync is the time from which on a story mentions that a server waits for its disk.
const longSync = 500 * time.Millisecond

// syncBegun is a sync whose end a server waits for.
type syncBegun struct {
	token sim.Token
	at    sim.Time
}

// watchDisk notes when a server has waited long for its disk, and when it stops by itself.
func (c *narrator) watchDisk(s *sim.StepInfo) {
	i := s.Node.Number() - 1
	switch s.Event.Kind {
	case sim.Start:
		c.syncs[i] = syncBegun{}
	case sim.Synced, sim.SyncFailed:
		if since := c.syncs[i]; since.token != 0 && s.Event.Token >= since.token {
			if waited := s.At.Sub(since.at); waited >= longSync {
				c.note(s, MomentDisk, "%s has waited %.1f s for its disk", s.Node, waited.Seconds())
			}
			c.syncs[i] = syncBegun{}
		}
	}
	for j := range s.Effects {
		switch f := &s.Effects[j]; f.Kind {
		case sim.EffectSync:
			if c.syncs[i].token == 0 {
				c.syncs[i] = syncBegun{f.Token, s.At}
			}
		case sim.EffectExit:
			c.noteExit(s, f.Name)
		}
	}
}

// momentKill is the kind of the moment at which schism ends the process of a server, as a late consequence of a fault.
const momentKill MomentKind = "kill"

// noteExit notes the end of a server in the step s. To the world, a program that schism kills has exited as well.
func (c *narrator) noteExit(s *sim.StepInfo, reason string) {
	if p, ok := s.Machine.(classify.Killable); ok && p.IsKilled() {
		c.note(s, momentKill, "%s stops: %s", s.Node, reason)
		return
	}
	c.note(s, MomentExit, "%s stops by itself: %s", s.Node, reason)
}

// sides returns how the network separates the servers, such as ": {n1 n2} | {n3}". If the links are cut so that there
// are no groups, it lists the servers that each server hears. It returns "" if all hear each other, or if no story is
// recorded. The groups come in the order of sizes, if they have those.
func (c *narrator) sides(v sim.View, sizes ...string) string {
	if !c.telling || !c.cuts {
		return ""
	}
	servers := v.Servers()
	hears := make([]checker.ServerSet, len(servers)) // itself included
	for i, n := range servers {
		hears[i] = sides.Where(v, func(from sim.NodeID) bool { return from == n || !v.IsCut(from, n) })
	}
	var kinds []checker.ServerSet // the different values in hears
	groups := true
	for i, set := range hears {
		kinds = appendNew(kinds, set)
		for j := range servers {
			if set>>j&1 != 0 && hears[j] != hears[i] {
				groups = false
			}
		}
	}
	if groups {
		kinds = inOrderOfSizes(kinds, sizes)
	}
	var parts []string
	for _, set := range kinds {
		if groups {
			parts = append(parts, "{"+namesOf(set)+"}")
			continue
		}
		who := sides.Where(v, func(n sim.NodeID) bool { return hears[n.Number()-1] == set })
		parts = append(parts, heardBy(servers, who, set))
	}
	return ": " + strings.Join(parts, " | ")
}

// heardBy returns a text such as "n1 hears n2 n3": the servers in who hear those in set. who is a part of set.
func heardBy(servers []sim.NodeID, who, set checker.ServerSet) string {
	verb, others := "hear", set&^who
	if who.Len() == 1 {
		verb = "hears"
	} else {
		others = set // they hear each other
	}
	switch {
	case set.Len() == len(servers):
		return fmt.Sprintf("%s %s all", namesOf(who), verb)
	case others == 0:
		return fmt.Sprintf("%s %s nobody", namesOf(who), verb)
	}
	return fmt.Sprintf("%s %s %s", namesOf(who), verb, namesOf(others))
}

// sizesOf returns the sides of a fault such as "split 2|3" as they are written, or nil for any other fault.
func sizesOf(a sim.Action) []string {
	fault, _ := classify.Fault(unwrapFault(a))
	if _, isSplit := fault.(nemesis.Split); !isSplit {
		return nil
	}
	return strings.Split(strings.TrimPrefix(fault.String(), "split "), "|")
}

// inOrderOfSizes returns the groups in the order of sizes, or as they are if one of the sizes fits none.
func inOrderOfSizes(groups []checker.ServerSet, sizes []string) (ordered []checker.ServerSet) {
	left := slices.Clone(groups)
	for _, size := range sizes {
		i := slices.IndexFunc(left, func(side checker.ServerSet) bool { return strconv.Itoa(side.Len()) == size })
		if i < 0 {
			return groups
		}
		ordered = append(ordered, left[i])
		left = slices.Delete(left, i, i+1)
	}
	return append(ordered, left...)
}

// shownStalls is the number of stalls of slow starts that a timeline shows. A run can have hundreds.
const shownStalls = 8

// noteStallOfStart reports whether a fault begins or ends a stall of a slow start, and adds the first few of these
// stalls to the timeline.
func (c *narrator) noteStallOfStart(s *sim.StepInfo) bool {
	stall, isOfStart := s.Action.(interface{ BeginsStallOfStart() bool })
	if !isOfStart || !c.telling || !stall.BeginsStallOfStart() {
		return isOfStart
	}

	c.stallsOfStarts++
	if c.stallsOfStarts <= shownStalls {
		c.note(s, MomentFault, "slow start: %s", s.Action)
	} else if c.stallsOfStarts == shownStalls+1 {
		c.note(s, MomentFault, "slow start: the servers' logs list the further stalls")
	}
	return true
}
