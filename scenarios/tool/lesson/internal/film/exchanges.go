package film

import (
	"schism/raft/kvapi"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
	"schism/sim/recipe"
	"schism/zab/zkapi"
)

// exchange records a message from or to a visible client, unless it only maintains a connection.
func (r *recorder) exchange(m Message, body sim.Message) {
	e := Exchange{Client: m.To, Server: m.From, Sent: m.Sent, End: m.End, Lost: m.Lost, Kind: "reply"}
	switch body := body.(type) {
	case *kvapi.Request, *zkapi.Request:
		e.Client, e.Server, e.Kind = m.From, m.To, "request"
	case *recipe.Write:
		e.Client, e.Server, e.Kind = m.From, None, "request"
	case *kvapi.Response:
		if !body.Out.Code.Answered() {
			e.Kind = "error"
		}
	case *zkapi.Reply:
	case *recipe.Wrote:
		e.Server = None
	case *kvapi.WatchResponse:
		if len(body.Events) > 0 {
			e.Kind = "event"
		} else if !body.Created {
			return
		}
	case *zkapi.WatchEvent:
		e.Kind = "event"
	default:
		return
	}
	if e.Client >= len(r.open) || r.watched.isProbing(e.Client) {
		return
	}

	r.Exchanges = append(r.Exchanges, e)
}

// hold records the lock or the lease that an operation has got, or the token that it has left at the storage.
func (r *recorder) hold(op *Op) {
	h := Holding{Client: op.Client, Kind: "lock", From: op.Return, Until: Never, Noticed: Never}
	switch verb := op.Work.Verb; {
	case !op.Succeeded():
		return
	case verb == cluster.Store:
		r.Token.set(max(op.Return, r.Token[len(r.Token)-1].At), op.Version)
		return
	case verb == cluster.Join && !r.cluster.ZAB:
		h.Kind = "lease"
	case verb != cluster.Lock:
		return
	}
	for _, e := range r.Entries {
		if e.ends == op.Name() && e.Committed > op.Call {
			h.Until = min(h.Until, e.Committed)
		}
	}
	for _, b := range r.Beats {
		if b.Kind == KindExpired && b.Who == op.Client && b.At > op.Return {
			h.Noticed = min(h.Noticed, b.At)
		}
	}
	r.Holdings = append(r.Holdings, h)
}
