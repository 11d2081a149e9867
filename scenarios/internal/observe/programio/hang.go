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

// Hang describes a goroutine of a server that is blocked or has ended, or a cycle of blocked ones.
type Hang struct {
	Server   sim.NodeID
	Since    sim.Time
	Evidence Evidence
	// FeltSince is the latest time at which an important goroutine has begun to wait because of the hang.
	FeltSince sim.Time
	// IsEndless is set for a deadlock, and for a lock whose holder has returned.
	IsEndless bool
	// Place and Source are for [sim.Violation]. They are "" if the hang may be harmless.
	Place, Source string
	Lines         []string
}

// Evidence tells how likely a [Hang] is to be the cause of a violation.
type Evidence int

// The degrees of evidence, the weakest first.
const (
	MayBeHarmless Evidence = iota
	BlockedAlone
	HoldsOthersUp
	HoldsUpRequests
)

// DiscountHangs returns the hangs as far as they can explain that a cluster of some size has stopped serving. lastWrite
// is the call of its last successful write. A wait that most servers had long before that, such as the one of a full
// bucket of tokens, has not kept them from working.
func DiscountHangs(hangs []Hang, servers int, lastWrite sim.Time) (rest []Hang) {
	early := map[string]int{}
	for _, h := range hangs {
		if lastWrite.Sub(h.FeltSince) > time.Second {
			early[h.Place]++
		}
	}

	for _, h := range hangs {
		switch {
		case early[h.Place] <= servers/2 || h.IsEndless || h.Evidence == HoldsUpRequests:
			rest = append(rest, h)
		case h.Evidence != BlockedAlone:
			rest = append(rest, Hang{Server: h.Server, Since: h.Since, Lines: h.Lines})
		}
	}
	return rest
}

// maxHangs is the number of hangs that a violation describes.
const maxHangs = 3

// DescribeHangs returns lines for the detail of a violation, each after a newline, and the hang that gives it its
// place. That is the oldest one with the best evidence. Hangs that may be harmless are shown only if there is no other.
func DescribeHangs(hangs []Hang) (text string, first Hang) {
	if len(hangs) == 0 {
		return "", Hang{}
	}
	rest := slices.SortedStableFunc(slices.Values(hangs), func(a, b Hang) int {
		return cmp.Or(cmp.Compare(b.Evidence, a.Evidence), cmp.Compare(a.Since, b.Since))
	})
	first = rest[0]
	remark := ", which may be harmless"
	if first.Evidence != MayBeHarmless {
		remark = ""
		rest = slices.DeleteFunc(rest, func(h Hang) bool { return h.Evidence == MayBeHarmless })
	}

	for shown := 0; shown < maxHangs && len(rest) > 0; shown++ {
		example := rest[0]
		isAlike := func(h Hang) bool { return cmp.Or(h.Place, h.Lines[0]) == cmp.Or(example.Place, example.Lines[0]) }
		var servers []string
		for _, h := range rest {
			if isAlike(h) {
				servers = append(servers, fmt.Sprintf("%s since %s", h.Server, h.Since))
			}
		}
		rest = slices.DeleteFunc(rest, isAlike)
		text += "\n    on " + strings.Join(servers, ", ") + remark + ":"
		text += strings.ReplaceAll("\n"+strings.Join(example.Lines, "\n"), "\n", "\n      ")
	}
	return text, first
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
