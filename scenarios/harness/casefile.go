package harness

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/rogpeppe/go-internal/txtar"

	"schism/nemesis"
	"schism/scenarios/internal/cases/casetext"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/runname"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/sim/printable"
)

// CaseSchema is the version of the text format of cases. Files of earlier schemas are translated while they are parsed,
// and later ones are refused.
const CaseSchema = 3

// Simulator is raised by each change of schism that alters runs. A case records it, to explain why its run differs
// from the saved one. The number never selects behaviour.
const Simulator = 4

// MaxCaseBytes is the size of the longest case that ParseCase reads, in bytes. A case may hold its faults four times:
// as a script and as a schedule, for its own run and for the original one.
const MaxCaseBytes = casetext.MaxBytes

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
	fileWaits    = "waits"

	fileInterruptions = "interruptions"
)

// Text returns the case as a txtar archive with a file for its parameters and its expected result, and files for the
// workload, the schedule, the pins, the story and the guard. ParseCase reads it back.
func (c *Case) Text() []byte {
	a := &txtar.Archive{Comment: []byte(runname.OfCase(c.Scenario.Name) + ": " + c.title() + "\n")}
	a.Files = c.inputFiles("", c.head())
	if c.Story != "" {
		a.Files = append(a.Files, txtar.File{Name: fileStory, Data: casetext.Prose(unitsInASCII(c.Story))})
	}
	if c.Guard != nil {
		a.Files = append(a.Files, c.guardFiles()...)
	}
	return txtar.Format(a)
}

// title returns the result of the case for its first line.
func (c *Case) title() string {
	if c.FailedIn != "" && (c.Expect == Clean || c.Expect == "") {
		return "a failed assertion"
	}
	return cmp.Or(c.Expect, "unsettled")
}

// checkSize returns an error if ParseCase would refuse the text of c for its size. Scripts and steps are refused before
// they get that large, but a scenario's own plan or workload has no bound.
func (c *Case) checkSize() error {
	// A regression case has two workloads, beside its faults and its story.
	const maxWorkloadBytes = MaxCaseBytes / 8

	schedule := c.Schedule.String()
	longest := 0
	for line := range strings.Lines(schedule) {
		longest = max(longest, len(line))
	}
	for _, part := range []struct {
		unit       string
		size, most int
	}{
		{"bytes in one fault", longest, nemesis.MaxFaultBytes},
		{"bytes of faults", len(schedule), nemesis.MaxScheduleBytes},
		{"faults", len(c.Schedule), nemesis.MaxScheduleEntries},
		{"clients", len(c.Workload), maxWorkloadClients},
		{"planned operations", c.Workload.Ops(), maxWorkloadLines},
		{"bytes of planned operations", len(c.Workload.String()), maxWorkloadBytes},
		{"pins", len(c.Pins), maxPins},
	} {
		if part.size > part.most {
			return fmt.Errorf("the run has %d %s, and a case can hold only %d", part.size, part.unit, part.most)
		}
	}
	return nil
}

// inputFiles returns the files that determine the run, with dir before their names. head is the text of the first.
func (c *Case) inputFiles(dir, head string) []txtar.File {
	files := []txtar.File{
		{Name: dir + fileCase, Data: []byte(head)},
		{Name: dir + fileWorkload, Data: []byte(workloadInASCII(c.Workload))},
		{Name: dir + fileSchedule, Data: []byte(scheduleInASCII(c.Places.Recorded(c.Schedule)))},
	}
	if len(c.Waits) > 0 {
		files = append(files, txtar.File{Name: dir + fileWaits, Data: []byte(c.Waits.String())})
	}
	if statements := c.Places.String(); statements != "" {
		files = append(files, txtar.File{Name: dir + fileStatements, Data: []byte(statements)})
	}
	if len(c.Pins) > 0 {
		files = append(files, txtar.File{Name: dir + filePins, Data: []byte(unitsInASCII(pinLines(c.Pins)))})
	}
	if c.Interruptions != nil {
		lines := strings.Join(c.Interruptions, "\n")
		files = append(files, txtar.File{Name: dir + fileInterruptions, Data: []byte(lines)})
	}
	return files
}

// FileName returns the usual name of the file for this case, such as "raft-kv-canary-7.txtar".
func (c *Case) FileName() string {
	return c.RunName() + CaseExtension
}

