package programs

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/request"
	"schism/sim"
)

// localRead is a checked Cluster.LocalRead.
type localRead struct {
	// text is the field. It consists of the request sent, and the path that leads into its reply.
	text, sent, path string
	isHTTP           bool
	// isUnproven is set if the trial run could not tell whether the request shows the writes in a server's own state.
	isUnproven atomic.Bool
}

// unproven implements harness.Deployment.Unproven. l may be nil.
func (l *localRead) unproven() []remark.Remark {
	if l == nil || !l.isUnproven.Load() {
		return nil
	}
	return []remark.Remark{{Subject: "equal states on all servers",
		Remedy: "the trial run could not tell whether Cluster.LocalRead shows the writes in a server's own state"}}
}

// checkLocalRead returns the checked form of a request, or nil if it is empty.
func (b *blueprint) checkLocalRead(text string) (*localRead, error) {
	if text == "" {
		return nil, nil
	}
	l := &localRead{text: text}
	l.sent, l.path, _ = strings.Cut(text, pathArrow)
	m := httpRequest.FindStringSubmatch(l.sent)
	l.isHTTP = m != nil
	_, speaksHTTP := b.clients.(*httpClients)
	switch {
	case !l.isHTTP && speaksHTTP:
		return nil, fmt.Errorf(`LocalRead: want a request such as "GET /hash", not %q`, text)
	case l.isHTTP && m[1] == "" && !speaksHTTP:
		return nil, fmt.Errorf(`LocalRead: want a port, as in "GET :8080/hash", in %q: the clients do not speak HTTP`,
			text)
	case l.hasKey() && b.templates() == nil && !b.isReady:
		return nil, fmt.Errorf("LocalRead: {key} needs HTTP or Redis clients, or a services.Workload, in %q", text)
	}
	if _, err := request.Pattern(request.Single, l.path); err != nil {
		return nil, fmt.Errorf("LocalRead: %w", err)
	}
	return l, nil
}

func (l *localRead) hasKey() bool { return strings.Contains(l.sent, "{key") }

// comparison returns the comparison of the servers in one run, or nil if the cluster has no local read.
func (b *blueprint) comparison() *node.Comparison {
	l := b.localRead
	if l == nil {
		return nil
	}
	c := &node.Comparison{Requests: l.requests, State: l.state,
		Includes: func(id sim.NodeID) bool { return cmp.Or(b.nodes[id], b.server).Package == b.server.Package }}
	if _, speaksHTTP := b.clients.(*httpClients); l.isHTTP && !speaksHTTP {
		c.HTTP = &httpClients{}
	}
	return c
}

// requests implements [node.Comparison].Requests. A request with a key is made for each key that was used.
func (l *localRead) requests(history []sim.Op) (all []node.Command) {
	if !l.hasKey() {
		return []node.Command{node.Command(l.sent)}
	}
	var keys []string
	for _, op := range history {
		r := requestOf(op.Input, "")
		keys = append(keys, r.Key, r.From, r.To)
		for _, access := range r.Txn {
			keys = append(keys, access.Key)
		}
	}
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		if key != "" {
			all = append(all, node.Command(request.Fill(l.sent, model.Request{Key: key}, url.QueryEscape)))
		}
	}
	return all
}

// state implements [node.Comparison].State. It may be empty, like that of a drained queue.
func (l *localRead) state(reply string, outcome sim.Outcome) (string, bool) {
	if l.isHTTP {
		status, body, _ := strings.Cut(reply, " ")
		if status == "404" && l.hasKey() {
			return "", true
		}
		if !strings.HasPrefix(status, "2") {
			return "", false
		}
		reply = body
	} else if outcome != sim.OK {
		return "", false
	}
	out, err := request.FromBody(request.Single, model.Request{}, []byte(reply), l.path)
	return out.Value, err == nil
}

// withComparison returns a ServiceOf.Setup that calls setUp, which may be nil, and then adds the reports of c to those
// of the judge. If the judge were wrapped before the setup, a built-in workload would take it for one of the user's.
func withComparison[I, O any](setUp func(*harness.Run, *harness.ServiceOf[I, O]),
	c *node.Comparison) func(*harness.Run, *harness.ServiceOf[I, O]) {
	return func(r *harness.Run, y *harness.ServiceOf[I, O]) {
		if setUp != nil {
			setUp(r, y)
		}
		y.Judge = harness.PromisesOf(r).AddReports(y.Judge, c.Reports)
	}
}

