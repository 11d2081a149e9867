package command

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/tool/entrypoint"
)

// hostedCalm is a scenario of the real etcd, which has a command of its own.
const hostedCalm = "etcd/calm"

// firstScenarios maps the names that a newcomer may guess for a built-in system to the scenario to begin with.
var firstScenarios = map[string]string{
	"raft":           "raft/kv/calm",
	"zab":            "zab/zk/calm",
	"etcd":           "etcd/defaults",
	hostedCalm:       "etcd/defaults",
	"zookeeper":      "zookeeper/defaults",
	"zookeeper/calm": "zookeeper/defaults",
}

// firstScenarioOf returns the scenario for such a name, or "" if the table lacks it, as that of a user may.
func (p *program) firstScenarioOf(name string) string {
	first := firstScenarios[strings.ToLower(name)]
	if _, err := p.table.Find(first); err != nil {
		return ""
	}
	return first
}

// adviseFirstScenario returns the error for a name for which firstScenarioOf has a scenario.
func (p *program) adviseFirstScenario(name string) error {
	first := p.firstScenarioOf(name)
	system, _, _ := strings.Cut(first, "/")
	advice := p.again("list", system+"/...") + " lists those of that system; to begin"
	if name == hostedCalm {
		advice = "it runs the real etcd, with the command in scenarios/hosted/etcd; for schism's model"
	}
	message := fmt.Sprintf("unknown scenario %q; %s, use: %s", name, advice, p.again("run", first))

	// Any other name may be that of a scenario in a user's test, to which the call must still be forwarded.
	if slices.Contains([]string{"raft", "zab", "etcd"}, name) {
		return errors.New(message)
	}
	return &entrypoint.UnknownScenario{Name: name, Message: message}
}
