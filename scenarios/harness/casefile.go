package harness

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/txtar"

	"schism/nemesis"
	"schism/sim"
	"schism/sim/printable"
)

// CaseSchema is the version of the text format of cases. Cases with another version are refused.
const CaseSchema = 1

// MaxCaseBytes is the size of the longest case that ParseCase reads, in bytes.
const MaxCaseBytes = 16 << 20

// maxPins is the greatest number of pins in a case. maxShownCheckpoints is the greatest number of checkpoints that a
// case prints.
const (
	maxPins             = 100_000
	maxShownCheckpoints = 64
)

// The files in the archive that is the text of a case.
const (
	fileCase     = "case"
	fileWorkload = "workload"
	fileSchedule = "schedule"
	filePins     = "pins"
	fileStory    = "story"
)

// Text returns the case as a txtar archive with a file for its parameters and its expected result, and one each for the
// workload, the schedule, the pins and the story. ParseCase reads it back.
func (c *Case) Text() []byte {
	a := &txtar.Archive{Comment: []byte(c.Name() + ": " + c.Expect + "\n")}
	add := func(name, text string) {
		a.Files = append(a.Files, txtar.File{Name: name, Data: []byte(text)})
	}
	add(fileCase, c.head())
	add(fileWorkload, c.Workload.String())
	add(fileSchedule, c.Schedule.String())
	if len(c.Pins) > 0 {
		var b strings.Builder
		for _, p := range c.Pins {
			b.WriteString(p.String() + "\n")
		}
		add(filePins, b.String())
	}
	if c.Story != "" {
		add(fileStory, c.Story)
	}
	return txtar.Format(a)
}

// FileName returns the usual name of the file for this case, such as "raft-kv-canary-7.txtar".
func (c *Case) FileName() string {
	return c.RunName() + CaseExtension
}

// RunName returns FileName without the extension, such as "raft-kv-canary-7". It is exported for schism's own packages
// only.
func (c *Case) RunName() string {
	return fmt.Sprintf("%s-%d", strings.ReplaceAll(c.Scenario.Name, "/", "-"), c.Seed)
}

// TestSnippet returns the source of a Go test that replays the case from the given file.
func (c *Case) TestSnippet(file string) string {
	return fmt.Sprintf("func TestCase(t *testing.T) { scenarios.Replay(t, %q) }", file)
}

// head returns the parameters and the expected result of the case. Each line is a keyword and its value, such as
// "seed 7".
func (c *Case) head() string {
	var b strings.Builder
	line := func(word, format string, args ...any) { fmt.Fprintf(&b, word+" "+format+"\n", args...) }
	line("schema", "%d", CaseSchema)
	line("scenario", "%s", c.Scenario.Name)
	line("seed", "%d", c.Seed)
	line("servers", "%d", c.Servers)
	line("world", "%s", WholeLink(c.Network))
	line("world", "%s", WholeDisk(c.Disk))
	line("probe", "%v", c.Probe)
	if c.SnapshotEvery > 0 {
		line("snapshot-every", "%d", c.SnapshotEvery)
	}
	for _, s := range c.Settings {
		line("setting", "%s", s)
	}
	line("expect", "%s", c.Expect)
	line("events", "%d", c.Events)
	line("digest", "%s", c.Digest)
	for i, d := range c.Checkpoints[:min(len(c.Checkpoints), maxShownCheckpoints)] {
		line("checkpoint", "%d %s", (i+1)*sim.DefaultCheckpoint, d)
	}
	for d, n := range c.Draws {
		if n > 0 {
			line("draws", "%s %d", sim.Decision(d), n)
		}
	}
	return b.String()
}

// WholeLink returns the fault that sets all properties of all links to those of l. A case prints its network like this.
// It is exported for schism's own packages only.
func WholeLink(l sim.Link) nemesis.SetLinks {
	return nemesis.SetLinks{From: nemesis.Everyone, To: nemesis.Everyone, Link: l, None: ^nemesis.LinkFields(0)}
}

// WholeDisk returns the fault that sets all properties of all disks to those of d. A case prints its disks like this.
// It is exported for schism's own packages only.
func WholeDisk(d sim.DiskProfile) nemesis.SetDisk {
	return nemesis.SetDisk{Target: nemesis.Everyone, Disk: d, None: ^nemesis.DiskFields(0)}
}

