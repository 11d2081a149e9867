package harness

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/constants"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/places"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/sim/printable"
)

// Case is one run as data: everything that determines the run besides the code, and the result that it must have.
// Case.Text prints a case, and ParseCase reads it back.
//
// The seed has a separate stream of random numbers for each kind of decision, and for each node or link. If a change of
// the code draws more numbers of one kind, all others stay the same, and most cases remain valid.
//
// # The file
//
// docs/guides/cases.md shows a file with its main sections. A file can also have these:
//
//   - "statements" has the function, the statement and the caller of each line at which a fault stalls a goroutine. To
//     drop the need for such a fault, delete its line there, and lower the number in the line "needs faults".
//   - "interruptions" has the points at which the goroutines of a whole program are switched or delayed.
//   - "waits" has the times at which the waits of a test in steps have ended, such as "3.1s answer 2 ok" for the
//     second call. Only the variants of the case use them. If you add or delete a call, adjust these numbers.
//   - "failure/story" is the timeline of the failing run of a regression case.
//
// These lines of the section "case" need a word of explanation:
//
//   - In "world links *", the star means only the links between servers.
//   - "elections" and "original-elections" hold the times of the first elections in the failure. If a new timeout moves
//     the elections, further variants move their faults with them.
//   - "setting faults.as-written false" lets the seed order the faults of one instant. Change it to true if you replace
//     drawn faults by your own.
//   - "constant" notes a setting for which the test had only one value, and "open" the settings of the host that the
//     case leaves to the test.
//   - "failed-in" names the test whose own assertion has failed in the run.
//   - "needs unclaimed" keeps a fault that the system did not claim to survive even when the bug was found.
//
// A file without the lines "simulator" and "digest" is judged as a new run of its test is: with the test's time scale
// and known findings, and the host's defaults. Saving it records all these.
type Case struct {
	// Scenario has the system and the plan of faults. A case that is shrunk may differ from it in the fields below.
	Scenario *Scenario
	// Seed decides everything that the fields below leave open.
	Seed uint64
	// Servers is the number of servers. Network and Disk are the properties of links and disks while there are no
	// faults. They are those of the scenario, or simpler ones that the shrinker has put in their place.
	Servers int
	Network sim.Link
	Disk    sim.DiskProfile
	// Probe makes the first client write once all faults are healed, to show that the system answers again. A client
	// that plays a recipe does not do this.
	Probe bool
	// SnapshotEvery is the number of log entries between two snapshots of a server. The server keeps at most half as
	// many entries in its log. 0 is the number of the scenario.
	SnapshotEvery int
	// Settings are the settings of the system that have a fixed value; the seed draws the others. See [Pick].
	Settings []Setting
	// Workload has the operations of the clients, each after its pause: "20ms put x 1". Schedule has the faults.
	Workload Workload
	Schedule nemesis.Schedule
	// Pins fix the answers to single random choices, such as the latency of one message, which the seed would decide
	// otherwise.
	Pins []sim.Pin
	// Interruptions lists the only switches and delays that the goroutines of whole programs have, each as a line such
	// as "n1 incarnation 1 point 5f3a9c switch at store.go:31". If it is nil, the seed draws them.
	Interruptions []string

	// Expect is the ID of the first violation of the run, or [Clean]. It is "" in a case that was never settled.
	Expect string
	// FailedIn names the test whose own assertion has failed in this run, or is "". A case lacks the assertions, so its
	// run then has no verdict unless it has a violation.
	FailedIn string
	// WrongAnswer is the operation that the judge has rejected, with its reply, or "". It tells two failures with one
	// violation apart, and is exported for schism's own packages only.
	WrongAnswer string
	// ExitMessage holds the constant words with which a program has ended in its main function, or "". It does the same
	// for two exits, and is exported for schism's own packages only.
	ExitMessage string
	// Events is the number of events of the run, Digest the digest of all of them. Checkpoints has the digest after
	// every 1024 events, and Draws the number of random choices.
	Events      uint64
	Digest      sim.Digest
	Checkpoints []sim.Digest
	Draws       Draws
	// Story describes the run to people. It has no part in the comparison of two runs.
	Story string
	// Build is the System.Build with which the case was settled.
	Build string
	// Simulator is the [Simulator] that has drawn or settled the case. It is 0 if its file names none.
	Simulator int
	// Guard describes the failure for which the case was saved. It is nil for the case of a passing run.
	Guard *Guard
	// Unread lists the additional parts of the file from which the case was parsed. They have no effect on the run.
	Unread []string

	// Settled is the report of the run that the last call of Settle made. Needed has the causes of its violation; it is
	// nil if there was none. Both are exported for schism's own packages only.
	Settled *Report
	Needed  *Slice
	// Places holds the statements at which the stalls of Schedule aim. It is exported for schism's own packages only.
	Places places.Set `json:"-"`
	// Waits lists those of the test in steps that has made the run. It is exported for schism's own packages only.
	Waits experiment.Waits `json:"-"`

	// workloadText is the source of Workload in a parsed case, for the line numbers of errors.
	workloadText string
	// isOfFile is set if the case was parsed.
	isOfFile bool
	// form describes that file.
	form fileForm
	// isNew is set in the copy with which a handwritten file collects its defaults; see [Case.adoptDefaults].
	isNew bool
	// isPast is set if all runs of the case have Options.PastViolations; see [Continuing].
	isPast bool
	// isLive is set if the schedule grows during the run, as it does in a test in steps.
	isLive bool
	// arguments is the Deployment.Arguments with which the case was settled, or "" if it does not record them.
	arguments string
	// constants lists the settings that had only one value when the case was settled.
	constants []constants.Constant
	// open is the result of openHostSettings when the case was settled.
	open []string
	// fields lists those of the operations when the case was settled; see [GainedFields].
	fields []string
	// statesStartup is set if the file records a System.Startup. startupNote is "" unless the parser has changed that.
	statesStartup bool
	startupNote   string
	// source identifies the source of the programs with which the case was settled, or is ""; see [Hushed].
	source string
	// obstacle is that of the scenario from which the case was drawn; see [Scenario.obstacle].
	obstacle error
	// provenance decides the result of Name.
	provenance provenance
}

