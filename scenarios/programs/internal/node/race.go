package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/stacks"
	"schism/sim"
	"schism/sim/lazyregexp"
)

// access is one of the two accesses of a data race.
type access struct {
	// kind is "read" or "write".
	kind  string
	stack stack
}

var (
	// library matches a place in the standard library, whose first directory has no dot. So has a module such as
	// "server", which is why the directories are listed.
	library = lazyregexp.New(`^(bufio|bytes|compress|container|context|crypto|database|encoding|fmt|hash|io|iter|` +
		`log|maps|math|net|os|reflect|regexp|slices|sort|strconv|strings|sync|syscall|text|time|vendor)/`)
	// assignment matches a statement such as s.n++ or m[k] = v. Its group is the last name of the target.
	assignment = lazyregexp.New(`^\s*\*?(?:\S+?\.)??(\w+)(?:\[.*?\])?(?:\+\+|--| (?:[-+*/%&|^]|<<|>>|&\^)?= )`)
)

// own returns the stack from the innermost function of the program, which has made the access directly or through the
// library.
func (a access) own() stack {
	first := slices.IndexFunc(a.stack, func(f frame) bool { return !library.MatchString(f.File) })
	return a.stack[max(first, 0):]
}

func (a access) culprit() string { return a.own().culprit() }

// line returns the frame of the culprit.
func (a access) line() frame {
	f, _ := a.own().deciding()
	return f
}

// variable returns the name to which the statement of a write assigns, or "" if it writes in a call.
func (a access) variable(linesOf func(file string) []string) string {
	f := a.line()
	lines := linesOf(f.File)
	if f.Line < 1 || f.Line > len(lines) || f != a.stack[0] {
		return ""
	}
	if m := assignment.FindStringSubmatch(lines[f.Line-1]); m != nil {
		return m[1]
	}
	return ""
}

// identifyRace sets the identity of the violation v for two accesses. It does not depend on their order, which the
// schedule decides: the ID and the place are those of the writer, or of the first of two in sorted order.
//
// If two functions both read and write a variable, the detector sees the read of the later one, so either can be the
// writer. The ID must stay, since cases and known findings hold it. The subkind therefore has the variable and both
// functions, by which hunts join such races.
func identifyRace(v *sim.Violation, a, b access, linesOf func(file string) []string) {
	writer, other := a, b
	byName := cmp.Or(cmp.Compare(a.culprit(), b.culprit()), stacks.Compare(a.line(), b.line()))
	if cmp.Or(cmp.Compare(b.kind, a.kind), byName) > 0 {
		writer, other = b, a
	}
	v.ID = "data-race:" + writer.culprit()
	v.Place = writer.line().Place()
	v.Source = sourceAt(writer.line(), linesOf)
	v.OtherSource = sourceAt(other.line(), linesOf)
	if v.OtherSource != "" {
		v.Detail += "\n  the write races with: " + v.OtherSource
	}

	if name := writer.variable(linesOf); name != "" {
		functions := slices.Compact([]string{min(a.culprit(), b.culprit()), max(a.culprit(), b.culprit())})
		v.Subkind = name + " in " + strings.Join(functions, " and ")
	}
}

// raced reports whether the output of the race detector has a race. If so, it ends the run, after it has taken the log
// from the answer of the step.
func (p *process) raced(report string, answer wire.Frame) bool {
	if report == "" {
		return false
	}
	races := stacks.ParseRaces(report)
	if len(races) == 0 || len(races[0]) < 2 {
		return false
	}
	for r := range answer.Records() {
		if r.Op == wire.Log {
			p.logged(r)
		}
	}
	p.save(strings.Replace(report, wire.DiskErrorLine, "", 1))

	later := access{races[0][0].Kind, withoutMachinery(races[0][0].Frames)}
	earlier := access{races[0][1].Kind, withoutMachinery(races[0][1].Frames)}
	reason := fmt.Sprintf("a data race: this %s%s\n  is not ordered after this %s%s", later.kind, later.stack,
		earlier.kind, earlier.stack)
	v := p.violation("", reason, nil)
	identifyRace(v, later, earlier, p.program.Binary.SourceLines)
	p.failWith(v, reason)
	return true
}
