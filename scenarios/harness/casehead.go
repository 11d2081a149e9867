package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/cases/casetext"
	"schism/sim"
	"schism/sim/printable"
)

// repeatedWords are the keywords that may have several lines. parameterWords are those of Case.parameters.
var (
	repeatedWords  = []string{"world", "setting", "constant", "checkpoint", "draws", "needs", wordWithSetting}
	parameterWords = []string{"seed", "servers", "world", "probe", "snapshot-every", "setting"}
)

// parseHead reads the text that Case.head writes, or, if find is nil, that of Case.parameters.
func (c *Case) parseHead(text string, find func(name string) (*Scenario, error)) error {
	seen := map[string]bool{"schema": find == nil, "scenario": find == nil}
	for number, line := range casetext.Lines(text) {
		word, value := cutWord(line)
		word = strings.ToLower(word)
		read, known := headWords[word]
		switch {
		case !known:
			return fmt.Errorf("case: line %d: unknown word %s", number, printable.Excerpt(word))
		case find == nil && !slices.Contains(parameterWords, word):
			return fmt.Errorf("case: line %d: %q does not belong to the original run", number, word)
		case c.Scenario == nil && !slices.Contains([]string{"schema", "simulator", "scenario"}, word):
			return fmt.Errorf("case: line %d: want the scenario before %q", number, word)
		case seen[word] && !slices.Contains(repeatedWords, word):
			return fmt.Errorf("case: line %d: a second %q", number, word)
		}
		err := read(c, value)
		if word == "scenario" {
			err = headScenario(c, value, text, find)
		}
		if err != nil {
			return fmt.Errorf("case: line %d: %w", number, err)
		}
		seen[word] = true
	}
	for _, word := range []string{"schema", "scenario", "seed"} {
		if !seen[word] {
			return fmt.Errorf("case: the line with the %s is missing", word)
		}
	}
	return nil
}

// headWords has, for each keyword, the function that parses its value.
var headWords = map[string]func(c *Case, value string) error{
	"schema":    headSchema,
	"simulator": headSimulator,
	"scenario":  func(*Case, string) error { return nil }, // see parseHead
	"seed":      headNumber(func(c *Case) *uint64 { return &c.Seed }),
	"servers":   headServers,
	"clients":   headClients,
	"settle":    headSettle,
	"constant":  headConstant,
	"world":     headWorld,
	"probe":     headProbe,
	"expect":    headExpect,
	"guards":    headGuards,
	"needs":     headNeeds,
	"build":     func(c *Case, value string) error { c.Build = value; return nil },
	"fields":    func(c *Case, value string) error { c.fields = strings.Fields(value); return nil },
	"open":      func(c *Case, value string) error { c.open = strings.Fields(value); return nil },
	"source":    func(c *Case, value string) error { c.source = value; return nil },

	wordWithServers:  func(*Case, string) error { return nil }, // see headScenario
	wordWithFaults:   func(*Case, string) error { return nil },
	wordWithout:      func(*Case, string) error { return nil },
	wordPast:         func(*Case, string) error { return nil },
	wordWithSetting:  func(*Case, string) error { return nil },
	"arguments":      func(c *Case, value string) error { c.arguments = value; return nil },
	"shrinking":      headShrinking,
	"snapshot-every": headSnapshotEvery,
	"setting":        headSetting,
	"events":         headNumber(func(c *Case) *uint64 { return &c.Events }),
	"digest":         func(c *Case, value string) (err error) { c.Digest, err = sim.ParseDigest(value); return err },
	"checkpoint":     headCheckpoint,
	"draws":          headDraws,

	wordFailedIn:          func(c *Case, value string) error { c.FailedIn = cmp.Or(value, "its test"); return nil },
	wordWrongAnswer:       func(c *Case, value string) error { c.WrongAnswer = value; return nil },
	wordExitMessage:       func(c *Case, value string) error { c.ExitMessage = value; return nil },
	wordStartup:           headStartup,
	wordAssumes:           headAssumes,
	wordElections:         headElections,
	wordOriginalElections: headOriginalElections,
}

func headSchema(c *Case, value string) error {
	n, err := strconv.Atoi(value)
	if err != nil || n < 1 || n > CaseSchema {
		return fmt.Errorf("schema: want 1 to %d, not %s", CaseSchema, printable.Excerpt(value))
	}
	c.form.schema = n
	return nil
}