// Clean is the value of Case.Expect for a run without a violation.
const Clean = "clean"

// Draws has the number of random choices of a run, by kind of decision. Decisions from sim.DecideUser on, which belong
// to the system under test, are counted together in the last element.
type Draws [sim.DecideUser + 1]uint64

// CaseOf runs s with the given seed and returns the run as a case, which expects the result of that run. It returns an
// error if the run has no verdict.
func CaseOf(s *Scenario, seed uint64) (*Case, error) {
	c := DrawCase(s, seed, sim.NewSeeded(seed))
	return c, c.Settle()
}

// DrawCase returns a case whose schedule and workload are drawn from c, such as the source of a property test. The seed
// decides everything else. The case was not run yet, so it has no expected result; Case.Settle adds it.
func DrawCase(s *Scenario, seed uint64, c sim.Chooser) *Case {
	s = s.scaled()
	plan := c
	base := seed
	seeded, isSeeded := c.(*sim.Seeded)
	isOfSeed := isSeeded && seeded.Seed() == seed
	if isOfSeed {
		base = s.baseSeedOf(seed)
	}
	if base != seed {
		c = sim.NewSeeded(base)
	}
	r := NewRunner(s.withServers(s.size(c)))
	schedule, large := s.drawPlan(plan, r.servers, r.clients)
	drawn := &Case{Scenario: s, Seed: seed, Servers: len(r.servers), Network: s.Network, Disk: s.Disk, Probe: true,
		Schedule: schedule, Simulator: Simulator, obstacle: s.obstacle()}
	r.draw(c, schedule, large)
	drawn.Settings = r.Host.Run.drawn()
	drawn.Workload = r.Host.clients.workload()
	if base != seed {
		drawn.Settings = append(drawn.Settings, shiftTo(base, seed))
	}
	drawn.recordRules()
	if s.passesExits() {
		drawn.Settings = append(drawn.Settings, Setting{Name: recorded.KnownExits, Value: asListed})
	}
	if p := r.Host.Run.promises; p != nil && p.Workload != nil && len(p.Workload.Promises) > 1 {
		drawn.Settings = append(drawn.Settings, Setting{Name: recorded.PromisedClass, Value: asStruck, usual: asStruck})
	}
	if isOfSeed {
		drawn.provenance = provenance{name: NameOfSeed(s, seed), inputs: drawn.inputText()}
	}
	return drawn
}

