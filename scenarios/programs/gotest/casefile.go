package gotest

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"schism/scenarios/internal/cases/casetext"
	"schism/scenarios/internal/cases/sites"
	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/programs/internal/node"
	"schism/sim/printable"
)

// The first two versions of the format of a case differ in their symptoms; see [symptom]. The third can have a hold.
const countedSchema, drawnSchema, caseSchema = "1", "2", "3"

// maxVariants bounds the number of variants that a file may ask for.
const maxVariants = 1_000_000

// unsimulated is the kind of the symptom in a [record].
const unsimulated kind = "not simulated"

// repeatedKeywords lists the keywords that may have several lines.
var repeatedKeywords = []string{"after", "flag", "needs"}

// The files in the archive of a case.
const fileCase, fileStory = "case", "story"

// caseFile is the content of a saved case. The package's documentation describes its text.
type caseFile struct {
	// test is the full name of the test or subtest.
	test string
	// fixed is set in a regression case, and not in a known failure.
	fixed   bool
	symptom symptom
	// seed, date, run, skip and flags are those with which the failure was found. run is "" for a whole test.
	seed      uint64
	date      time.Time
	run, skip string
	flags     []string
	variants  int
	needs     []need
	// hold is that of the seed. The seed alone does not give it, since the list of holds changes with the code.
	hold savedHold
	// rate is the pass rate of the test in the call that has saved the case.
	rate passRate
	// story describes the failure for readers.
	story string
	// comments holds the lines that begin with #, and others the user's own parts of the archive.
	comments []string
	others   []txtar.File
}

// need is an interruption that a failure has needed.
type need struct {
	// delay is 0 for a switch. timer is set for a switch at which a timer has fired.
	delay time.Duration
	timer bool
	// pass counts from 1 the scheduling points that all goroutines have passed in its line.
	pass int64
	site
}

func (n need) String() string {
	what := "switch"
	if n.timer {
		what = "timer"
	} else if n.delay > 0 {
		what = "delay " + n.delay.String()
	}
	return fmt.Sprint(what, " pass ", n.pass, " ", n.site)
}

// state returns the word for c.fixed.
func (c *caseFile) state() string {
	if c.fixed {
		return "fixed"
	}
	return "known"
}

// text returns the archive that parseCase reads.
func (c *caseFile) text() []byte {
	lines := slices.Clone(c.comments)
	add := func(keyword string, value any) {
		if value != "" {
			lines = append(lines, fmt.Sprint(keyword, " ", value))
		}
	}
	if c.symptom.isCounted {
		add("schema", countedSchema)
	} else {
		add("schema", caseSchema)
	}
	add("test", c.test)
	add("state", c.state())
	add("symptom", c.symptom)
	for statement := range strings.SplitSeq(c.symptom.after, "\n") {
		add("after", statement)
	}
	if message := c.symptom.message; message != anyWords {
		lines = append(lines, strings.TrimSpace("message "+string(message)))
	}
	if c.symptom.kind != unsimulated {
		add("seed", c.seed)
		add("date", c.date.Format(time.DateOnly))
		add("hold", c.hold.String())
		add("run", quoteIfNeeded(c.run))
		add("skip", quoteIfNeeded(c.skip))
		for _, flag := range c.flags {
			add("flag", quoteIfNeeded(flag))
		}
		if c.rate.passed > 0 {
			add("passed", c.rate)
		}
		add("variants", c.variants)
		for _, n := range c.needs {
			add("needs", n)
		}
	}
	a := &txtar.Archive{Comment: []byte("A case of schism test.\n")}
	a.Files = append(a.Files, txtar.File{Name: fileCase, Data: []byte(strings.Join(lines, "\n"))})
	if c.story != "" {
		a.Files = append(a.Files, txtar.File{Name: fileStory, Data: casetext.Prose(c.story)})
	}
	a.Files = append(a.Files, c.others...)
	return txtar.Format(a)
}