func headSimulator(c *Case, value string) error {
	n, err := strconv.Atoi(value)
	if err != nil || n < 0 {
		return fmt.Errorf("simulator: want a number from 0, not %s", printable.Excerpt(value))
	}
	c.Simulator = n
	c.form.isPrinted = true
	return nil
}

// headNumber returns a parser for a number, which it stores where field points.
func headNumber(field func(c *Case) *uint64) func(c *Case, value string) error {
	return func(c *Case, value string) (err error) {
		*field(c), err = headUint(value)
		return err
	}
}

// headUint reads a number of up to 64 bits.
func headUint(value string) (uint64, error) {
	n, err := strconv.ParseUint(value, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("want a number below 2^64, not %s", printable.Excerpt(value))
	}
	return n, nil
}

func headProbe(c *Case, value string) error {
	probe, err := strconv.ParseBool(value)
	if err != nil {
		return fmt.Errorf("probe: want true or false, not %s", printable.Excerpt(value))
	}
	c.Probe = probe
	return nil
}

func headScenario(c *Case, value, head string, find func(name string) (*Scenario, error)) error {
	s, err := find(value)
	if err == nil {
		s, err = s.asRecorded(head)
	}
	if err != nil {
		return err
	}
	c.setScenario(s)
	return nil
}

// setScenario sets the scenario of c, and the parameters whose defaults come from it.
func (c *Case) setScenario(s *Scenario) {
	c.Scenario, c.Servers, c.Network, c.Disk = s, s.Servers, s.Network, s.Disk
}

func headServers(c *Case, value string) error {
	n, err := strconv.Atoi(value)
	if err != nil || n < 1 {
		return fmt.Errorf("servers: want a number from 1, not %s", printable.Excerpt(value))
	}
	if n > c.Scenario.mostServers() {
		larger, err := c.Scenario.withSizes([]int{n})
		if err != nil {
			return fmt.Errorf("servers: %w", err)
		}
		c.Scenario = larger
	}
	c.Servers = n
	return nil
}

func headSnapshotEvery(c *Case, value string) error {
	n, err := strconv.Atoi(value)
	if err != nil || n < 1 {
		return fmt.Errorf("snapshot-every: want a number from 1, not %s", printable.Excerpt(value))
	}
	c.SnapshotEvery = n
	return nil
}

func headSetting(c *Case, value string) error {
	s, err := parseSetting(value)
	if slices.ContainsFunc(c.Settings, func(other Setting) bool { return other.Name == s.Name }) {
		err = fmt.Errorf("a second setting %s", printable.Excerpt(s.Name))
	}
	c.Settings = append(c.Settings, s)
	return err
}

// maxID is the length of the longest violation ID that a case may expect, in bytes. Ordinary IDs have about 20.
const maxID = 200

// isID reports whether text has the form of a violation's ID.
func isID(text string) bool { return isOneLine(text) && !strings.ContainsAny(text, " \t") }

func headExpect(c *Case, value string) error {
	if !isID(value) {
		return fmt.Errorf("expect: want %s, or the ID of a violation, not %s", Clean, printable.Excerpt(value))
	}
	if c.Expect = value; strings.EqualFold(value, Clean) {
		c.Expect = Clean
	}
	return nil
}

func headWorld(c *Case, value string) error {
	f, err := nemesis.ParseFault(value)
	if err != nil {
		return err
	}
	switch f := f.(type) {
	case nemesis.SetLinks:
		c.Network = f.Link
	case nemesis.SetDisk:
		c.Disk = f.Disk
	default:
		return fmt.Errorf("world: want links or disk, not %s", printable.Excerpt(value))
	}
	return nil
}

func headCheckpoint(c *Case, value string) error {
	at, digest := cutWord(value)
	if at != strconv.Itoa((len(c.Checkpoints)+1)*sim.DefaultCheckpoint) {
		return fmt.Errorf("checkpoint: want one every %d events, not %s", sim.DefaultCheckpoint, printable.Excerpt(at))
	}
	d, err := sim.ParseDigest(digest)
	c.Checkpoints = append(c.Checkpoints, d)
	return err
}

func headDraws(c *Case, value string) error {
	word, count := cutWord(value)
	d, ok := sim.ParseDecision(word)
	if word == sim.DecideUser.String() {
		d, ok = sim.DecideUser, true
	}
	if !ok {
		return fmt.Errorf("draws of an unknown decision %s", printable.Excerpt(word))
	}
	var err error
	c.Draws[d], err = headUint(count)
	return err
}
