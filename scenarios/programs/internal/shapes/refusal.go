package shapes

import (
	"fmt"
	"slices"

	"schism/checker/model"
	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// This file finds the errors that probably mean that a request has had no effect.

// duty is one kind of operation at one server.
type duty struct {
	server    sim.NodeID
	operation string
}

// learnRefused sets Refused. It must follow learnErrors.
func (l *learner) learnRefused() {
	isMet := map[duty]bool{}
	acknowledges := map[sim.NodeID]bool{}
	for i, x := range l.exchanges {
		if l.acknowledges(i) {
			isMet[duty{x.Server, x.request.Do}] = true
			acknowledges[x.Server] = true
		}
	}

	type reply struct{ operation, shape string }
	var candidates []reply
	isOpen := map[reply]bool{}
	for _, x := range l.exchanges {
		r := reply{x.request.Do, x.shape}
		switch {
		case r.operation == "" || !x.isSteady || !isUpdate(x.request) || !slices.Contains(l.set.Errors, x.shape):
		case isMet[duty{x.Server, r.operation}] || x.Noncommittal || l.read[x.value()]:
			isOpen[r] = true
		case acknowledges[x.Server]:
			candidates = append(candidates, r)
		}
	}

	for _, r := range candidates {
		if !isOpen[r] {
			addFor(&l.set.Refused, r.operation, r.shape)
		}
	}
}

// serverState holds the last change between successes and errors in the replies of a server to updates.
type serverState struct {
	acknowledges bool
	since        sim.Time
}

// after returns the state after a reply at the given time.
func (s serverState) after(looksDone bool, at sim.Time) serverState {
	if s.acknowledges == looksDone {
		return s
	}
	return serverState{acknowledges: looksDone, since: at}
}

// refusesSince reports whether the server had stopped acknowledging updates when an attempt began. Only then is its
// error a probable refusal, since a leader may give the reply of a follower when it loses its role.
func (s serverState) refusesSince(began sim.Time) bool { return !s.acknowledges && s.since <= began }

// Serves implements [node.Replies].
func (r *Reader) Serves(server sim.NodeID) bool {
	for d, isRefused := range r.isRefused { // order: any match will do
		if d.server == server && isRefused {
			return false
		}
	}
	return r.servers[server].acknowledges
}

// isProbablyRefused reports whether an update has got the reply with which followers answer it in a calm run.
func (r *Reader) isProbablyRefused(a *node.Attempt, in model.Request, shape string) bool {
	if r.Set == nil || in.Do == "" || !isUpdate(in) {
		return false
	}
	if has(r.Set.Refused[in.Do], shape) {
		return r.duties[duty{a.Server, in.Do}].refusesSince(a.Began)
	}
	return r.servers[a.Server].refusesSince(a.Began) && (has(r.Set.Refusals, shape) || has(r.Set.Dropped, shape))
}

// refusal returns the doubt of an update that has probably been refused, or nil.
func (r *Reader) refusal(a *node.Attempt, in model.Request, shape string) *attempts.Doubt {
	if !r.isProbablyRefused(a, in, shape) {
		return nil
	}
	d := &attempts.Doubt{Outcome: sim.Failed, Seq: a.Seq}
	if _, isRepeatable := attempts.Fresh(in, 1); isRepeatable || in.Do == "cas" { // reads show whether it was done
		return d
	}
	d.Question = r.AskAboutRefusal(withArticle(in.Do), shape)
	return d
}

// AskAboutRefusal implements [node.Replies].
func (r *Reader) AskAboutRefusal(request, reply string) string {
	remedy := "match the reply with Replies.Refused, or else with Replies.Unknown"
	if r.Model == "" {
		remedy = "let the client program return simclient.ErrRefused for it"
	}
	return fmt.Sprintf("can %s take effect after the reply %q? If it cannot, the server has a bug: %s", request,
		Of(reply), remedy)
}

// IsRefusal implements [node.Replies].
func (r *Reader) IsRefusal(server sim.NodeID, reply string) bool {
	isDeclared := r.IsDeclared != nil && r.IsDeclared(&node.Attempt{Reply: reply, Outcome: sim.Unknown})
	return r.IsError(reply) && !r.Serves(server) && !isDeclared
}
