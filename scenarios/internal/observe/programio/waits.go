package programio

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/sim"
)

// WaitMeter is a program that can measure where its goroutines wait. That takes time, and does not change the run.
type WaitMeter interface {
	// MeasureWaits begins the measurement for a period of the run, unless the process has begun one.
	MeasureWaits(from, to sim.Time)
	// Waits returns the lines whose share of that period is greater than in a run without faults.
	Waits() []Wait
}

// Wait describes a line at which the goroutines of a server have spent a part of a stall.
type Wait struct {
	Server sim.NodeID
	// From and To are the times of the measurement. Latest is the time at which the last of the waits has begun.
	From, To, Latest sim.Time
	Role             Role
	// Share is the percentage of the time in which some goroutine has waited at the line. UsualShare is the greatest
	// such percentage among the servers of the Baseline.
	Share, UsualShare int
	Baseline          Baseline
	// IsUnusual is set if there is a baseline, in which no server has waited at the line for long or often.
	IsUnusual bool
	// Place is the line, and Lines describes a goroutine that has waited there.
	Place string
	Lines []string
	// Goroutines counts the goroutines that had waited there for long at the last sample of the line.
	Goroutines int
	// Contacts lists the addresses that the server has contacted in the steps in which most of the waits have begun.
	Contacts []Contact
}

// Role is the kind of the goroutine of a [Wait]. The kinds that are more often the cause of a stall come first.
type Role int

// A loop is the main goroutine, or one that healthy servers keep too. Requests pile up behind any stall.
const (
	OwnLoop Role = iota
	LibraryLoop
	Job
	// EndedLoop is a loop that every healthy server has, and the stalled one lacks. It is only listed if no earlier
	// role is, since a server that is stuck in its start lacks most of its loops.
	EndedLoop
	Request
	// LockWaiter is any goroutine that waits for a lock, whose holder is the better clue.
	LockWaiter
)

// Baseline is the kind of the run without faults with which a [Wait] was compared.
type Baseline int

// The baselines. Servers that stall even without faults are compared with idle ones, if those are healthy.
const (
	NoBaseline Baseline = iota
	IdleBaseline
	WorkingBaseline
)

// Contact is an address that a server has dialed, sent data to, or looked up.
type Contact struct {
	// Address is "n2:7000", the address of the loopback or of an unknown host, or the name of a host.
	Address string
	Outcome Outcome
}

// Outcome is the result of a [Contact].
type Outcome int

// The outcomes. Those after Unheard are failures that the program gets as errors, except for NoSuchNode.
const (
	// Heard and Unheard say whether any data has arrived from the node since the contact.
	Heard Outcome = iota
	Unheard
	Refused
	Unreachable
	NoSuchNode
	NoSuchHost
)

var outcomeTexts = [...]string{
	Heard: "it has sent data since", Unheard: "it has sent no data since", Refused: "connection refused",
	Unreachable: "unreachable", NoSuchNode: "no such node", NoSuchHost: "no such host",
}

// String returns "n2:7000 (connection refused)".
func (c Contact) String() string { return c.Address + " (" + outcomeTexts[c.Outcome] + ")" }

// IsOutlasted reports whether the cluster has served a write, called at lastWrite, long after the last of the waits
// had begun. Timeouts leave such goroutines behind. But a cluster can work without the loops of a minority, until it
// loses another server.
func (w Wait) IsOutlasted(lastWrite sim.Time) bool {
	return w.Role != OwnLoop && w.Role != LibraryLoop && w.Role != EndedLoop && lastWrite.Sub(w.Latest) > time.Second
}

// SortWaits returns the waits by their roles, and then by the growth of their shares.
func SortWaits(waits []Wait) []Wait {
	return slices.SortedStableFunc(slices.Values(waits), func(a, b Wait) int {
		return cmp.Or(cmp.Compare(a.Role, b.Role), cmp.Compare(b.Share-b.UsualShare, a.Share-a.UsualShare))
	})
}

// DescribeWaits describes the first n lines among the waits, each with all servers that have it. Each line of the
// result follows a newline.
func DescribeWaits(waits []Wait, n int) (text string) {
	rest := SortWaits(waits)
	for shown := 0; shown < n && len(rest) > 0; shown++ {
		example := rest[0]
		isAlike := func(w Wait) bool { return w.Place == example.Place && w.hasEnded() == example.hasEnded() }
		text += describeLine(slices.DeleteFunc(slices.Clone(rest), func(w Wait) bool { return !isAlike(w) }))
		rest = slices.DeleteFunc(rest, isAlike)
	}
	return text
}

func (w Wait) hasEnded() bool { return w.Role == EndedLoop }

// describeLine describes the waits of several servers at one line.
func describeLine(waits []Wait) string {
	example := waits[0]
	var servers, otherStarts, contacts []string
	for _, w := range waits {
		server := withGoroutines(w.Server, w.Goroutines)
		if !w.hasEnded() {
			server += fmt.Sprintf(" for %d%%", w.Share)
		}
		if w.From != example.From {
			otherStarts = append(otherStarts, fmt.Sprintf("on %s from %s", w.Server, w.From))
		}
		servers = append(servers, server)
		for _, c := range w.Contacts {
			contacts = append(contacts, c.String())
		}
	}

	heading := "\n    on " + strings.Join(servers, ", ")
	baseline := "a run without faults"
	if example.Baseline == IdleBaseline {
		baseline = "an idle run without faults"
	}
	period := fmt.Sprintf(" of the time from %s to %s", example.From, example.To)
	if otherStarts != nil {
		period += " (" + strings.Join(otherStarts, ", ") + ")"
	}
	switch {
	case example.hasEnded():
		heading += ", unlike in " + baseline
	case example.Baseline == NoBaseline:
		heading += period
	default:
		heading += period + fmt.Sprintf(", against %d%% in %s", example.UsualShare, baseline)
	}

	lines := slices.Clone(example.Lines)
	if contacts != nil {
		slices.Sort(contacts)
		list := strings.Join(slices.Compact(contacts), ", ")
		lines = append(lines, "  the wait begins when the server contacts "+list)
	}
	return heading + ":" + strings.ReplaceAll("\n"+strings.Join(lines, "\n"), "\n", "\n      ")
}