// ParseCase reads the text of a case, as [Case.Text] writes it. find returns the scenario of the given name; its error
// becomes that of ParseCase. The operations of the workload are read when the case is run, since only the system can
// parse them. To read cases of schism's own scenarios, use scenarios.ParseCase.
func ParseCase(data []byte, find func(name string) (*Scenario, error)) (*Case, error) {
	if len(data) > MaxCaseBytes {
		return nil, fmt.Errorf("case: %d bytes, more than %d", len(data), MaxCaseBytes)
	}
	files, err := archived(data)
	if err != nil {
		return nil, err
	}
	for _, name := range []string{fileCase, fileWorkload, fileSchedule} {
		if _, ok := files[name]; !ok {
			return nil, fmt.Errorf("case: no file %q: want an archive with %q, %q and %q", name, fileCase, fileWorkload,
				fileSchedule)
		}
	}
	c, err := parseHead(files[fileCase].inPlace(), find)
	if err != nil {
		return nil, err
	}
	c.workloadText = files[fileWorkload].inPlace()
	if c.Workload, err = ParseWorkload(c.workloadText); err != nil {
		return nil, fmt.Errorf("case: %w", err)
	}
	if c.Schedule, err = c.Names().ParseSchedule(files[fileSchedule].inPlace()); err != nil {
		return nil, fmt.Errorf("case: %w", err)
	}
	c.Pins, err = parsePins(files[filePins].inPlace())
	c.Story = files[fileStory].text
	return c, err
}

// parsePins reads one pin from each line.
func parsePins(text string) ([]sim.Pin, error) {
	var pins []sim.Pin
	number := 0
	for line := range strings.Lines(text) {
		number++
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		p, err := sim.ParsePin(line)
		if err != nil {
			return nil, fmt.Errorf("case: line %d: %w", number, err)
		}
		if pins = append(pins, p); len(pins) > maxPins {
			return nil, fmt.Errorf("case: more than %d pins", maxPins)
		}
	}
	return pins, nil
}

// parseHead reads the text that Case.head writes.
func parseHead(text string, find func(name string) (*Scenario, error)) (*Case, error) {
	c := &Case{Probe: true}
	seen := make(map[string]bool)
	number := 0
	for line := range strings.Lines(text) {
		number++
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		word, value := cutWord(line)
		word = strings.ToLower(word)
		read, known := headWords[word]
		switch {
		case !known:
			return nil, fmt.Errorf("case: line %d: unknown word %s", number, printable.Excerpt(word))
		case c.Scenario == nil && word != "schema" && word != "scenario":
			return nil, fmt.Errorf("case: line %d: want the scenario before %q", number, word)
		case seen[word] && !strings.Contains("world setting checkpoint draws", word):
			return nil, fmt.Errorf("case: line %d: a second %q", number, word)
		}
		err := read(c, value)
		if word == "scenario" {
			err = headScenario(c, value, find)
		}
		if err != nil {
			return nil, fmt.Errorf("case: line %d: %w", number, err)
		}
		seen[word] = true
	}
	for _, word := range []string{"schema", "scenario", "seed", "expect", "digest"} {
		if !seen[word] {
			return nil, fmt.Errorf("case: the line with the %s is missing", word)
		}
	}
	return c, nil
}

// headWords has, for each keyword, the function that parses its value.
var headWords = map[string]func(c *Case, value string) error{
	"schema": func(_ *Case, value string) error {
		if value != strconv.Itoa(CaseSchema) {
			return fmt.Errorf("schema: want %d, not %s", CaseSchema, printable.Excerpt(value))
		}
		return nil
	},
	"scenario": func(*Case, string) error { return nil }, // see parseHead
	"seed":     headNumber(func(c *Case) *uint64 { return &c.Seed }),
	"servers":  headServers,
	"world":    headWorld,
	"probe":    headProbe,
	"expect":   headExpect,

	"snapshot-every": headSnapshotEvery,
	"setting":        headSetting,
	"events":         headNumber(func(c *Case) *uint64 { return &c.Events }),
	"digest":         func(c *Case, value string) (err error) { c.Digest, err = sim.ParseDigest(value); return err },
	"checkpoint":     headCheckpoint,
	"draws":          headDraws,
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

func headScenario(c *Case, value string, find func(name string) (*Scenario, error)) error {
	s, err := find(value)
	if err != nil {
		return err
	}
	c.Scenario, c.Servers, c.Network, c.Disk = s, s.Servers, s.Network, s.Disk
	return nil
}

func headServers(c *Case, value string) error {
	most := c.Scenario.mostServers()
	n, err := strconv.Atoi(value)
	if err != nil || n < 1 || n > most {
		return fmt.Errorf("servers: want 1 to %d, not %s", most, printable.Excerpt(value))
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

func headExpect(c *Case, value string) error {
	if value == "" || len(value) > maxID || strings.ContainsAny(value, " \t") || printable.Text(value) != value {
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

// CaseExtension is the extension of the names of case files.
const CaseExtension = ".txtar"
