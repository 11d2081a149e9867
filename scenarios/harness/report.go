package harness

import (
	"bytes"
	"strconv"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/constants"
	"schism/scenarios/internal/cases/declared"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/clients/checklist"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/observe/cover"
	"schism/scenarios/internal/observe/lease"
	"schism/scenarios/internal/observe/phases"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/observe/writegap"
	"schism/sim"
)

// Report is the result of a run, with its verdict. It embeds the result of the simulation: the history, the marks, the
// digest and others.
type Report struct {
	*sim.Result
	Scenario *Scenario
	// Seed is the seed of the run. Seeded is set if the seed alone determines the run, as it does for [Runner.Run]. It
	// is not set for the run of a case.
	Seed     uint64
	Seeded   bool
	Schedule nemesis.Schedule
	// Settings are the settings of the system that differ from run to run, or from the usual value; see [Pick].
	Settings []Setting
	// Notices are the texts of [Run.Notice].
	Notices []string
	// ChecksOff are the texts of [Run.CheckOff], and those of the checks that the system or the options leave out.
	ChecksOff []string
	Verdict   checker.Verdict
	// Violations has all violations that were found. If one ended the run, it is the only one, apart from broken
	// rules of Raft. Those never end a run, and come first unless they are known. See also Options.PastViolations.
	Violations []*sim.Violation
	// Known is the element of Scenario.Known that matches the first violation. It is nil unless all violations of the
	// run are known. The verdict is Invalid nevertheless. A run of whole programs continues after a known panic or
	// exit, which is its violation only if it has no other.
	Known *KnownFinding
	// Virtual is the length of the run in virtual time.
	Virtual time.Duration
	// Moments is the timeline of the story, in order. It is empty unless Options.Story is set.
	Moments []TimelineEvent
	// CutAcked and CutRefused count the writes that servers acknowledged and refused while some servers were cut off.
	// The first element is for servers with a quorum, the second for those without.
	CutAcked, CutRefused [2]int

	// Gaps has the times without a leader while a quorum of servers worked, in order, for systems with an Availability.
	Gaps []time.Duration
	// Used is how near the run came to the bounds of the Availability.
	Used checker.Used
	// Obligations counts, for each kind of progress that was owed, how often it was met, waived and missed.
	Obligations []checker.Obligations

	// Hits has the faults of the run, in order. It is nil unless Options.Coverage or Options.Story is set.
	Hits []Hit

	// Draws has the number of random choices in the run of a [Case]. Idle has the pins of the case that applied to no
	// choice.
	Draws Draws
	Idle  []sim.Pin
	// Unread lists the settings of the case that the test no longer has, so that the run may not be the one that was
	// meant. Either nothing asks for the setting's name, or its value names a mode that Cluster.Settings or [Pick] no
	// longer offers. Such a value is still passed on, and so is in Settings too. Numbers, times and booleans need not
	// be among the offered values.
	Unread []Setting

	// Attachments holds the files of [Run.Attachment] by their names. It is nil unless Options.Attachments is set.
	Attachments map[string]*bytes.Buffer

	// Command is the command at the beginning of the lines that a user can copy, such as "./mine"; "" is that of
	// schism's own module, "go run ./cmd/schism".
	Command string
	// Replay is the whole command that [Report.WriteStory] prints for a failing run, such as "./mine replay a.txtar".
	// The default is the subcommand run with the seed, or no command if the seed alone does not determine the run.
	Replay string
	// Brief makes the story count the checks that passed, in place of a line for each.
	Brief bool
	// Columns is the width of the terminal that shows the story, or 0. It is for schism's own packages only.
	Columns int

	// Judgements has the result of each check on the finished run. It is empty if a violation ended the run.
	Judgements []Judgement
	// Audits counts the history of the run if it is linearizable, and Options.Audit is set.
	Audits Audits
	// Excuses counts the duties that the run has waived. It is exported for schism's own packages only.
	Excuses promise.Excuses
	// Checklist lists the optional checks of the run. It is exported for schism's own packages only.
	Checklist checklist.Log `json:"-"`
	// NotJudged is set if the run finished with successful operations, and the system has no judge for their answers.
	NotJudged bool
	// checksNoSafety is set if, besides that, nothing checks the states of the servers.
	checksNoSafety bool
	// Leaderless is set if no server that was running at the end implements [sim.Leader].
	Leaderless bool
	// Leaders is the number of successive leaders; a server that follows itself counts once. Restarts counts the starts
	// of servers after their first.
	Leaders, Restarts int
	// Isolations counts the partitions that have cut a known leader off from a working majority, for at least 3 s times
	// the time scale. IsolationsWithElection counts those in which another server began to lead. Both are 0 unless the
	// scenario has a time scale; see System.TimeScale. An isolation does not count if an election in it
	// would have gone unnoticed.
	Isolations, IsolationsWithElection int
	// LeaderOverlap is the longest time for which two whole programs have both claimed to lead; see the field of that
	// name in programs.Cluster.
	LeaderOverlap time.Duration
	// FinalReads is the number of operations in History that are [FinalReads].
	FinalReads int
	// Updates is the number of operations in History that the service counts as writes, and UpdatesSucceeded the number
	// of those with the outcome OK.
	Updates, UpdatesSucceeded int
	// WriteGap is the outage: the longest time between two answered writes of any clients; see
	// docs/reference/experiments.md. It has the durations Length, From and To, and prints as text. It is zero if the
	// run has no such time. If the outage has not ended, Length is the greatest duration.
	WriteGap writegap.Gap
	// SplitBrain is the story's text on the checks for split-brain. It is "" if they were not made, if another
	// violation has cut them short, or without Options.Story. It is exported for schism's own packages only.
	SplitBrain string

	// met lists all violations that the run has met; see verdict.go.
	met []metViolation
	// lacksOnlyAssertions is set if the run would be valid without Case.FailedIn.
	lacksOnlyAssertions bool
	// phases is nil without Options.Story. showsPhases is set if the story prints them.
	phases      phases.Table
	showsPhases bool
	// isWrite reports whether the input of an operation is a write.
	isWrite func(input any) bool
	// noLeader is WriteGap.NoLeader, even of a run without an outage. It is nil if no leaders were followed.
	noLeader *time.Duration
	// noOutage stands for a zero WriteGap in a hunt. Its median would otherwise be that of the bad runs alone.
	noOutage writegap.Gap
	// offersSteady is set if steady writes would measure the outage more closely.
	offersSteady bool
	// timing is the result of TimingOf.
	timing writegap.Timing
	// latencies holds those of the writes that timing describes, and tried also counts the unsuccessful ones.
	latencies []time.Duration
	tried     int
	profile   *cover.Profile
	lease     *lease.Monitor
	// raft is nil unless the run has checked Raft's rules.
	raft *raftReport
	// observed holds every time that a node has reached a mark of an observer. Reached has only the first of all.
	observed []sim.Reached
	// kept is the element of Violations past which the run has continued, or nil.
	kept *sim.Violation
	// isPast is set if Options.PastViolations has applied to the run, so that a command needs the flag to repeat it.
	isPast bool
	// staleReads counts the reads that the timeline marks as stale.
	staleReads int
	// passed lists the known exits after which the run has continued.
	passed []passedExit
	// rechecked lists the reads that have replaced those of the workload.
	rechecked []replacedOp
	// renewals lists the settings of the case that the run has replaced.
	renewals []renewal
	// start and survivors are nil unless the run has started from a declared state.
	start     *declared.Start
	survivors *declared.Survivors
	// drawnRules is the warning of [Case.noticeDrawnRules], or "".
	drawnRules string
	// distance is nil unless the sites have caused the first violation, the lack of a verdict, or a missed deadline.
	distance *distance
	// account is the result of AccountOf.
	account *Account
	// service is that of the run of a case.
	service Service
	// constants is the result of ConstantsOf.
	constants constants.Log
	// board is nil unless the schedule lists the operations.
	board *calls.Board
	// warnings lists the Notices about unsafe settings, which the report of a failure repeats.
	warnings []string
	// halt is the result of HaltOf.
	halt *Halt
	// hang is the one that has given the violation its place, if it has a Place.
	hang programio.Hang
	// hangAliases holds further values of KnownFinding.Source that name a hang of the run.
	hangAliases []string
	// of is the case of the run, nil if it was not made from one.
	of *Case
	// model is ServiceOf.Model.
	model string
	// ready is nil unless the service of the run is a ready workload.
	ready *ReadyRun
	// remarks is Notices as values, and checksOff is ChecksOff as values.
	remarks, checksOff []remark.Remark
	// drawsLeaders is set by Run.DrawLeaders.
	drawsLeaders bool
	// sometimes is the result of SometimesOf.
	sometimes map[string]bool
}

