package programs

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/maintenance"
	"schism/scenarios/internal/plans/deployment"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// OperatorRequest is a request that an operator sends to a running cluster, such as for a snapshot, a compaction or a
// membership change. Cluster.Operator gives each a name:
//
//	Operator: map[string]programs.OperatorRequest{
//		"snapshot": {Send: "POST /snapshot", Accept: "nothing new"},
//		"transfer": {Send: "POST /transfer?to={name}", Disrupts: true},
//		"remove":   {Send: "DELETE /members/{name}", Removes: true},
//		"add":      {Send: "PUT /members/{name} {ip}:7000", Adds: true},
//	},
//
// The default scenarios with faults send these requests among the clients' operations, and the scenario "maintenance"
// aims its faults at them. The scenario "far-behind" sends the one named "snapshot" while a server is away. In a
// schedule, "provoke n2 snapshot" sends a request for n2. A fault can wait for the state "snapshot-in-flight" of the
// server that has received it, or for the mark "snapshot-succeeded".
//
// A request is no part of the history, so it must not change the data that the clients can read. A hunt reports a
// request that has never succeeded.
type OperatorRequest struct {
	// Send is the request, in the notation of [Formation]. Its placeholders, such as {name}, are those of the server
	// for which it is sent. It goes to that server first, and after an error to each of the others in turn. A request
	// that removes or adds a server goes to the others first. With learned replies, such a request and one that another
	// undoes begin with the likely leader, since the error of a follower would leave it in doubt.
	Send string
	// Accept is a regular expression for errors that count as success, such as "nothing to compact".
	Accept string
	// Within is the time after which the operator gives the request up; 0 is 5 s, times the time scale.
	Within time.Duration
	// Disrupts declares that the cluster may stop serving because of the request, as during a transfer of leadership.
	// The request then counts as a fault that lasts until it ends. Removes and Adds imply it.
	Disrupts bool
	// Removes declares that the request takes its server out of the cluster. From then on that server may exit, and
	// need not answer or catch up; System.Availability counts only on the other servers. Once the faults are over, the
	// operator stops it. Less than half of the servers are out at any time, so a cluster needs at least three.
	//
	// Adds declares that the request brings a removed server back. If that server has JoinArgs, it first starts anew,
	// with these arguments and its initial files.
	//
	// Both must succeed only once the change has taken effect. After any error but a refusal, the operator cannot know
	// whether it has, and asks no more of the server than of a removed one.
	Removes, Adds bool
	// Undoes names a request that takes redundancy away until this one has succeeded, as "scale-down" does if it lowers
	// the number of replicas. The operator sends this request a while after that one, and both imply Disrupts. In
	// between, System.Availability is not checked, and no particular server needs to have the data. That lasts for the
	// rest of the run if the first request ends with any error but a refusal, since it may still take effect. The
	// scenario "every-line" sends neither request.
	Undoes string
}

// operatorRequests is a checked Cluster.Operator.
type operatorRequests struct {
	described maintenance.Requests
	templates map[string]string
	accepts   map[string]*regexp.Regexp
}

// checkOperator returns the checked form of Cluster.Operator.
func (b *blueprint) checkOperator(requests map[string]OperatorRequest, sample scope) (operatorRequests, error) {
	o := operatorRequests{templates: map[string]string{}, accepts: map[string]*regexp.Regexp{}}
	var errs []error
	isUndone := map[string]bool{}
	for _, r := range requests { // order: fills a map
		isUndone[r.Undoes] = true
	}
	for _, name := range slices.Sorted(maps.Keys(requests)) {
		r := requests[name]
		described := maintenance.Request{Name: name, Removes: r.Removes, Adds: r.Adds, Undoes: r.Undoes,
			IsUndone: isUndone[name], Within: r.Within}
		described.Disrupts = r.Disrupts || described.IsReversal() || described.NeedsReversal()
		err := cmp.Or(b.checkRequest(described), b.checkTemplate(r.Send, sample))
		_, exists := requests[r.Undoes]
		if err == nil && r.Undoes != "" && !exists {
			err = fmt.Errorf("want the name of another request in Undoes, not %q", r.Undoes)
		}
		if err == nil && r.Accept != "" {
			o.accepts[name], err = regexp.Compile(r.Accept)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("in Operator[%q]: %w", name, err))
		}
		o.described = append(o.described, described)
		o.templates[name] = r.Send
	}
	removes := slices.ContainsFunc(o.described, func(r maintenance.Request) bool { return r.Removes })
	if !removes && slices.ContainsFunc(o.described, func(r maintenance.Request) bool { return r.Adds }) {
		errs = append(errs, errors.New("in Operator: want a request with Removes, since Adds needs a removed server"))
	}
	return o, errors.Join(errs...)
}

