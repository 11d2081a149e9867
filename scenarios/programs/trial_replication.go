package programs

import (
	"fmt"
	"slices"

	"schism/checker/model"
	"schism/scenarios/internal/observe/sides"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// replicationProblem describes the servers that take no part in replication, or returns "". Servers are connected if
// one holds a value that the other has acknowledged. Where no value can be seen, as with encrypted files and messages,
// any data between them after the first acknowledgement connects them. With a problem, it also returns the number of
// servers that are connected to the first one that has acknowledged a write.
func (t *trial) replicationProblem(mayBeDown int) (problem string, replicas int) {
	acked := slices.DeleteFunc(t.acknowledged(), func(a node.Attempt) bool {
		return !slices.Contains(t.servers, a.Server)
	})
	if len(acked) == 0 || !t.replicates {
		return "", 0
	}
	offered := t.offers()
	holdsOf := func(holder, origin sim.NodeID) bool {
		return slices.ContainsFunc(acked, func(a node.Attempt) bool {
			value := markedValue.FindString(fmt.Sprint(a.Op))
			return (origin == 0 || a.Server == origin && !offered[offer{holder, value}]) && value != "" &&
				t.Holds(holder, value)
		})
	}
	evidence := "exchange no data"
	connected := func(a, b sim.NodeID) bool { return t.Talk(a, b, acked[0].At) }
	if slices.ContainsFunc(t.servers, func(id sim.NodeID) bool { return holdsOf(id, 0) }) {
		evidence = "share no written value"
		connected = func(a, b sim.NodeID) bool { return holdsOf(a, b) || holdsOf(b, a) }
	}
	groups := sides.Groups(t.servers, connected)
	if len(groups) == 1 || areShards(groups, acked, mayBeDown) {
		return "", 0
	}
	first := groupOf(groups, acked[0].Server)
	others := slices.Concat(slices.Concat(groups[:first], groups[first+1:])...)
	slices.Sort(others)
	return fmt.Sprintf("Not all servers take part in replication, so a hunt would not test a cluster.\n"+
		"In a calm run, %s on one side and %s on the other %s. The latter have logged:%s\n%s",
		nodeList(groups[first]), nodeList(others), evidence, t.logs(others...), t.formationAdvice()), len(groups[first])
}

// groupOf returns the index of the group that contains a server.
func groupOf(groups [][]sim.NodeID, id sim.NodeID) int {
	return slices.IndexFunc(groups, func(group []sim.NodeID) bool { return slices.Contains(group, id) })
}

// areShards reports whether each group replicates keys of its own, on more servers than may be down. Two clusters that
// have formed by mistake also replicate, but both acknowledge updates of the same keys.
func areShards(groups [][]sim.NodeID, acked []node.Attempt, mayBeDown int) bool {
	owners := map[string]int{}
	hasKeys := make([]bool, len(groups))
	for _, a := range acked {
		r, err := model.ParseRequest(fmt.Sprint(a.Op))
		group := groupOf(groups, a.Server)
		owner, isOwned := owners[r.Key]
		if err != nil || isOwned && owner != group || len(groups[group]) <= max(1, mayBeDown) {
			return false
		}
		owners[r.Key] = group
		hasKeys[group] = true
	}
	return !slices.Contains(hasKeys, false)
}

// offer is a value that a client has sent to a server. One that refuses it may have saved it first, so that it holds
// the value without any replication.
type offer struct {
	server sim.NodeID
	value  string
}

// offers returns the set of all offers in the run.
func (t *trial) offers() map[offer]bool {
	all := map[offer]bool{}
	for _, a := range t.Attempts {
		all[offer{a.Server, markedValue.FindString(fmt.Sprint(a.Op))}] = true
	}
	return all
}

// formationAdvice returns the likely remedies for servers that have not formed a cluster.
func (t *trial) formationAdvice() (advice string) {
	if _, isRedis := t.clients.(*redisClients); isRedis && (t.formation == nil || t.formation.Ready == "") {
		advice += "Formation.Join goes to n1. If each replica must itself get a command, set:\n" +
			"    Formation: &programs.Formation{Ready: \"{others:SLAVEOF n1 PORT}\"},\n"
	}
	if t.formation != nil {
		return advice + "Check the addresses. If a join came too early or failed, give Formation a Ready or " +
			"ReadyLog that shows that a server leads or has joined."
	}
	return advice + "If they must start in order or be told to join, set one of:\n" +
		"    Formation: &programs.Formation{InOrder: true},\n" +
		"    Formation: &programs.Formation{Join: \"POST /join?id={name}&addr={ip}:PORT\"},"
}