// LivenessDown is the ID of the violation of a server that has stopped by itself, and is down after the last fault.
const LivenessDown = "liveness-down"

// addNarration adds the marks and the counts of the narrator c to the report.
func (r *Report) addNarration(c *narrator) {
	r.Reached = append(r.Reached, c.reached...)
	r.CutAcked = c.acked
	r.CutRefused = c.refused
	r.Leaders = c.leaders
	r.observed = c.observed
}

// countUpdates sets r.Updates and r.UpdatesSucceeded.
func (r *Report) countUpdates(isWrite func(input any) bool) {
	for _, op := range attempts.Calls(r.History) {
		if !isWrite(op.Input) {
			continue
		}
		r.Updates++
		if op.Outcome == sim.OK {
			r.UpdatesSucceeded++
		}
	}
}

// restarts returns the number of starts of servers after their first.
func restarts(v sim.View) (n int) {
	for _, id := range v.Servers() {
		n += v.Incarnation(id) - 1
		if !v.Up(id) && v.Incarnation(id) > 1 {
			n-- // its next incarnation has not begun
		}
	}
	return n
}

// livelock makes the verdict on a run that used up its events without progress.
func (r *Report) livelock() {
	r.Violation = sim.Violatef(Livelock, "%d events, and no end within %v", r.Events, r.Scenario.Length())
	r.Violation.At = r.End
	r.Violation.Seq = r.Events
	r.conclude(nil)
}