// Settle runs the case, makes it expect the result of that run, and writes its story anew. It returns an error if the
// run has no verdict, differs from its repetition, or is too large for a file. A case that fails, or has failed until
// now, gets a [Guard].
func (c *Case) Settle() error { return c.settleWith(c.repeatAndExplain) }

// SettleByOneRun is like [Case.Settle], but neither repeats nor explains the run. It is exported for schism's own
// packages only.
func SettleByOneRun(c *Case) error {
	return c.settleWith(func(*Report) (explanation, error) { return explanation{}, nil })
}

func (c *Case) settleWith(explain func(*Report) (explanation, error)) error {
	if err := cmp.Or(classify.CheckTypes(c.Schedule), classify.CheckTexts(c.Schedule, c.Names())); err != nil {
		return fmt.Errorf("%s: %w", c.Name(), err)
	}
	if c.hasProvenance() { // the inputs are spelled out, but the run stays
		defer func() { c.provenance.inputs = c.inputText() }()
	}
	literal, err := c.Literal()
	if err != nil {
		return err
	}
	c.Settings = literal.Settings
	c.Workload = literal.Workload
	if err := c.checkSize(); err != nil {
		return fmt.Errorf("%s: %w", c.Name(), err)
	}
	c.settleWrittenRules()
	r, err := c.Run(Options{Story: true, Attachments: c.Scenario.System.Build != ""})
	if err != nil {
		return err
	}
	if r.Verdict == checker.Unknown {
		return c.Unknown(r)
	}
	causes, err := explain(r)
	if err != nil {
		return err
	}
	before := *c
	c.renewSettings(r)
	c.Build = c.Scenario.System.Build
	c.Simulator = Simulator
	c.arguments = c.Scenario.System.Protocol.Deployment.Arguments
	c.recordSource()
	c.constants = r.constants.Used
	c.open = c.openHostSettings(r)
	c.fields = r.operationFields()
	c.startupNote = ""
	c.Expect = r.ID()
	c.WrongAnswer = WrongAnswerOf(r)
	c.ExitMessage = exitMessageOf(r)
	c.Events = r.Events
	c.Digest = r.Digest
	c.Draws = r.Draws
	c.Checkpoints = append([]sim.Digest(nil), r.Checkpoints...)
	c.Settled = r
	c.Needed = causes.slice
	r.withdrawDrawnRules()
	if causes.slice == nil {
		c.Story = r.Story()
	} else {
		causes.report.withdrawDrawnRules()
		c.Story = causes.report.Explained(causes.slice)
	}
	c.updateGuard(&before)
	c.updatePlaces(&before)
	return nil
}

// explanation holds the results of [Case.Explain].
type explanation struct {
	report *Report
	slice  *Slice
}

// repeatAndExplain checks that r, the run of c, repeats. If r has a violation that can be explained, the run that does
// so is also the repetition, which saves a run. Otherwise the explanation is zero.
func (c *Case) repeatAndExplain(r *Report) (explanation, error) {
	if r.ID() == Clean || !c.Scenario.Equipped() {
		return explanation{}, c.Repeats(r)
	}
	again, slice, err := c.Explain()
	if errors.Is(err, ErrClean) || err == nil && again.Digest != r.Digest {
		return explanation{}, &Unrepeatable{Run: c.Name(), Text: c.Divergence()}
	}
	if err != nil {
		return explanation{}, cmp.Or(c.Repeats(r), err)
	}
	return explanation{again, slice}, nil
}

// Explain runs the case. It returns the report, and the events that caused the first violation. The error is ErrClean
// if there is no violation.
func (c *Case) Explain() (*Report, *Slice, error) {
	if !c.Scenario.Equipped() {
		return nil, nil, fmt.Errorf("%s: only scenarios made by scenarios.Hosting are explained", c.Name())
	}
	literal, err := c.Literal() // the explanation of a known exit needs a run that ends there
	if err != nil {
		return nil, nil, err
	}
	if c.Scenario.continues(&Options{PastViolations: c.isPast}) {
		return literal.explainPast()
	}
	return c.Scenario.tools.Explain(literal)
}

