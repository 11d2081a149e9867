package harness

import "schism/sim"

// textOp is an operation of [System].Workload. Only the machine of its client can parse it.
type textOp string

func (op textOp) String() string { return string(op) }

// textClients returns the clients of y.Workload and y.Client, each of which may be nil. They have no probes and no
// judge.
func textClients(y *System) Service {
	return Clients[textOp, any, any]{
		Draw: func(ops []textOp, c sim.Chooser, id sim.NodeID) []textOp {
			if y.Workload == nil {
				return nil
			}
			for _, line := range y.Workload(c, id) {
				ops = append(ops, textOp(line))
			}
			return ops
		},
		Parse: func(line string) (textOp, error) { return textOp(line), nil },
		Machine: func(id sim.NodeID, servers []sim.NodeID, s Script[textOp, any, any]) sim.Machine {
			var lines []string
			for _, op := range s.Ops {
				lines = append(lines, string(op))
			}
			return y.Client(id, servers, lines)
		},
		Retry: defaultPatience,
	}
}
