package programs

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/node"
)

// Log holds regular expressions for the lines of a program's standard output and error. All are optional.
//
// A pattern that does not fit the output can turn its check off, or make a correct server fail. So the summary of a
// hunt names such a pattern if it has never matched, and so does a violation that it can have caused.
type Log struct {
	// Leads matches when the server becomes the leader. Its first group is the term: `became leader at term (\d+)`.
	// With it, faults can aim at the leader, and two leaders of one term are a violation. If Leads has no group, the
	// leaders of a run are numbered in the order of their lines, and that check is off.
	//
	// Follows matches when the server does not lead any more, and needs Leads. With it, hunts also measure how long two
	// servers lead at once; see Cluster.LeaderOverlap. Without it, a server counts as the leader until it stops, or
	// until another one leads a later term.
	Leads, Follows string
	// Applied matches when the server applies an entry. Its groups are the index and the entry: `applied (\d+): (.*)`.
	// Different entries at one index are a violation.
	Applied string
	// State matches a checksum of the state machine. Its groups are the index up to which the server has applied, and
	// the checksum: `applied (\d+).* state (\w+)`. Different checksums at one index are a violation.
	State string
	// NoOp matches when the server passes a position without a command, such as the first entry of a leader. Restored
	// matches when it has loaded a snapshot, from its disk or from a peer. The group of each is the index.
	//
	// With either, the log must show each position that the server applies or passes, also after a restart. Then it is
	// a violation to skip or repeat a position, and to lack one long after the last fault. State, NoOp and Restored
	// need Applied. A line counts for State, and for the first of Restored, NoOp and Applied that it matches.
	NoOp, Restored string
	// Members matches the membership that a server uses. Its groups are the index of a committed entry, and the members
	// as of that entry in a fixed order: `members at (\d+): (.*)`. Different members at one index are a violation.
	// If they are given by their host names, a server that the latest match leaves out need not catch up.
	Members string
	// Exits matches a line after which the server may exit, such as `removed from the cluster`; it is then started
	// again. Any later exit of that process is accepted; unlike with Program.MayExit, none before the line is.
	Exits string
	// Show matches the lines that appear in stories. The default matches words such as "fatal" and "corrupt".
	Show string
	// Marks maps the names of marks to the lines that record them. Faults can wait for a mark, scenarios can want it,
	// and known findings can require it. A pattern that begins with "^--- " can also match the lines that the log has
	// before a start, such as "--- the power loss undid the rename of data/new to data/values".
	Marks map[string]string
}

const defaultShow = `(?i)\b(panic|fatal|corrupt)|\berror\b([^"=]|",|$)`

// compilePattern compiles the pattern of an optional field. It returns nil for "".
func compilePattern(text string) (*regexp.Regexp, error) {
	if text == "" {
		return nil, nil
	}
	return regexp.Compile(text)
}

// compile checks the patterns, and returns them in compiled form.
func (l Log) compile() (node.Patterns, error) {
	var errs []error
	if l.Leads == "" && l.Follows != "" {
		errs = append(errs, errors.New("want Log.Leads with Log.Follows"))
	}
	if l.Applied == "" && l.State+l.NoOp+l.Restored != "" {
		errs = append(errs, errors.New("want Log.Applied with Log.State, Log.NoOp or Log.Restored"))
	}
	pattern := func(field, text string, groups int) *regexp.Regexp {
		re, err := compilePattern(text)
		if re != nil && re.NumSubexp() < groups {
			err = fmt.Errorf("`%s` has %d groups, want %d", text, re.NumSubexp(), groups)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("in Log.%s: %w", field, err))
		}
		return re
	}
	patterns := node.Patterns{
		Leads: pattern("Leads", l.Leads, 0), Follows: pattern("Follows", l.Follows, 0),
		Applied: pattern("Applied", l.Applied, 2), Show: pattern("Show", cmp.Or(l.Show, defaultShow), 0),
		State: pattern("State", l.State, 2), NoOp: pattern("NoOp", l.NoOp, 1),
		Restored: pattern("Restored", l.Restored, 1), Exits: pattern("Exits", l.Exits, 0),
		Members: pattern("Members", l.Members, 2),
	}
	for _, name := range slices.Sorted(maps.Keys(l.Marks)) {
		text := l.Marks[name]
		if text == "" || !isWord(name) {
			errs = append(errs, fmt.Errorf("in Log.Marks[%q]: want a lowercase name and a pattern", name))
		}
		patterns.Marks = append(patterns.Marks, node.Mark{Name: name, Pattern: pattern("Marks", text, 0)})
	}
	return patterns, errors.Join(errs...)
}

// checkLeaderOverlap returns an error if Cluster.LeaderOverlap cannot be checked.
func (b *blueprint) checkLeaderOverlap(bound time.Duration) error {
	showsLeaders := func(p *compiled) bool { return p != nil && p.Log.Leads != "" }
	hidesStepDowns := func(p *compiled) bool { return showsLeaders(p) && p.Log.Follows == "" }
	switch {
	case bound == 0:
	case bound < time.Millisecond:
		return fmt.Errorf("want LeaderOverlap of at least 1ms, such as 5 * time.Second, not %v", bound)
	case !slices.ContainsFunc(b.all, showsLeaders) || slices.ContainsFunc(b.all, hidesStepDowns):
		return errors.New("want Log.Leads and Log.Follows with LeaderOverlap")
	}
	return nil
}

// readLogs adds to y the views that the log patterns of the programs allow.
func (b *blueprint) readLogs(y *harness.System) {
	partial := slices.ContainsFunc(b.serverPrograms(), func(p *compiled) bool {
		return p.patterns.NoOp == nil && p.patterns.Restored == nil
	})
	for _, p := range b.all {
		if leads := p.patterns.Leads; leads != nil && leads.NumSubexp() == 0 {
			b.leaders = node.LeadersWithoutTerms
			y.Protocol.Reign = "reign"
		} else if leads != nil {
			b.leaders = max(b.leaders, node.LeadersWithTerms)
		}
		if p.patterns.Applied != nil {
			y.Decisions = checker.Decisions{Of: node.Applied, Partial: partial}
		}
	}
}