// ErrNoVerdict is wrapped by the error of [Case.Unknown]. It is exported for schism's own packages only.
var ErrNoVerdict = errors.New("the run has no verdict")

// Unknown returns the error for a run of the case that has no verdict. It is exported for schism's own packages only.
func (c *Case) Unknown(r *Report) error {
	return fmt.Errorf("%s: %w: %s", c.Name(), ErrNoVerdict, r.Reasons())
}

// Run runs the case. It returns an error if the case has operations or states that the system does not have, or an
// invalid value of a setting. A setting that the system does not have is no error; Report.Unread lists it.
func (c *Case) Run(o Options) (*Report, error) { return c.Runner().RunCase(c, o) }

// Runner returns a runner for c, and for all cases with the same scenario, number of servers, network, disk and time
// scale.
func (c *Case) Runner() *Runner { return NewRunner(c.scenarioOfRunner()) }

// scenarioOfRunner returns a copy of the scenario of c with the servers, the network, the disk and the time scale of c.
func (c *Case) scenarioOfRunner() *Scenario {
	factor, _ := c.timeScale() // RunCase reports the error
	s := *c.Scenario.atScale(factor)
	s.scale = factor
	s.Servers = c.Servers
	s.Network = c.Network
	s.Disk = c.Disk
	return &s
}

// RunCase runs a case. The case must have the scenario, the number of servers, the network, the disk and the time
// scale of the runner, see [Case.Runner]. Its errors are those of [Case.Run].
func (r *Runner) RunCase(c *Case, o Options) (report *Report, err error) {
	o.PastViolations = o.PastViolations || c.isPast
	report = r.continuing(o, func(o Options) (one *Report) {
		one, err = r.runCase(c, o)
		return one
	})
	if err == nil && !o.NoDigest && !o.NoChecks {
		c.noticeDrawnRules(report)
		report.blameSites(&o)
	}
	return report, err
}

func (r *Runner) runCase(c *Case, o Options) (*Report, error) {
	chooser, pinned, err := r.beginCase(c, o)
	if err != nil {
		return nil, err
	}

	report := r.play(chooser, c.Schedule, o)
	r.addCase(report, c, pinned)
	if o.Story {
		report.Scenario = report.Scenario.describing(c)
	}
	return report, nil
}

// addCase completes the report on the run of c, whose choices pinned has counted.
func (r *Runner) addCase(report *Report, c *Case, pinned *sim.Pinned) {
	report.Seed = c.Seed
	report.Draws = pinned.Asked
	report.Idle = pinned.Idle()
	report.Unread = r.unread(c)
	report.notice(r.Host.Run.unreadNotices(report.Unread)...)
	if c.FailedIn != "" && report.Verdict == checker.Valid {
		report.withholdForAssertion(c.FailedIn)
	}
	report.of = c
	report.service = r.Host.y.Service
	report.constants = r.Host.Run.constants
	report.constants.Saved = c.constants // Settle leaves those of the scenario as they were read
}

// beginCase sets the host up for a case. It returns the chooser of the run, and the pins within that.
func (r *Runner) beginCase(c *Case, o Options) (sim.Chooser, *sim.Pinned, error) {
	switch factor, err := c.timeScale(); {
	case err != nil:
		return nil, nil, fmt.Errorf("%s: %w", c.Name(), err)
	case factor != r.Scenario.factor():
		return nil, nil, fmt.Errorf("%s: the case has the time scale %d, and its runner %d", c.Name(), factor,
			r.Scenario.factor())
	}
	if err := r.names(c).Check(c.Schedule); err != nil {
		return nil, nil, fmt.Errorf("%s: %w", c.Name(), err)
	}
	base, badSeed := c.baseSeed()
	err := cmp.Or(r.Scenario.checkForced(c.Schedule, c.Servers), r.Scenario.checkStartup(c.Schedule), badSeed)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", c.Name(), err)
	}
	r.chooser.Reset(base)
	pinned := sim.NewPinned(r.chooser, c.Pins)
	f := r.forecast(c.Schedule)
	f.probe = c.Probe
	if err := r.Host.setUpCase(r.origin.begin(pinned, c), f, c); err != nil {
		return nil, nil, fmt.Errorf("%s: %w", c.Name(), err)
	}
	if err := r.Host.clients.play(c.Workload); err != nil {
		return nil, nil, fmt.Errorf("%s: %w", c.Name(), c.Workload.locate(err, c.workloadText))
	}
	pinned.Losses = o.Losses
	pinned.Now = func() sim.Time {
		if r.world == nil { // it is being made
			return 0
		}
		return r.world.View().Now()
	}
	chooser := sim.NewSwitch(pinned)
	if o.Turn != nil {
		o.Turn.chooser = chooser
	}
	r.origin.seed = c.Seed
	return r.origin.record(chooser), pinned, nil
}

