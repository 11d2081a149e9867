package cluster

import (
	"schism/raft/kvapi"
	"schism/sim"
)

// firstToken is above the tokens with which a client dials its watch streams.
const firstToken sim.Token = 1 << 30

// dialer makes an etcd client connect to a server before each request. The client sends a write only once, so without
// a connection it would lose the write at a server beyond a partition, and never try those on its own side.
type dialer struct {
	inner sim.Machine
	// request waits for the dial with the given token to the server to; nil is none.
	request *kvapi.Request
	to      sim.NodeID
	token   sim.Token
}

// Step implements [sim.Machine].
func (d *dialer) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	switch r := d.request; {
	case ev.Token > firstToken:
		if ev.Kind == sim.Opened {
			out.Close(ev.Chan)
			if r != nil && ev.Token == d.token {
				out.Send(d.to, r)
				d.request = nil
			}
		}
		return
	case ev.Kind == sim.Timeout && ev.Timer == timerDial:
		if r == nil {
			return
		}
		refusal := &kvapi.Response{Seq: r.Seq, Attempt: r.Attempt, Op: r.Op.Kind}
		refusal.Out.Code = kvapi.ErrNotLeader
		ev, d.request = sim.Event{Kind: sim.Receive, From: d.to, Msg: refusal}, nil
	}
	d.inner.Step(now, ev, out)
	dials := false
	out.Rewrite(0, func(f sim.Effect) (sim.Effect, bool) {
		switch f.Kind {
		case sim.EffectSend:
			d.request, d.to, dials = f.Msg.(*kvapi.Request), f.To, true
		case sim.EffectReturn:
			d.request = nil
		}
		return f, f.Kind != sim.EffectSend
	})
	if dials {
		d.token++
		out.Dial(d.to, d.token)
		out.SetTimer(timerDial, 3*Latency, 3*Latency)
	}
}