// TestSnippet returns the source of a Go test that replays the case from the given file.
func (c *Case) TestSnippet(file string) string {
	return fmt.Sprintf("func TestCase(t *testing.T) { scenarios.Replay(t, %q) }", file)
}

// head returns the parameters and the expected result of the case. Each line is a keyword and its value, such as
// "seed 7".
func (c *Case) head() string {
	text := fmt.Sprintf("schema %d\nsimulator %d\nscenario %s\n", CaseSchema, c.Simulator, c.Scenario.Name)
	text += changeLines(c.Scenario.changes) + c.parameters(c.omissible()) + c.scenarioLines()
	text += c.failedInLine()
	if c.Guard != nil {
		text += c.Guard.head()
	}
	if c.Expect != "" {
		text += c.expectation()
	}
	return text
}

// parameters returns the lines of the head that determine the run, without those of the omitted settings.
func (c *Case) parameters(omitted []Setting) string {
	var b strings.Builder
	line := func(word, format string, args ...any) { fmt.Fprintf(&b, word+" "+format+"\n", args...) }
	line("seed", "%d", c.Seed)
	line("servers", "%d", c.Servers)
	line("world", "%s", unitsInASCII(WholeLink(c.Network).String()))
	line("world", "%s", unitsInASCII(WholeDisk(c.Disk).String()))
	line("probe", "%v", c.Probe)
	if c.SnapshotEvery > 0 {
		line("snapshot-every", "%d", c.SnapshotEvery)
	}
	for _, s := range c.Settings {
		if first, _ := valueOf(omitted, s.Name); s.Value != first {
			line("setting", "%s", s)
		}
	}
	return b.String()
}

// The keywords of Case.WrongAnswer and Case.ExitMessage.
const wordWrongAnswer, wordExitMessage = "wrong-answer", "exit-message"

// exitMessageOf returns Case.ExitMessage for the run r. Hunts group exits by the same words.
func exitMessageOf(r *Report) string {
	if id := r.ID(); strings.HasPrefix(id, "exit:") || strings.HasPrefix(id, "panic:") {
		return strings.Join(strings.Fields(r.Violations[0].Subkind), " ")
	}
	return ""
}

// WrongAnswerOf returns Case.WrongAnswer for the run r. It is exported for schism's own packages only.
func WrongAnswerOf(r *Report) string {
	const maxBytes = 200
	if len(r.Violations) == 0 {
		return ""
	}
	answer := strings.Join(strings.Fields(printable.Text(r.Judged().Answer)), " ")
	if len(answer) > maxBytes { // a list grows at its end, which therefore stays
		answer = strings.ToValidUTF8(answer[:maxBytes/2]+"..."+answer[len(answer)-maxBytes/2:], "")
	}
	return answer
}