// ID returns the ID of the first violation, [Clean] if there is none, and "unknown" if the run has no verdict.
func (r *Report) ID() string {
	switch {
	case len(r.Violations) > 0:
		return r.Violations[0].ID
	case r.Verdict == checker.Valid:
		return Clean
	}
	return UnknownID
}

// Reasons returns the reasons why the run has no verdict, separated by semicolons; "" if it has one.
func (r *Report) Reasons() string {
	var all []string
	for _, j := range r.Judgements {
		if j.Verdict == checker.Unknown {
			all = append(all, j.Name+": "+j.Reason)
		}
	}
	return strings.Join(all, "; ")
}

// ChangedArguments describes how the arguments of the servers differ from those with which c was saved. It returns ""
// if they do not, or if c does not record them.
func (c *Case) ChangedArguments() string {
	now := c.Scenario.System.Protocol.Deployment.Arguments
	if c.arguments == "" || splitFlags(c.arguments) == splitFlags(now) {
		return ""
	}
	return fmt.Sprintf("it was saved with the arguments %s, and the test now has %s", printable.Text(c.arguments), now)
}

// Drift returns the differences between r, a run of c, and the result that c expects. It returns nil if there are none.
// A case with differences is stale: its run has changed since the case was saved.
func (c *Case) Drift(r *Report) []string {
	var drift []string
	add := func(format string, args ...any) { drift = append(drift, fmt.Sprintf(format, args...)) }
	if c.Expect == "" && c.FailedIn != "" { // a draft records no run, and cannot be saved with one
		return nil
	}
	if c.Expect == "" {
		return []string{"it has no expected result yet"}
	}
	if !hasResultOf(c, r) {
		add("its result is %s, not %s", r.ID(), c.Expect)
	}
	for _, p := range r.Idle {
		add("the pin %q has no effect: the run makes no such choice", p.String())
	}
	if changed := c.ChangedArguments(); changed != "" && (len(drift) > 0 || r.Digest != c.Digest) {
		drift = slices.Insert(drift, 0, changed) // it is the likely cause of the rest
	}
	if len(drift) > 0 || r.Digest != c.Digest {
		drift = append(drift, r.renewalReasons()...)
	}
	if r.Digest == c.Digest {
		return drift
	}
	if !utf8.ValidString(c.workloadText) { // a quoted value accepts any byte, so the parser has not objected
		drift = slices.Insert(drift, 0, "the encoding of its workload is not UTF-8, which may have changed a value")
	}
	if c.startupNote != "" {
		drift = append(drift, c.startupNote)
	}
	add("its digest is %s, not %s", r.Digest, c.Digest)
	if build := c.Scenario.System.Build; c.Build != "" && build != c.Build {
		add("it was saved with the build %q, and this is %q", c.Build, build)
	}
	for i, d := range c.Checkpoints {
		if i >= len(r.Checkpoints) || r.Checkpoints[i] != d {
			const every = sim.DefaultCheckpoint
			add("the first difference is between events %d and %d", i*every+1, (i+1)*every)
			break
		}
	}
	if r.Events != c.Events {
		add("it has %s, not %d", printable.Count(r.Events, "event"), c.Events)
	}
	for d := range c.Draws {
		if c.Draws[d] != r.Draws[d] {
			add("%s of %s, not %d", printable.Count(r.Draws[d], "choice"), sim.Decision(d), c.Draws[d])
		}
	}
	if r.drawnRules != "" {
		drift = append(drift, r.drawnRules)
	}
	return drift
}
