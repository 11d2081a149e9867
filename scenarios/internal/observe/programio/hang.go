package programio

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/sim"
)

// HangFinder is a program that can tell where it hangs. It must take no step after the call.
type HangFinder interface{ Hangs() []Hang }

// Hang describes a goroutine of a server that waits, or a cycle of blocked ones.
type Hang struct {
	Server   sim.NodeID
	Since    sim.Time
	Evidence Evidence
	// FeltSince is the latest time at which an important goroutine has begun to wait because of the hang.
	FeltSince sim.Time
	// IsEndless is set for a deadlock, and for a lock whose holder has returned.
	IsEndless bool
	// Place and Source are for [sim.Violation], which gets them only if the evidence gives a place.
	Place, Source string
	// Aliases holds the texts by which a known finding may name the hang, and Weight is its evidence for that purpose.
	// A healthy run never takes either away.
	Aliases []string
	Weight  Evidence
	// Remark qualifies the lines, and is [Harmless] or "".
	Remark string
	Lines  []string
	// Goroutines counts the goroutines of the server that hang like this, without those that wait behind them.
	Goroutines int
}

// Evidence tells how likely a [Hang] is to be the cause of a violation.
type Evidence int

// The degrees of evidence, the weakest first.
const (
	// NoEvidence is that of a wait that healthy servers have too, or may have. No report shows it.
	NoEvidence Evidence = iota

	// MayBeHarmless is that of a wait that a correct server could have.
	MayBeHarmless

	// These give the violation a place.
	BlockedAlone
	HoldsOthersUp
	HoldsUpRequests
)

// GivesPlace reports whether a report may call the wait a hang.
func (e Evidence) GivesPlace() bool { return e >= BlockedAlone }

// DiscountHangs lowers the evidence of the waits during which a cluster of some size has still served. lastWrite is the
// call of its last successful write. A healthy run is short, and shows neither a large bucket of tokens that is full,
// nor the goroutines that timeouts leave behind.
func DiscountHangs(hangs []Hang, servers int, lastWrite sim.Time) {
	isEarly := func(h Hang) bool { return lastWrite.Sub(h.FeltSince) > time.Second }
	early := map[string]int{}
	earlyAliases := map[string]int{}
	for _, h := range hangs {
		if isEarly(h) && h.Evidence != NoEvidence {
			early[h.Place]++
		}
		if isEarly(h) && h.Aliases != nil {
			earlyAliases[h.Place]++
		}
	}

	for i, h := range hangs {
		// A cluster can work without the loops of a minority, until it loses another server.
		if early[h.Place] > servers/2 && !h.IsEndless && h.Evidence != HoldsUpRequests {
			hangs[i].Evidence = min(h.Evidence, MayBeHarmless)
			hangs[i].Remark = Harmless
		}
		if earlyAliases[h.Place] > servers/2 && !h.IsEndless && h.Weight != HoldsUpRequests {
			hangs[i].Aliases = nil // a finding for this line would hide every other stall
		}
	}
}

// Harmless is the remark on a wait that a correct server could have.
const Harmless = "which may be harmless"

// MaxPlaces is the number of hangs that a violation describes, and that of its waits.
const MaxPlaces = 3

// DescribeHangs returns lines for the detail of a violation, each after a newline, and the hang that gives it its
// place, or the zero Hang. That is the oldest one with the best evidence.
func DescribeHangs(hangs []Hang) (text string, first Hang) {
	sorted := slices.SortedStableFunc(slices.Values(hangs), func(a, b Hang) int {
		return cmp.Or(cmp.Compare(b.Evidence, a.Evidence), cmp.Compare(a.Since, b.Since))
	})
	least := MayBeHarmless
	if len(sorted) > 0 && sorted[0].Evidence.GivesPlace() {
		first = sorted[0]
		least = BlockedAlone
	}

	rest := slices.DeleteFunc(sorted, func(h Hang) bool { return h.Evidence < least })
	for shown := 0; shown < MaxPlaces && len(rest) > 0; shown++ {
		example := rest[0]
		isAlike := func(h Hang) bool { return h.Place == example.Place }
		var heading []string
		for _, h := range rest {
			if isAlike(h) {
				heading = append(heading, fmt.Sprintf("%s since %s", withGoroutines(h.Server, h.Goroutines), h.Since))
			}
		}
		if example.Remark != "" {
			heading = append(heading, example.Remark)
		}

		rest = slices.DeleteFunc(rest, isAlike)
		text += "\n    on " + strings.Join(heading, ", ") + ":"
		text += strings.ReplaceAll("\n"+strings.Join(example.Lines, "\n"), "\n", "\n      ")
	}
	return text, first
}

// withGoroutines names a server, with the number of its goroutines at one place if there are several.
func withGoroutines(server sim.NodeID, goroutines int) string {
	if goroutines <= 1 {
		return server.String()
	}
	return fmt.Sprintf("%s (now %d such goroutines)", server, goroutines)
}

// AliasesOf returns the texts by which a known finding may name the hangs of a run, of which first gives the place. A
// finding must keep matching if a healthy run prefers another line, but one for a lone sender must not hide a deadlock.
func AliasesOf(hangs []Hang, first Hang) (sources []string) {
	for _, h := range hangs {
		isRunnerUp := h.Evidence >= HoldsOthersUp && h.Place != first.Place
		if h.Weight.GivesPlace() && h.Weight >= first.Weight && !isRunnerUp {
			sources = append(sources, h.Aliases...)
		}
	}
	return sources
}

// IsAboutProgress reports whether id is that of a violation of liveness.
func IsAboutProgress(id string) bool {
	prefixes := []string{"liveness-", "service-", "livelock", "not-ready", "few-reigns", "steady-writes", "lock-given",
		"maelstrom-answer", "maelstrom-recovery", "maelstrom-availability"}
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(id, prefix) })
}

// MayComeFromHang reports whether a blocked goroutine can be the whole cause of a violation. If such a violation has a
// place, it is that of a [Hang].
func MayComeFromHang(id, subkind string) bool {
	isOfEnd := strings.HasPrefix(id, "exit:") || strings.HasPrefix(id, "panic:") // its subkind is the user's text
	return IsAboutProgress(id) || id == "convergence" || id == "maelstrom-setup" || subkind == "diverged" && !isOfEnd
}