// checkRequest returns an error if the name or the declarations of a request do not fit the cluster.
func (b *blueprint) checkRequest(r maintenance.Request) error {
	hasMark := func(p *compiled) bool { return p.Log.Marks[r.Succeeded()] != "" }
	switch {
	case !isWord(r.Name):
		return errors.New(`want a name of lowercase letters, digits and hyphens, such as "snapshot"`)
	case slices.Contains([]string{"sigterm", deployment.Upgrade, deployment.Rollback}, r.Name):
		return errors.New("want another name, since this is that of a built-in provocation")
	case slices.ContainsFunc(b.all, hasMark):
		return fmt.Errorf("want another name, since Log.Marks has the mark %s", r.Succeeded())
	case r.Removes && r.Adds:
		return errors.New("want one of Removes and Adds, not both")
	case r.Undoes != "" && r.IsUndone:
		return errors.New("want a request that either has Undoes or is named in that field, not both")
	case (r.Undoes != "" || r.IsUndone) && (r.Removes || r.Adds):
		return errors.New("want no Removes or Adds in a request that has Undoes or is named in that field")
	case r.Removes && maintenance.MayBeRemoved(slices.Max(b.sizes)) == 0:
		return errors.New("want Sizes with at least three servers for Removes")
	case r.Within < 0 || r.Within > time.Minute:
		return fmt.Errorf("want Within from 0 to 1m, not %v", r.Within)
	}
	return nil
}

// checkTemplate returns an error unless the clients can send the template of a request, for the first server and for
// any other.
func (b *blueprint) checkTemplate(template string, s scope) error {
	if template == "" {
		return errors.New(`want Send, such as "POST /snapshot"`)
	}
	s.servers = []sim.NodeID{sim.Server(1), sim.Server(2)}
	s.files = map[string]string{}
	for _, s.id = range s.servers {
		text, err := s.expand(template)
		if err == nil && text != "" {
			err = b.checkCommand(text)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// describe adds the requests to a protocol, each with its provocation and its state.
func (o operatorRequests) describe(p *harness.Protocol) {
	p.Deployment.Operator = o.described
	for _, r := range o.described {
		p.Provocations = append(p.Provocations, harness.Provocation{Name: r.Name, Message: noMessage})
		p.States = append(p.States, harness.State{Name: r.InFlight(), Situation: harness.Own,
			In: func(m sim.Machine) bool { return node.IsInFlight(m, r.Name) }})
		p.Notation = append(p.Notation, harness.Notation{Pattern: `\bprovoke (\w+) ` + r.Name + `(?:$|[^\w-])`,
			Meaning: fmt.Sprintf("an extra client sends the request Operator[%q] for $1", r.Name)})
	}
}

// noMessage is the Provocation.Message of a request, which the world gives to a sender instead of the server.
func noMessage(sim.NodeID, sim.Machine) (sim.NodeID, sim.Message) { return 0, nil }

// maintenanceOf returns the operator's requests for the run with the scope s, or nil if the cluster has none.
func (b *blueprint) maintenanceOf(run *runSettings, s scope) *node.Maintenance {
	if len(b.operator.described) == 0 {
		return nil
	}
	s.files = map[string]string{}
	m := &node.Maintenance{HTTP: b.commandHTTP(), Prepare: func(o maintenance.Order) node.Prepared {
		s.id = o.Server
		text, err := s.expand(b.operator.templates[o.Name])
		if err != nil {
			panic(fmt.Sprintf("programs: in Operator[%q]: %v", o.Name, err))
		}
		return node.Prepared{Command: node.Command(text), IsHTTP: httpRequest.MatchString(text),
			Accept: b.operator.accepts[o.Name], Replaces: len(cmp.Or(b.nodes[o.Server], b.server).JoinArgs) > 0}
	}}
	m.FollowsReplies = run.learns && slices.ContainsFunc(b.operator.described, maintenance.Request.NeedsReversal)
	return m
}
