package harness

import (
	"testing"

	"schism/sim"
)

func TestWasServedNeedsTheSameServerKindAndTime(t *testing.T) {
	by := func(server int, op sim.Op) sim.Op {
		op.Output = &answered{server: sim.Server(server)}
		return op
	}
	for _, tt := range []struct {
		name string
		op   sim.Op
		want bool
	}{
		{"a write at n1", by(1, rigOp(3, "put x", sim.OK)), true},
		{"too early", by(1, rigOp(1, "put x", sim.OK)), false},
		{"too late", by(1, rigOp(6, "put x", sim.OK)), false},
		{"another server", by(2, rigOp(3, "put x", sim.OK)), false},
		{"a read", by(1, rigOp(3, "get x", sim.OK)), false},
		{"no answer", rigOp(3, "put x", sim.Failed), false},
		{"an operation of another service", by(1, rigOp(3, 7, sim.OK)), false},
	} {
		c := rigClient(&stage{view: rigWorld{history: []sim.Op{tt.op}}.view(t)})
		rigWant(t, tt.name, c.WasServed(3*rigSecond, 5*rigSecond), tt.want)
	}
}
