package harness

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"schism/scenarios/internal/cases/casetext"
	"schism/scenarios/internal/clients/checklist"
	"schism/sim"
	"schism/sim/printable"
)

// The parts of a case file that hold its guard.
const (
	// originalDir is the prefix of the files of Guard.Original.
	originalDir = "original/"
	// fileFailure holds Guard.Story once it differs from the story of the case.
	fileFailure = "failure/story"
)

// head returns the lines of g in the head of a case.
func (g *Guard) head() string {
	var b strings.Builder
	fmt.Fprintf(&b, "guards %s\n", g.Violation)
	if g.Aborted {
		b.WriteString("shrinking aborted\n")
	}
	if g.Assumed != nil {
		fmt.Fprintln(&b, wordAssumes, *g.Assumed)
	}
	for _, check := range g.Checks {
		fmt.Fprintf(&b, "needs check %s\n", check)
	}
	if g.Faults > 0 {
		fmt.Fprintf(&b, "needs faults %d\n", g.Faults)
	}
	if g.Unclaimed != 0 {
		fmt.Fprintf(&b, "needs unclaimed %v\n", g.Unclaimed)
	}
	for _, mark := range g.Marks {
		fmt.Fprintf(&b, "needs mark %s\n", mark)
	}
	b.WriteString(electionsLine(wordElections, g.Elections))
	b.WriteString(electionsLine(wordOriginalElections, g.OriginalElections))
	return b.String()
}

// The keywords of Guard.Assumed, Guard.Elections and Guard.OriginalElections.
const (
	wordAssumes           = "assumes"
	wordElections         = "elections"
	wordOriginalElections = "original-elections"
)

// electionsLine returns a line such as "elections 461ms 1.174s", or "" if there are no times.
func electionsLine(word string, times []time.Duration) string {
	if len(times) == 0 {
		return ""
	}
	line := word
	for _, at := range times {
		line += " " + at.String()
	}
	return line + "\n"
}

func headElections(c *Case, value string) (err error) {
	c.guard().Elections, err = parseElections(value)
	return err
}

func headOriginalElections(c *Case, value string) (err error) {
	c.guard().OriginalElections, err = parseElections(value)
	return err
}

func parseElections(value string) (times []time.Duration, _ error) {
	previous := time.Duration(-1)
	for word := range strings.FieldsSeq(value) {
		at, err := time.ParseDuration(word)
		if err != nil || at <= previous || sim.Time(at) > sim.MaxTime || len(times) == maxElections {
			return nil, fmt.Errorf(`elections: want up to %d rising times, such as "461ms 1.2s", not %s`, maxElections,
				printable.Excerpt(value))
		}
		times = append(times, at)
		previous = at
	}
	return times, nil
}

// guardFiles returns the files of the archive that hold c.Guard.
func (c *Case) guardFiles() []txtar.File {
	var files []txtar.File
	if g := c.Guard; g.Story != "" && c.Expect != g.Violation {
		files = append(files, txtar.File{Name: fileFailure, Data: casetext.Prose(unitsInASCII(g.Story))})
	}
	if o := c.Guard.Original; o != nil {
		files = append(files, o.inputFiles(originalDir, o.parameters(c.omissible()))...)
	}
	return files
}

// parseGuardFiles reads the files that guardFiles writes.
func (c *Case) parseGuardFiles(files archive) error {
	g := c.Guard
	hasFacts := len(g.Elections)+len(g.OriginalElections) > 0 || g.Assumed != nil
	hasNeeds := len(g.Marks)+len(g.Checks)+g.Faults > 0
	if g.Violation == "" && hasFacts && !hasNeeds && !g.Aborted { // the user has deleted the rest of the guard
		c.Guard = nil
		return nil
	}
	if g.Violation == "" {
		return errors.New(`case: a line with "needs" requires one with "guards"`)
	}
	g.Marks = c.neededMarks(g.Marks) // earlier releases have stored symptoms too
	if g.Story = files.take(fileFailure).text; g.Story == "" && c.Expect == g.Violation {
		g.Story = c.Story
	}
	if !files.hasAny(originalDir+fileCase, originalDir+fileWorkload, originalDir+fileSchedule, originalDir+filePins) {
		return nil
	}
	g.Original = &Case{Probe: true}
	g.Original.setScenario(c.Scenario)
	return g.Original.parseInputs(files, c, nil)
}

// guard returns c.Guard for the parser, which creates it with its first line.
func (c *Case) guard() *Guard {
	if c.Guard == nil {
		c.Guard = new(Guard)
	}
	return c.Guard
}

func headGuards(c *Case, value string) error {
	if !isID(value) || strings.EqualFold(value, Clean) {
		return fmt.Errorf("guards: want the ID of a violation, not %s", printable.Excerpt(value))
	}
	c.guard().Violation = value
	return nil
}

func headAssumes(c *Case, value string) error {
	assumed := parseAssumptions(value)
	if !strings.EqualFold(value, assumed.String()) && assumed == 0 {
		return fmt.Errorf(`assumes: want "nothing", or words such as "unsynced", not %s`, printable.Excerpt(value))
	}
	c.guard().Assumed = &assumed
	return nil
}

func headShrinking(c *Case, value string) error {
	if !strings.EqualFold(value, "aborted") {
		return fmt.Errorf(`shrinking: want "aborted", not %s`, printable.Excerpt(value))
	}
	c.guard().Aborted = true
	return nil
}

func headNeeds(c *Case, value string) error {
	g := c.guard()
	kind, rest := cutWord(value)
	check, isCheck := checklist.Parse(rest)
	switch n, err := strconv.Atoi(rest); {
	case strings.EqualFold(kind, "faults") && err == nil && n >= 0:
		g.Faults = n
	case strings.EqualFold(kind, "unclaimed") && parseAssumptions(rest) != 0:
		g.Unclaimed |= parseAssumptions(rest)
	case strings.EqualFold(kind, "mark") && isOneLine(rest):
		g.Marks = append(g.Marks, rest)
	case strings.EqualFold(kind, "check") && isCheck && isOneLine(check.Name):
		g.Checks = append(g.Checks, check)
	default:
		return fmt.Errorf(`needs: want "faults 2", "mark leader-elected" or "check System.Judge", not %s`,
			printable.Excerpt(value))
	}
	return nil
}
