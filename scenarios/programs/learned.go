package programs

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/plans/calibrate"
	"schism/scenarios/internal/plans/deployment"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/shapes"
	"schism/sim"
)

// This file makes the calm run from which the clients learn the meaning of replies; see package shapes.

const (
	// repliesSetting selects the rules for replies, and learnedReplies is its value for the learned ones.
	repliesSetting, learnedReplies = "client.replies", "learned"
	// unlearned is the value of recorded.Shapes if the calm run was aborted. A run with that value is aborted too.
	unlearned = "unlearned"
)

// learns reports whether the clients of the trial run learn their replies.
func (b *blueprint) learns() bool { return b.settings.host[repliesSetting][0] == learnedReplies }

// learnReplies sets b.shapes. A single run needs the same shapes as a hunt, but has no System.Trial, so the first run
// of any kind that has learned replies makes the calm run. Its result depends only on the cluster.
func (b *blueprint) learnReplies(y harness.System) {
	b.shapes = sync.OnceValues(func() (string, error) {
		plain := *b
		plain.shapes = nil
		plain.lockUse = nil
		plain.healthy = nil
		plain.raft = nil // a broken rule must not change the shapes, and with them the events of later runs
		y.Setup = plain.setUp
		calm, err := plain.calmRun(y)
		if errors.Is(err, calibrate.ErrAborted) {
			return unlearned, fmt.Errorf("the clients could not learn the meaning of replies, since %w", err)
		}
		return shapes.Learn(calm).String(), nil
	})
}

// calmRun returns the evidence of a run of y without faults. With an error, the evidence has no attempts.
func (b *blueprint) calmRun(y harness.System) (shapes.Calm, error) {
	s := harness.Scenario(deployment.Calm(&y))
	s.Clients = 3
	s.Servers = b.sizes[max(0, slices.IndexFunc(b.sizes, func(n int) bool { return n > 1 }))] // it has followers
	c := calibrate.CalmCase(s.WithSystem(y))
	c.Scenario.System.SafetyOnly = false // the final reads show the updates that slow replicas still lack
	for i := range c.Settings {
		if c.Settings[i].Name == repliesSetting {
			c.Settings[i].Value = learnedReplies
		}
	}
	calm := shapes.Calm{Model: b.learnedModel()}
	b.addReads(c)
	t, err := b.observe(c, harness.Options{Outside: true, NoDigest: true, Repeats: true}, node.NewSurvey())
	if err == nil && t.report.Violation != nil && len(t.acknowledged()) > 0 {
		// Reads may have seemed stuck, since no error is known yet to mean "no value". A survey does not end there.
		t, err = b.survey(*c)
	}
	if err != nil {
		return calm, err
	}
	calm.Attempts = t.Attempts
	if run := harness.ReadyRunOf(t.report); run != nil && run.IsJudged() {
		calm.IsInvalidWithout = func(events []uint64) bool {
			history := slices.Clone(run.History())
			for i := range history {
				if op := &history[i]; slices.Contains(events, op.ReturnSeq) {
					op.Outcome = sim.Failed
					op.Output = nil
				}
			}
			return run.OwnJudge(history, checker.DefaultBudget)[0].Verdict == checker.Invalid
		}
	}
	return calm, nil
}

// learnedModel returns the model of clients whose requests schism makes and whose operations it draws, or else "".
func (b *blueprint) learnedModel() string {
	if h, isHTTP := b.clients.(*httpClients); b.templates() == nil || isHTTP && h.Service != nil {
		return ""
	}
	return b.templates().workload.Model
}

// addReads adds the reads that prove shapes to a case. Each update of a key is read back at the same server, a little
// later, since reads may lag behind the acknowledgement. In the end each server is asked for a key without a value.
func (b *blueprint) addReads(c *harness.Case) {
	if b.learnedModel() == "" || !strings.Contains(b.templates().templates["read"], "{key") {
		return
	}
	read := "read"
	if h, isHTTP := b.clients.(*httpClients); isHTTP && h.plain {
		read = "get"
	}
	for i, lines := range c.Workload {
		c.Workload[i] = nil
		for _, line := range lines {
			c.Workload[i] = append(c.Workload[i], line)
			if words := strings.Fields(line); b.learnedModel() == "kv" && words[2] != read {
				c.Workload[i] = append(c.Workload[i], fmt.Sprint("100ms ", words[1], " ", read, " ", words[3]))
			}
		}
	}
	for i := range c.Servers {
		c.Workload[0] = append(c.Workload[0], fmt.Sprint("0s ", sim.Server(i+1), " ", read, " ", shapes.Unwritten))
	}
}

// replyReader returns the reader for the replies of a run, or nil if the run does not learn them. recorded is the
// result of renewReplies.
func (b *blueprint) replyReader(run *runSettings, saved string) node.Replies {
	if !run.learns || b.clients == nil {
		return nil
	}
	r := &shapes.Reader{Model: b.learnedModel(), Healed: run.Healed, Notice: run.Notice}
	if t := b.templates(); t != nil {
		r.IsDeclared = t.declares
		r.Successes = t.replies.successes
		r.Errors = t.replies.errors
	}
	if b.shapes == nil {
		return r
	}

	if b.isReady {
		r.Promises = harness.PromisesOf(run.Run.Run)
	}

	value := saved
	if value == "" || value == unlearned {
		value, run.Obstacle = b.shapes()
	}
	harness.Record(run.Run.Run, recorded.Shapes, value)
	if value == unlearned {
		return r
	}

	set, err := shapes.Parse(value)
	if err != nil {
		harness.Refuse(fmt.Errorf("setting %s: %w", recorded.Shapes, err))
	}
	r.Set = set
	return r
}

// declares reports whether the test states the meaning of the reply to an attempt: by Replies, or by the path of an
// update, if that has led to nothing but the confirmation.
func (t *requestTemplates) declares(a *node.Attempt) bool {
	in, _ := a.Op.(model.Request)
	if kv, ok := a.Op.(harness.KVOp); ok {
		in = requestOf(kv, "")
	}
	out, _ := a.Output.(model.Reply)
	isConfirmed := a.Outcome == sim.OK && !model.SignatureOf(in.Do).ReturnsValue && !out.No && out.Value == ""
	return t.replies.decides(t.workload.Model, in, a.Reply) ||
		isConfirmed && strings.Contains(t.templates[t.nameOf(in)], pathArrow)
}
