package hashicorpraft

import (
	"time"

	"schism/nemesis"
	"schism/scenarios/programs"
	"schism/sim"
)

// operator lists the requests of an operator. The server answers as soon as it has begun a change, and may remove any
// number of voters. So the requests do not declare Removes and Adds, and the checks follow Log.Members instead.
var operator = map[string]programs.OperatorRequest{
	"snapshot":     {Send: "raft snapshot"},
	"transfer":     disrupting("raft transfer"),
	"add-voter":    disrupting("raft add-voter {name}"),
	"add-nonvoter": disrupting("raft add-nonvoter {name}"),
	"demote":       disrupting("raft demote {name}"),
	"remove":       disrupting("raft remove {name}"),
}

func disrupting(send string) programs.OperatorRequest {
	return programs.OperatorRequest{Send: send, Disrupts: true, Within: time.Second}
}

// routine describes the requests of a scenario that sends far more of them than the default ones do.
type routine struct {
	// steps are drawn with equal chances. The requests of a step begin at once, each for a server of its own.
	steps [][]string
	// pause is the mean time between two steps.
	pause time.Duration
}

var (
	transfers = routine{[][]string{{"snapshot"}, {"transfer"}}, 200 * ms}
	// Voters are added more often than removed, so that clusters stay large enough to be split. The next change would
	// repair a wrong membership, so changes are few, and some come in pairs.
	membership = routine{[][]string{{"add-voter"}, {"add-voter", "add-voter"}, {"add-voter", "add-voter", "add-voter"},
		{"add-nonvoter", "add-voter"}, {"demote"}, {"remove", "snapshot"}, {"remove", "demote"},
		{"transfer", "add-voter"}, {"transfer"}, {"transfer"}}, 300 * ms}
)

// requests returns the part of operator that r sends.
func (r routine) requests() map[string]programs.OperatorRequest {
	used := map[string]programs.OperatorRequest{}
	for _, step := range r.steps {
		for _, name := range step {
			used[name] = operator[name]
		}
	}
	return used
}

// plan returns the plan that sends the requests of r until the given time.
func (r routine) plan(until time.Duration) nemesis.Plan {
	return func(c sim.Chooser, servers, _ []sim.NodeID) nemesis.Schedule {
		b := &nemesis.Builder{Chooser: c, End: until}
		for t := b.Within(0, 2*r.pause); t < until; t += b.Within(ms, 2*r.pause) {
			for _, name := range r.steps[b.Index(len(r.steps))] {
				server := nemesis.Nodes(servers[b.Index(len(servers))])
				b.Add(sim.Trigger{After: t}, nemesis.Provoke{Target: server, What: name})
			}
		}
		return b.Schedule
	}
}
