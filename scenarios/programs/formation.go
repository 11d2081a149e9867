package programs

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/request"
	"schism/sim"
)

// Formation describes how an operator forms a cluster. Clients and faults begin once it is ready, except in the
// scenario "startup". A cluster that is not ready in time has the violation "not-ready". The zero value starts all
// servers together, and waits for a leader or for Pause.
//
// For each server in turn, the operator starts it, sends Join, and waits until it is ready. Then it sends Setup, and
// waits for a leader if the log shows leaders. For arguments that differ between the servers, see {first:...} and
// {others:...} in [Program].
//
// Requests and ReadyLog are templates, as in Program. A request such as "POST /join BODY" is in HTTP, and goes to the
// clients' port, or with "POST :9000/join BODY" to another one. Any other request is a command for [Redis] clients,
// or the Call.Op for a client program. A request is repeated until it succeeds, and is no part of the history. If an
// error in HTTP has the status 200, name the reply of success as for an update: "POST /join BODY -> /^OK/".
type Formation struct {
	// InOrder starts each server only once the one before it is ready.
	InOrder bool
	// Join is sent for each server but n1, with the placeholders of that server. It goes to n1, and if that
	// fails, to the other servers before it.
	Join string
	// Ready is a request that succeeds at a server once it is ready, such as "GET /readyz". ReadyLog is a regular
	// expression for the line that it logs then. Without either, a server counts as ready after Pause.
	// Ready can also give each replica a command, as in "{others:SLAVEOF n1 6379}". A later restart does not repeat it.
	Ready, ReadyLog string
	// Setup lists requests that any one server must carry out, such as the creation of a table.
	Setup []string
	// Accept is a regular expression for errors that count as success, such as "already exists".
	Accept string
	// Pause is 3 s by default. Within bounds the whole procedure, and is 30 s by default. Clients and faults begin at
	// that time of the run; the clocks of a cluster that is ready earlier stand still until then.
	Pause, Within time.Duration
}

const (
	defaultPause  = 3 * time.Second
	defaultWithin = 30 * time.Second
	maxWithin     = 30 * time.Minute
)

// within returns the Startup of a system with the formation f, which may be nil.
func (f *Formation) within() time.Duration {
	if f == nil {
		return 0
	}
	return cmp.Or(f.Within, defaultWithin)
}

// check returns a checked copy of f, which may be nil.
func (f *Formation) check(b *blueprint, sample scope) (*Formation, error) {
	if f == nil {
		return nil, nil
	}
	if f.Pause < 0 || f.Within < 0 || f.Within > maxWithin || f.within() < time.Second {
		return nil, fmt.Errorf("want a Formation.Pause that is not negative, and Within from 1s to %v", maxWithin)
	}
	checked := *f
	checked.Setup, sample.servers = slices.Clone(f.Setup), []sim.NodeID{sim.Server(1), sim.Server(2)}
	_, err := checked.plan(b, sample)
	return &checked, err
}

// plan returns the steps for the servers of s.
func (f *Formation) plan(b *blueprint, s scope) (*node.Formation, error) {
	p := &planner{blueprint: b, scope: s,
		Formation: node.Formation{End: sim.Time(f.within()), ReadyLog: map[sim.NodeID]*regexp.Regexp{}}}
	p.files, p.id = map[string]string{}, s.servers[0]
	p.HTTP = b.commandHTTP()
	p.Accept = p.pattern("Accept", f.Accept)
	for _, id := range s.servers {
		if !f.InOrder {
			p.add(node.Step{Start: id})
		}
	}
	hasCondition, pause := f.Ready != "" || f.ReadyLog != "", node.Step{Pause: cmp.Or(f.Pause, defaultPause)}
	for i, id := range s.servers {
		if p.id = id; f.InOrder {
			p.add(node.Step{Start: id})
		}
		if i > 0 {
			p.request("Join", f.Join, s.servers[:i])
		}
		if p.ReadyLog[id] = p.pattern("ReadyLog", f.ReadyLog); p.ReadyLog[id] != nil {
			p.add(node.Step{Logged: id})
		}
		p.request("Ready", f.Ready, []sim.NodeID{id})
		if !hasCondition && (f.InOrder || i == 0 && (f.Join != "" || b.leaders == node.NoLeaders)) {
			p.add(pause)
		}
		if hasCondition || f.InOrder {
			p.add(node.Step{Ready: id})
		}
	}
	p.id = s.servers[0]
	for _, template := range f.Setup {
		p.request("Setup", template, s.servers)
	}
	if b.leaders != node.NoLeaders {
		p.add(node.Step{Leader: true})
	}
	for _, id := range s.servers {
		p.add(node.Step{Ready: id})
	}
	p.Begin()
	return &p.Formation, errors.Join(p.errs...)
}

// planner collects the steps of a formation. Its templates are expanded for scope.id.
type planner struct {
	*blueprint
	scope
	node.Formation
	errs []error
}

func (p *planner) add(s node.Step) { p.Steps = append(p.Steps, s) }

func (p *planner) fail(field string, err error) {
	if err != nil && len(p.errs) == 0 {
		p.errs = append(p.errs, fmt.Errorf("in Formation.%s: %w", field, err))
	}
}

// pattern returns the regular expression in a field, or nil if it is empty.
func (p *planner) pattern(field, template string) *regexp.Regexp {
	text, err := p.expand(template)
	p.fail(field, err)
	re, err := compilePattern(text)
	p.fail(field, err)
	return re
}

// request adds the request in a field, unless it is empty.
func (p *planner) request(field, template string, to []sim.NodeID) {
	text, err := p.expand(template)
	if p.fail(field, err); text == "" {
		return
	}
	p.fail(field, p.checkCommand(text))
	p.add(node.Step{Request: node.Command(text), IsHTTP: httpRequest.MatchString(text), To: to})
}

// commandHTTP returns the protocol for an operator's requests in HTTP, or nil if the clients speak HTTP themselves.
func (b *blueprint) commandHTTP() node.Protocol {
	if _, speaksHTTP := b.clients.(*httpClients); speaksHTTP {
		return nil
	}
	return &httpClients{}
}

// checkCommand returns an error unless the clients can send an operator's request, whose placeholders are filled in.
func (b *blueprint) checkCommand(text string) error {
	_, speaksHTTP := b.clients.(*httpClients)
	switch m := httpRequest.FindStringSubmatch(text); {
	case m == nil && speaksHTTP:
		return fmt.Errorf(`want a request such as "POST /join BODY", not %q`, text)
	case m == nil:
		return nil
	case m[1] == "" && !speaksHTTP:
		return fmt.Errorf(`want a port, as in "GET :8080/ready", in %q: the clients do not speak HTTP`, text)
	}
	_, err := request.Pattern(request.Ack, splitRequest(text).path)
	return err
}