// adopt gives c the comments and parts that the user has added to another case. It reports whether c has lacked any.
func (c *caseFile) adopt(other *caseFile) bool {
	before := len(c.comments) + len(c.others)
	own := c.comments
	for _, comment := range other.comments {
		if !slices.Contains(own, comment) {
			c.comments = append(c.comments, comment)
		}
	}
	for _, part := range other.others {
		isEqual := func(f txtar.File) bool { return f.Name == part.Name && bytes.Equal(f.Data, part.Data) }
		if !slices.ContainsFunc(c.others, isEqual) {
			c.others = append(c.others, part)
		}
	}
	return len(c.comments)+len(c.others) > before
}

// quoteIfNeeded quotes a value that would not survive as the rest of a line.
func quoteIfNeeded(value string) string {
	if strings.HasPrefix(value, `"`) || sites.SingleSpaced(value) != value {
		return strconv.Quote(value)
	}
	return value
}

func unquoteIfNeeded(value string) (string, error) {
	if strings.HasPrefix(value, `"`) {
		return strconv.Unquote(value)
	}
	return value, nil
}

// parseCase reads a case. An error begins with the number of its line.
func parseCase(data []byte) (*caseFile, error) {
	a, err := casetext.Parse(data, nil)
	if e, ok := errors.AsType[*casetext.LineError](err); ok {
		return nil, fmt.Errorf("%d: %s", e.Line, e.Reason)
	}
	first := 1 + bytes.Count(a.Comment, []byte("\n"))
	if len(a.Files) == 0 || a.Files[0].Name != fileCase {
		return nil, fmt.Errorf("%d: want the line -- case --", first)
	}
	c := &caseFile{symptom: symptom{message: anyWords}, date: node.EpochDate(), variants: defaultVariants}
	number := first
	for i, f := range a.Files {
		switch {
		case i == 0:
		case f.Name == fileCase:
			return nil, fmt.Errorf("%d: a second part %q", number, fileCase)
		case f.Name == fileStory && c.story == "":
			c.story = string(f.Data)
		default:
			c.others = append(c.others, f)
		}
		number += 1 + bytes.Count(f.Data, []byte("\n"))
	}
	if err := c.parseLines(string(a.Files[0].Data), first); err != nil {
		return nil, err
	}
	return c, nil
}

// parseLines reads the part "case", which follows the line with the given number.
func (c *caseFile) parseLines(text string, number int) error {
	seen := map[string]int{}
	for line := range strings.Lines(text) {
		number++
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		keyword := strings.Fields(line)[0]
		if strings.HasPrefix(keyword, "#") {
			c.comments = append(c.comments, line)
			continue
		}
		if seen[keyword] != 0 && !slices.Contains(repeatedKeywords, keyword) {
			return fmt.Errorf("%d: a second %q, after that in line %d", number, keyword, seen[keyword])
		}
		if err := c.parseLine(keyword, strings.TrimSpace(line[len(keyword):])); err != nil {
			return fmt.Errorf("%d: %w, not %s", number, err, printable.Excerpt(line))
		}
		seen[keyword] = number
	}
	for _, keyword := range []string{"schema", "test", "state", "symptom", "seed"} {
		if seen[keyword] == 0 && (keyword != "seed" || c.symptom.kind != unsimulated) {
			return fmt.Errorf("%d: the line %q is missing", number, keyword)
		}
	}
	if line := max(seen["after"], seen["message"]); line != 0 && c.symptom.isCounted {
		return fmt.Errorf("%d: this line needs schema 2", line)
	}
	if line := seen["hold"]; line != 0 && c.symptom.isCounted {
		return fmt.Errorf("%d: this line needs schema 3", line)
	}
	if c.symptom.kind == unsimulated && (c.fixed || seen["needs"] != 0) {
		return fmt.Errorf("%d: a test that is not simulated has \"state known\", and no needs", seen["symptom"])
	}
	return nil
}