// expectation returns the lines of the head with the expected result.
func (c *Case) expectation() string {
	var b strings.Builder
	line := func(word, format string, args ...any) { fmt.Fprintf(&b, word+" "+format+"\n", args...) }
	line("expect", "%s", c.Expect)
	if c.WrongAnswer != "" && c.Expect != Clean {
		line(wordWrongAnswer, "%s", c.WrongAnswer)
	}
	if c.ExitMessage != "" && c.Expect != Clean {
		line(wordExitMessage, "%s", c.ExitMessage)
	}
	if build := strings.Join(strings.Fields(c.Build), " "); build != "" {
		line("build", "%s", build)
	}
	if c.source != "" && !c.Regression() {
		line("source", "%s", c.source)
	}
	if c.arguments != "" {
		line("arguments", "%s", c.arguments)
	}
	if c.fields != nil {
		line("fields", "%s", strings.Join(c.fields, " "))
	}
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

// ParseCase reads the text of a case in UTF-8, as [Case.Text] writes it. find returns the scenario of the given name;
// its error becomes that of ParseCase. The operations of the workload are read when the case is run, since only the
// system can parse them. To read cases of schism's own scenarios, use scenarios.ParseCase.
//
// If System.Startup has changed since the case was saved, the times of its faults move by the same amount.
func ParseCase(data []byte, find func(name string) (*Scenario, error)) (*Case, error) {
	var today *Scenario
	c, err := parseAsSaved(data, func(name string) (_ *Scenario, err error) {
		today, err = find(name)
		return today, err
	})
	if err != nil {
		return nil, casetext.WithEncoding(err, data)
	}
	c.followStartup(today.System.Startup)
	return c, nil
}

// parseAsSaved is ParseCase, but leaves the case at the times of its file.
func parseAsSaved(data []byte, find func(name string) (*Scenario, error)) (*Case, error) {
	if len(data) > MaxCaseBytes {
		return nil, fmt.Errorf("case: %d bytes, more than %d", len(data), MaxCaseBytes)
	}
	files, err := archived(data)
	if err != nil {
		return nil, err
	}
	c := &Case{Probe: true, isOfFile: true}
	if err := files.checkNames(); err != nil {
		return nil, err
	}
	sizes := savedSizes(files)
	findForCase := func(name string) (*Scenario, error) {
		s, err := find(name)
		if err != nil {
			return nil, err
		}
		return s.withFormerSizes(sizes), nil
	}
	if err := c.parseInputs(files, nil, findForCase); err != nil {
		return nil, err
	}
	c.Story = files.take(fileStory).text
	if c.Guard != nil {
		if err := c.parseGuardFiles(files); err != nil {
			return nil, err
		}
	}
	c.translateRuns()
	c.translateAssertion()
	c.Unread = files.names()
	return c, nil
}

// parseInputs reads the files that inputFiles writes. For an original run, whose scenario is already set, of is its
// case and find is nil.
func (c *Case) parseInputs(files archive, of *Case, find func(name string) (*Scenario, error)) (err error) {
	dir := ""
	if of != nil {
		dir = originalDir
	}

	// A schedule with calls replaces the workload, so only the schedule can tell whether that file is needed.
	lacksWorkload := dir == "" && !files.hasAny(fileWorkload)
	for _, name := range []string{fileCase, fileWorkload, fileSchedule} {
		if !files.hasAny(dir+name) && !(name == fileWorkload && lacksWorkload) {
			return fmt.Errorf("case: no file %q: want an archive with %q, %q and %q", dir+name, dir+fileCase,
				dir+fileWorkload, dir+fileSchedule)
		}
	}
	if err := c.parseHead(files.take(dir+fileCase).inPlace(), find); err != nil {
		return err
	}
	if err := c.translateHead(of); err != nil {
		return err
	}
	switch {
	case c.form.isHandwritten:
		c.adoptScale()
	case !c.form.isOlder():
		c.restoreOmitted(cmp.Or(of, c).omissible())
	}
	factor, err := c.timeScale()
	if err != nil {
		return fmt.Errorf("case: %w", err)
	}
	c.Scenario = c.Scenario.atScale(factor)
	c.workloadText = files.take(dir + fileWorkload).inPlace()
	if c.Workload, err = ParseWorkload(c.workloadText); err != nil {
		return fmt.Errorf("case: %w", err)
	}
	if c.Schedule, err = c.parseSchedule(files.take(dir+fileSchedule).inPlace(), c.form); err != nil {
		return fmt.Errorf("case: %w", err)
	}
	if lacksWorkload && !classify.HasCalls(c.Schedule) {
		return fmt.Errorf("case: no file %q; to write a case with the usual workload, use the subcommand save with "+
			"a scenario and --faults", fileWorkload)
	}
	for len(c.Workload) < c.Scenario.Clients && classify.HasCalls(c.Schedule) { // these clients are not idle
		c.Workload = append(c.Workload, nil)
	}
	if c.Waits, err = experiment.ParseWaits(files.take(dir + fileWaits).inPlace()); err != nil {
		return fmt.Errorf("case: %w", err)
	}
	if files.hasAny(dir + fileStatements) {
		if err := c.parseStatements(files.take(dir + fileStatements).inPlace()); err != nil {
			return err
		}
	}
	if files.hasAny(dir + fileInterruptions) {
		c.Interruptions = []string{} // with nil, the seed would draw them
		for _, line := range casetext.Lines(files.take(dir + fileInterruptions).text) {
			c.Interruptions = append(c.Interruptions, line)
		}
	}
	if c.Pins, err = parsePins(files.take(dir + filePins).inPlace()); err != nil || dir != "" {
		return err
	}

	if c.form.isHandwritten {
		c.adoptDefaults()
	}
	return nil
}

// parsePins reads one pin from each line.
func parsePins(text string) ([]sim.Pin, error) {
	var pins []sim.Pin
	for number, line := range casetext.Lines(text) {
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

// CaseExtension is the extension of the names of case files.
const CaseExtension = ".txtar"