// localReadProblem describes a Cluster.LocalRead that shows no state of a server, or that of a peer, or returns "".
func (t *trial) localReadProblem() string {
	for _, j := range t.report.Judgements {
		if j.Title == node.ComparisonTitle && j.Verdict == checker.Invalid && j.Check != checker.ConvergenceCheck {
			return "Check Cluster.LocalRead: " + j.Reason
		}
	}
	if !t.HasSuspectReads {
		return ""
	}

	survey := t.sameReads()
	survey.CutsServers = true
	_, err := t.observe(t.of, harness.Options{Outside: true}, survey)
	t.localRead.isUnproven.Store(err != nil || survey.IsSlowedByCut)
	if read := survey.Forwarded; err == nil && read.Server != 0 {
		return fmt.Sprintf("Check Cluster.LocalRead: %s answers %q only while it reaches its peers. It may pass the "+
			"request on, so that all servers would always agree. Use a request that a server answers from its own "+
			"state, and check the spelling of its parameters", read.Server, read.Op)
	}
	return ""
}

// blindReadProblem describes a Cluster.LocalRead that shows the same with and without writes, so that the servers
// always agree, or returns "". isCertain is false if the workload may just have ended in its initial state.
//
// A reply alone does not tell. "404" may be that to a mistyped path, but also that of a queue that has been emptied,
// and "200 welcome" may come from a handler for all unknown paths. So a control run without operations gets the same
// requests. If it shows the same states, a third run repeats only the operations that add data.
func (t *trial) blindReadProblem() (problem string, isCertain bool) {
	if t.LocalStates == nil {
		return "", false
	}
	control, err := t.compareAfter(make(harness.Workload, len(t.of.Workload)))
	if err != nil {
		t.localRead.isUnproven.Store(true)
		return "", false
	}
	if !maps.Equal(control.LocalStates, t.LocalStates) {
		return "", false
	}

	filled, err := t.compareAfter(t.additions())
	switch {
	case err != nil || !slices.ContainsFunc(filled.report.History, hasAddedData):
		t.localRead.isUnproven.Store(true)
		return fmt.Sprintf("Check Cluster.LocalRead: %q shows the same after the clients' operations as in a run "+
			"without any. That is right only if they leave no change", t.localRead.text), false
	case maps.Equal(filled.LocalStates, t.LocalStates):
		return fmt.Sprintf("Check Cluster.LocalRead: %q shows the same %v after the clients' writes as in a run "+
			"without any", t.localRead.text, node.ComparisonWindow), true
	}
	return "", false
}

// compareAfter repeats the local reads of the trial after another workload.
func (t *trial) compareAfter(workload harness.Workload) (*trial, error) {
	c := *t.of
	c.Workload = workload
	return t.observe(&c, harness.Options{Outside: true}, t.sameReads())
}

// sameReads returns a survey for a run that ends with the local reads of the trial.
func (t *trial) sameReads() *node.Survey {
	survey := node.NewSurvey()
	survey.LocalReads = slices.Sorted(maps.Keys(t.LocalStates))
	return survey
}

// additions returns a workload with those operations of the trial that have added data. The last one of each client
// comes late, so that a state that follows the writes with a delay, such as a periodic checkpoint, has its time.
func (t *trial) additions() harness.Workload {
	workload := make(harness.Workload, len(t.of.Workload))
	for _, op := range slices.Backward(t.report.History) {
		if !hasAddedData(op) {
			continue
		}
		lines := &workload[op.Client.Number()-1]
		var pause time.Duration
		if len(*lines) == 0 {
			pause = node.ComparisonWindow
		}
		*lines = slices.Insert(*lines, 0, fmt.Sprint(pause, " ", op.Input))
	}
	return workload
}

// hasAddedData reports whether an operation of a built-in model has left data. A user's own operations do not count.
func hasAddedData(op sim.Op) bool {
	r := requestOf(op.Input, "")
	reply, _ := op.Output.(model.Reply)
	adds := slices.Contains([]string{"write", "cas", "add", "append", "enqueue", "acquire", "transfer"}, r.Do) ||
		slices.ContainsFunc(r.Txn, func(a model.Access) bool { return a.Write })
	return adds && op.Outcome == sim.OK && !reply.No
}
