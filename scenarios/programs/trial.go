package programs

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/copies"
	"schism/scenarios/internal/plans/calibrate"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/request"
	"schism/scenarios/programs/internal/shapes"
	"schism/sim"
)

// trial is a calm run that looks for mistakes in the test, before a hunt would report them as bugs of consensus.
type trial struct {
	*blueprint
	*node.Survey
	of      *harness.Case
	report  *harness.Report
	servers []sim.NodeID
	// hasGivenUp is set if the run was ended because the clients had reached no server.
	hasGivenUp bool
	// serving caches the results of serves.
	serving map[sim.NodeID]bool
}

const (
	// marker ends each value of a trial run, so that it can be found in replies, messages and files. Its last digit is
	// a zero, as in the value 1.10 of a hunt. A server that stores values as numbers drops it; see numberProblem.
	marker = "000707070770"
	// unwritten is a key that a trial run reads, and never writes.
	unwritten = shapes.Unwritten
)

var markedValue = regexp.MustCompile(`\d+(\.\d+)+` + marker + `?`)

// newTrial returns the System.Trial of a cluster. Its first call makes a run. If that has passed with a single server,
// it says nothing about replication, so the first call for several servers makes another.
func (b *blueprint) newTrial() func(*harness.Scenario) ([]string, error) {
	var mutex sync.Mutex
	var triedServers int
	var warnings []string
	var err error
	return func(s *harness.Scenario) ([]string, error) {
		mutex.Lock()
		defer mutex.Unlock()
		if triedServers == 0 || triedServers == 1 && s.Servers > 1 && err == nil {
			triedServers = max(1, s.Servers)
			warnings, err = b.try(s)
			if err == nil {
				warnings = append(warnings, b.operatorWarnings(s)...)
			}
		}
		return warnings, err
	}
}

// try makes the trial run. It returns an error if the hunt would fail too, or if the hunt could pass only because
// of a mistake in the test.
func (b *blueprint) try(s *harness.Scenario) (warnings []string, err error) {
	c := b.withEvidence(calibrate.CalmCase(s))
	t, err := b.survey(*c)
	if err != nil && !errors.Is(err, calibrate.ErrAborted) { // a user's service may refuse values with a marker
		c = calibrate.CalmCase(s)
		t, err = b.survey(*c)
	}
	if err != nil {
		return []string{"There was no trial run: " + err.Error()}, nil
	}
	defer func() { warnings, err = t.withRefusals(warnings, err) }()
	if problem := t.leaseProblem(); problem != "" {
		return nil, t.refuse(problem)
	}
	if problem := t.foreignPortProblem(); problem != "" {
		return nil, trialError([]string{problem})
	}
	problems := t.problems()
	if len(problems) == 0 && harness.ReadyRunOf(t.report) != nil && !slices.ContainsFunc(t.Attempts, returnsValue) {
		// The workload draws only updates, so only its final reads can show whether the clients are able to read.
		problems = t.withAllChecks(c).problems()
	}
	if len(problems) > 0 {
		whole := t.withAllChecks(c)
		if whole.fails() {
			return nil, t.refuse(slices.Concat(whole.raftAlarm(), t.withViolation(problems), whole.laterHang(t))...)
		}
		// The final reads may have shown values that the few other reads have missed, as where gossip is slow.
		problems = whole.problems()
		if whole.hasMistake() {
			return nil, whole.refuse(whole.afterViolation(problems...)...)
		}
	}
	if problem := cmp.Or(t.localReadProblem(), t.raftProblem()); problem != "" {
		return nil, trialError([]string{problem})
	}
	problems = slices.Concat(t.raftAlarm(), problems, t.raftGaps(), t.raftSuggestion())
	if problem, isCertain := t.blindReadProblem(); isCertain {
		return nil, trialError([]string{problem})
	} else if problem != "" {
		problems = append(problems, problem)
	}
	if problem := t.takeoverProblem(*c); problem != "" {
		if b.clients == nil { // otherwise the takeover may need a request
			return nil, errors.New(problem)
		}
		problems = append(problems, problem)
	}
	problems = append(problems, t.rareWorkWarnings(c)...)
	mayBeDown := s.System.Availability.MayBeDown
	switch problem, replicas := t.replicationProblem(mayBeDown); {
	case problem != "" && replicas <= mayBeDown:
		return nil, t.refuse(t.afterViolation(problem)...)
	case problem != "" && !b.mayNotReplicate:
		return nil, t.refuse(t.afterViolation(problem,
			"If that is intended, as for a witness or a shard without replicas, set Cluster.MayNotReplicate.")...)
	default:
		return append(problems, t.staleReads()...), nil
	}
}

