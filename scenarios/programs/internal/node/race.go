package node

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/guest/wire"
)

// access is one of the two accesses of a data race.
type access struct {
	// kind is "read" or "write".
	kind  string
	stack stack
}

var (
	// accessPattern matches the head and the stack of an access in a report of the race detector:
	//
	//	Previous write at 0x00c000012345 by goroutine 7:
	//	  main.add()
	//	      example.org/sum/main.go:4 +0x2e
	accessPattern = regexp.MustCompile(`(?im)^(?:previous )?(?:atomic )?(read|write) at 0x.*:\n((?:.+\n)*)`)
	raceFrame     = regexp.MustCompile(`(?m)^  (\S.*)\(\)\n +(\S+:\d+)`)
	// library matches a place in the standard library, whose first directory has no dot. So has a module such as
	// "server", which is why the directories are listed.
	library = regexp.MustCompile(`^(bufio|bytes|compress|container|context|crypto|database|encoding|fmt|hash|io|iter|` +
		`log|maps|math|net|os|reflect|regexp|slices|sort|strconv|strings|sync|syscall|text|time|vendor)/`)
)

// parseRace returns the accesses of the first race in the output of the detector, the later one first.
func parseRace(report string) (accesses []access) {
	for _, m := range accessPattern.FindAllStringSubmatch(report, 2) {
		a := access{kind: strings.ToLower(m[1])}
		for _, f := range raceFrame.FindAllStringSubmatch(m[2], -1) {
			if !machinery.MatchString(f[1]) {
				a.stack = append(a.stack, frame{f[1], f[2]})
			}
		}
		accesses = append(accesses, a)
	}
	return accesses
}

// culprit returns the innermost function of the program that has made the access, directly or through the library.
func (a access) culprit() string {
	own := slices.IndexFunc(a.stack, func(f frame) bool { return !library.MatchString(f.place) })
	return a.stack[max(own, 0):].culprit()
}

// raced reports whether the output of the race detector has a race. If so, it ends the run, after it has taken the log
// from the answer of the step. The ID names the writer, or the first of two in sorted order, since shrinking may change
// which access comes first.
func (p *process) raced(report string, answer wire.Frame) bool {
	if report == "" {
		return false
	}
	accesses := parseRace(report)
	if len(accesses) < 2 {
		return false
	}
	for r := range answer.Records() {
		if r.Op == wire.Log {
			p.logged(r)
		}
	}
	p.save(strings.Replace(report, wire.DiskErrorLine, "", 1))
	writer := slices.MinFunc(accesses, func(a, b access) int {
		return cmp.Or(cmp.Compare(b.kind, a.kind), cmp.Compare(a.culprit(), b.culprit()))
	})
	later, earlier := accesses[0], accesses[1]
	p.fail("data-race:"+writer.culprit(), fmt.Sprintf("a data race: this %s%s\n  is not ordered after this %s",
		later.kind, later.stack, earlier.kind), earlier.stack)
	return true
}
