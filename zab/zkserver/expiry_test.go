package zkserver_test

import (
	"slices"
	"testing"

	"schism/sim"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// order is an operation that reaches a client from outside its list.
type order struct {
	sim.Message
	isScripted bool
}

func (order) Call() (zkapi.Op, sim.NodeID, bool) {
	return zkapi.Op{Kind: zkapi.GetData, Path: "/x"}, 0, false
}

func (o order) IsScripted() bool { return o.isScripted }

// bareClient is a client whose server and timers the test plays.
type bareClient struct {
	*zkserver.Client
	// effects are those of the last step. dial and xid belong to the last dial and the last request.
	effects []sim.Effect
	dial    sim.Token
	xid     zkapi.Xid
}

func (c *bareClient) step(ev sim.Event) {
	var out sim.Effects
	c.Step(0, ev, &out)
	c.effects = out.List()
	for _, f := range c.effects {
		if r, ok := f.Msg.(*zkapi.Request); ok {
			c.xid = r.Xid
		}
		if f.Kind == sim.EffectDial {
			c.dial = f.Token
		}
	}
}

func (c *bareClient) receive(m sim.Message) { c.step(sim.Event{Kind: sim.Receive, Chan: 1, Msg: m}) }

// last returns the last effect of a kind in the last step.
func (c *bareClient) last(kind sim.EffectKind) sim.Effect {
	for _, f := range slices.Backward(c.effects) {
		if f.Kind == kind {
			return f
		}
	}
	return sim.Effect{}
}

func (c *bareClient) endLastTimer() {
	c.step(sim.Event{Kind: sim.Timeout, Timer: c.last(sim.EffectSetTimer).Timer})
}

func (c *bareClient) connect(session zkapi.SessionID) {
	c.step(sim.Event{Kind: sim.Opened, Chan: 1, Token: c.dial})
	c.receive(&zkapi.ConnectResponse{Session: session, Timeout: 4000})
}

func TestServersReplyReportsAnExpiryToOneCall(t *testing.T) {
	for _, tt := range []struct {
		name                     string
		isScripted, failsNextOne bool
	}{
		{"a call gets the reply", true, false},
		{"a steady write gets the reply", false, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			config := zkserver.DefaultClientConfig(sim.Client(1), voters(3), nil)
			config.ExpiryFailsCall = true
			c := bareClient{Client: zkserver.NewClient(config)}
			c.step(sim.Event{Kind: sim.Start})
			c.connect(1)

			c.receive(order{isScripted: tt.isScripted})
			c.receive(&zkapi.Reply{Xid: c.xid, Op: zkapi.GetData, Out: zkapi.Output{Code: zkapi.SessionExpired}})
			isAnswered := c.last(sim.EffectReturn).Outcome == sim.OK
			if !isAnswered || c.last(sim.EffectMark).Name != "client-lost-session" || c.Session() != 0 {
				t.Fatalf("want an answer, and the end of the session: %v", c.effects)
			}
			c.endLastTimer()
			c.connect(2)

			before := c.xid
			c.receive(order{isScripted: true})
			if isSent := c.xid != before; isSent == tt.failsNextOne {
				t.Fatalf("the next call is sent: %t", isSent)
			}
			if !tt.failsNextOne {
				return
			}
			c.endLastTimer()
			end := c.last(sim.EffectReturn)
			if out, _ := end.Value.(*zkapi.Output); end.Outcome != sim.Failed || out.Code != zkapi.SessionExpired {
				t.Errorf("the next call ends with %v, %v", end.Outcome, end.Value)
			}
		})
	}
}