func (c *caseFile) parseLine(keyword, value string) (err error) {
	want := func(ok bool, example string) error {
		if ok {
			return nil
		}
		return errors.New("want " + example)
	}
	switch keyword {
	case "schema":
		c.symptom.isCounted = value == countedSchema
		isKnown := value == countedSchema || value == drawnSchema || value == caseSchema
		return want(isKnown, "schema 1, 2 or 3; a later one needs a later schism")
	case "test":
		c.test = value
		return want(value != "" && !strings.Contains(value, " "), "a name such as TestGet/empty")
	case "state":
		c.fixed = value == "fixed"
		return want(value == c.state(), `"state known" or "state fixed"`)
	case "symptom":
		return want(c.symptom.parse(sites.SingleSpaced(value)),
			`a symptom such as "a panic in Cache.Get at close(c.done)"`)
	case "after":
		c.symptom.after = strings.TrimPrefix(c.symptom.after+"\n"+sites.SingleSpaced(value), "\n")
		return want(value != "", "a statement")
	case "message":
		c.symptom.message = gist(sites.SingleSpaced(value))
	case "seed":
		c.seed, err = strconv.ParseUint(value, 10, 64)
		return want(err == nil, "a whole number")
	case "date":
		c.date, err = node.ParseDate(value)
		return want(err == nil, "a date such as 2027-01-15")
	case "hold":
		hold, ok := parseHold(sites.SingleSpaced(value))
		c.hold = hold
		return want(ok, `a hold such as "goroutine 2 pass 1 in Cache.Get at c.mu.Lock()"`)
	case "run":
		c.run, err = unquoteIfNeeded(value)
		return want(err == nil && new(pattern).set(c.run) == nil, "a value of -run")
	case "skip":
		c.skip, err = unquoteIfNeeded(value)
		return want(err == nil && new(pattern).set(c.skip) == nil, "a value of -skip")
	case "flag":
		flag, err := unquoteIfNeeded(value)
		c.flags = append(c.flags, flag)
		return want(err == nil && flag != "", "a flag such as -race")
	case "passed":
		rate, ok := parsePassRate(sites.SingleSpaced(value))
		c.rate = rate
		return want(ok, `a count such as "9 of 10 seeds"`)
	case "variants":
		c.variants, err = strconv.Atoi(value)
		return want(err == nil && 0 < c.variants && c.variants <= maxVariants, "a number from 1 to a million")
	case "needs":
		n, ok := parseNeed(sites.SingleSpaced(value))
		c.needs = append(c.needs, n)
		return want(ok, `"switch", "timer" or "delay 5ms", and a place such as "pass 1 in Cache.Get at c.mu.Lock()"`)
	default:
		return want(false, "schema, test, state, symptom, after, message, seed, date, hold, run, skip, flag, "+
			"passed, variants or needs")
	}
	return nil
}

func (s *symptom) parse(text string) (ok bool) {
	for _, k := range []kind{assertion, dataRace, crash, deadlock, hang, leak, unsimulated} {
		if rest, found := strings.CutPrefix(text+" ", string(k)+" "); found {
			s.kind = k
			s.site, ok = sites.Parse(strings.TrimSpace(rest))
		}
	}
	return ok
}

func parseNeed(text string) (n need, ok bool) {
	what, rest, _ := strings.Cut(text, " pass ")
	pass, place, _ := strings.Cut(rest, " ")
	n.timer = what == "timer"
	if duration, isDelay := strings.CutPrefix(what, "delay "); isDelay {
		n.delay, _ = time.ParseDuration(duration)
	}
	isKnown := what == "switch" || n.timer || interruptions.Overtake <= n.delay && n.delay <= time.Hour
	number, err := strconv.ParseInt(pass, 10, 32)
	n.pass = number
	n.site, ok = sites.Parse(place)
	return n, ok && isKnown && err == nil && n.pass > 0 && n.Function != ""
}
