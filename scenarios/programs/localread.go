package programs

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/request"
	"schism/sim"
)

// localRead is a checked Cluster.LocalRead.
type localRead struct {
	// sent is the request, and path leads into its reply.
	sent, path string
	isHTTP     bool
}

// checkLocalRead returns the checked form of a request, or nil if it is empty.
func (b *blueprint) checkLocalRead(text string) (*localRead, error) {
	if text == "" {
		return nil, nil
	}
	l := new(localRead)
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
	c := &node.Comparison{Requests: l.requests, State: l.state, HasKey: l.hasKey(),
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
		keys = append(keys, r.Key)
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

// state implements [node.Comparison].State. An empty hash shows nothing, but a key may well have no value.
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
	return out.Value, err == nil && (out.Value != "" || l.hasKey())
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

// localReadProblem describes a Cluster.LocalRead that shows no state of a server, or returns "".
func (t *trial) localReadProblem() string {
	for _, j := range t.report.Judgements {
		switch {
		case j.Title != node.ComparisonTitle:
		case j.Verdict == checker.Invalid && j.Check != checker.ConvergenceCheck:
			return "Check Cluster.LocalRead: " + j.Reason
		case j.Verdict == checker.Valid && !t.HasLocalValue && leavesValue(t.report.History):
			return fmt.Sprintf("Check Cluster.LocalRead: %s shows no value for any key, although the clients have "+
				"written some", t.localRead.sent)
		}
	}
	return ""
}

// leavesValue reports whether some key has been written after all operations that may have emptied it.
func leavesValue(history []sim.Op) bool {
	emptied := map[string]uint64{}
	for _, op := range history {
		if r := requestOf(op.Input, ""); r.Do == "delete" || r.Do == "remove" {
			emptied[r.Key] = max(emptied[r.Key], op.ReturnSeq)
		}
	}
	return slices.ContainsFunc(history, func(op sim.Op) bool {
		r := requestOf(op.Input, "")
		writes := r.Do == "write" || r.Do == "add" || r.Do == "append"
		return writes && op.Outcome == sim.OK && op.CallSeq > emptied[r.Key]
	})
}