// Failure returns the message with which a test reports the run if it does not shrink it: the violations, the steps
// that led to the first of them, and a command that repeats the run.
func (r *Report) Failure() string {
	if !r.Scenario.Equipped() {
		return r.Story()
	}
	return r.Scenario.tools.Failure(r)
}

// Outcomes returns the number of operations with each outcome. The attempts of a client that moves on to the next
// server after an unknown outcome count as one operation, here and in Updates.
func (r *Report) Outcomes() (ok, failed, unknown int) {
	for _, op := range attempts.Calls(r.History) {
		switch op.Outcome {
		case sim.OK:
			ok++
		case sim.Failed:
			failed++
		default:
			unknown++
		}
	}
	return ok, failed, unknown
}

// ReportJSON is a [Report] in the form in which commands print it as JSON.
type ReportJSON struct {
	Scenario   string          `json:"scenario"`
	Seed       uint64          `json:"seed"`
	Verdict    string          `json:"verdict"`
	Violations []ViolationJSON `json:"violations"`
	Digest     string          `json:"digest"`
	Events     uint64          `json:"events"`
	Delivered  uint64          `json:"delivered"`
	Dropped    uint64          `json:"dropped"`
	VirtualS   float64         `json:"virtual_s"`
	Operations OutcomesJSON    `json:"operations"`
	Marks      map[string]int  `json:"marks"`
	Schedule   string          `json:"schedule"`
	// SeedText is Seed as text, for programs that round numbers beyond 2^53.
	SeedText string `json:"seed_text"`
	// NotJudged is Report.NotJudged.
	NotJudged bool `json:"not_judged,omitempty"`
	// Obligations is Report.Obligations.
	Obligations []checker.Obligations `json:"obligations,omitempty"`
	// Audits is Report.Audits.
	Audits Audits `json:"porcupine,omitzero"`
	// WriteGap is Report.WriteGap.
	WriteGap writegap.Gap `json:"write_gap,omitzero"`
	// Phases has a row for each time in which the faults did not change. It needs Options.Story.
	Phases phases.Table `json:"phases,omitempty"`
	// Notices and ChecksOff are those of the Report.
	Notices   []string `json:"notices,omitempty"`
	ChecksOff []string `json:"checks_off,omitempty"`
}

// OutcomesJSON has the number of operations with each outcome.
type OutcomesJSON struct {
	OK      int `json:"ok"`
	Failed  int `json:"failed"`
	Unknown int `json:"unknown"`
}

// ViolationJSON is one violation of a [ReportJSON]. AtS is the virtual time in seconds, Seq the number of the event.
type ViolationJSON struct {
	ID     string  `json:"id"`
	Detail string  `json:"detail"`
	Node   string  `json:"node"`
	AtS    float64 `json:"at_s"`
	Seq    uint64  `json:"seq"`
	// Subkind and Nodes are those of [sim.Violation].
	Subkind string   `json:"subkind,omitempty"`
	Nodes   []string `json:"nodes,omitempty"`
}

// JSON returns the report in its JSON form.
func (r *Report) JSON() *ReportJSON {
	j := &ReportJSON{
		Scenario: r.Scenario.Name, Seed: r.Seed, Verdict: r.Verdict.String(),
		Violations: []ViolationJSON{}, Digest: r.Digest.String(), Events: r.Events,
		Delivered: r.Delivered, Dropped: r.Dropped, VirtualS: r.Virtual.Seconds(),
		Marks: map[string]int{}, Schedule: r.Schedule.String(), SeedText: strconv.FormatUint(r.Seed, 10),
		Obligations: r.Obligations, Audits: r.Audits, WriteGap: r.WriteGap, Phases: r.phases,
		Notices: r.Notices, ChecksOff: r.ChecksOff,
	}
	j.NotJudged = r.NotJudged
	j.Operations.OK, j.Operations.Failed, j.Operations.Unknown = r.Outcomes()
	for _, v := range r.Violations {
		var nodes []string
		for _, n := range v.Nodes {
			if n != 0 {
				nodes = append(nodes, n.String())
			}
		}
		j.Violations = append(j.Violations, ViolationJSON{v.ID, v.Detail, v.Node.String(),
			time.Duration(v.At).Seconds(), v.Seq, v.Subkind, nodes})
	}
	for _, m := range r.Reached {
		j.Marks[m.Mark]++
	}
	return j
}

// Judged returns the judgement that found the first violation. It returns the zero value if the violation ended the
// run. Judged is exported for schism's own packages only.
func (r *Report) Judged() checker.Report {
	for i := range r.Judgements {
		if j := &r.Judgements[i]; j.Verdict == checker.Invalid && j.Check == r.Violations[0].ID {
			return j.Report
		}
	}
	return checker.Report{}
}

// UnknownID is returned by Report.ID for a run without a verdict. It is exported for schism's own packages only.
const UnknownID = "unknown"