// problems describes all that does not fit in the start of the servers, or else in the clients.
func (t *trial) problems() []string {
	if problem := t.startProblem(); problem != "" {
		return []string{problem}
	}
	if t.clients == nil {
		return nil
	}
	return t.clientProblems()
}

// withAllChecks returns the trial of the same case as a hunt would run it, or t if that run could only fail as well.
// A run in which no update succeeds would miss its deadlines, and the reruns for those take many times as long.
func (t *trial) withAllChecks(c *harness.Case) *trial {
	ok, _, _ := t.report.Outcomes()
	if ok == 0 || t.lacksUpdates() || harness.VerdictWithoutRules(t.report) == checker.Invalid {
		return t
	}
	whole, err := t.observe(c, harness.Options{}, node.NewSurvey())
	if err != nil {
		return t
	}
	return whole
}

// fails reports whether a hunt would fail with the run of the trial, even without the rules of Raft.
func (t *trial) fails() bool {
	ok, _, _ := t.report.Outcomes()
	return t.report.Known == nil && (harness.VerdictWithoutRules(t.report) != checker.Valid || ok == 0)
}

func trialError(problems []string) error {
	return errors.New("a trial run without faults has failed; the test or the server has a mistake:\n\n" +
		strings.Join(problems, "\n\n"))
}

// withEvidence marks the values of a case, and adds the read of a key without a value if a hunt can have one.
func (b *blueprint) withEvidence(c *harness.Case) *harness.Case {
	for _, lines := range c.Workload {
		for i, line := range lines {
			if pause, op, ok := strings.Cut(line, " "); ok {
				lines[i] = pause + " " + copies.Mark(op, marker)
			}
		}
	}
	if t := b.templates(); t != nil && t.workload.Model == "kv" && len(c.Workload) > 0 &&
		slices.Contains(t.workload.Operations, "read") && !b.writesBlanks() {
		c.Workload[0] = append(c.Workload[0], "0s get "+unwritten)
	}
	return c
}

// blanks returns the requests that write an empty value to each of the three default keys. After them, no read finds
// its key absent, and the empty value stands for the initial state.
func (b *blueprint) blanks() (requests []string) {
	template, _, _ := strings.Cut(b.templates().templates["write"], pathArrow)
	for _, key := range []string{"x", "y", "z"} {
		requests = append(requests, request.Fill(template, model.Request{Key: key}, nil))
	}
	return requests
}

// writesBlanks reports whether the formation sends all of blanks.
func (b *blueprint) writesBlanks() bool {
	return b.formation != nil &&
		!slices.ContainsFunc(b.blanks(), func(r string) bool { return !slices.Contains(b.formation.Setup, r) })
}

// templates returns the request templates of the clients, or nil if they are programs.
func (b *blueprint) templates() *requestTemplates {
	switch c := b.clients.(type) {
	case *httpClients:
		return &c.requestTemplates
	case *redisClients:
		return &c.requestTemplates
	}
	return nil
}

// survey runs a case without the checks that would end it at the first of several mistakes, or wait for a recovery. It
// returns an error if the system does not accept the case, or if the run was aborted.
func (b *blueprint) survey(c harness.Case) (*trial, error) {
	s := *c.Scenario
	s.System.SafetyOnly = true
	c.Scenario = &s
	return b.observe(&c, harness.Options{Outside: true}, node.NewSurvey())
}

// observe runs a case with the options o, and collects the facts of a trial in a new survey.
func (b *blueprint) observe(c *harness.Case, o harness.Options, survey *node.Survey) (*trial, error) {
	t := &trial{blueprint: b, Survey: survey, of: c}
	t.Patience = timeOfStart(&c.Scenario.System)
	o.Watch = t.Survey
	o.Attachments = true
	report, err := calibrate.Run(c, o)
	if err != nil {
		return nil, err
	}
	for i := range c.Servers {
		t.servers = append(t.servers, sim.Server(i+1))
	}
	if v := report.Violation; v != nil && v.ID == node.Unreached { // it is no finding; see reachProblem
		t.hasGivenUp = true
		harness.Dismiss(report)
	}
	t.report = report
	return t, nil
}

// timeOfStart returns the time for which the clients of a trial try to reach some server. They begin after the
// formation, if there is one.
func timeOfStart(y *harness.System) time.Duration {
	return max(defaultWithin*time.Duration(max(1, y.TimeScale)), y.Bounds.Leader)
}

func nodeList(ids []sim.NodeID) string { return strings.Trim(fmt.Sprint(ids), "[]") }
