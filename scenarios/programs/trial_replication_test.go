package programs

import (
	"strings"
	"testing"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/sides"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

func TestShardsReplicateKeysOfTheirOwn(t *testing.T) {
	// Each letter belongs to one server: the name of its group, and the key that it has acknowledged.
	for _, tt := range []struct {
		name, groups, keys string
		mayBeDown          int
		want               bool
	}{
		{"two shards", "aaabbb", "xy-z--", 1, true},
		{"three interleaved shards", "abcabc", "xyzxyz", 0, true},
		{"two clusters with a common key", "aaabbb", "xy-zx-", 1, false},
		{"a group without updates", "aaabbb", "xyz---", 1, false},
		{"a shard without replicas", "aab", "x-y", 0, false},
		{"a shard that may be down as a whole", "aaabb", "x--y-", 2, false},
	} {
		var servers []sim.NodeID
		var acked []node.Attempt
		names := map[sim.NodeID]byte{}
		for i, key := range tt.keys {
			id := sim.Server(i + 1)
			servers = append(servers, id)
			names[id] = tt.groups[i]
			if key != '-' {
				acked = append(acked, node.Attempt{Server: id, Op: "write " + string(key) + " 1.1"})
			}
		}
		groups := sides.Groups(servers, func(a, b sim.NodeID) bool { return names[a] == names[b] })
		if got := areShards(groups, acked, tt.mayBeDown); got != tt.want {
			t.Errorf("%s: got %v for %v", tt.name, got, groups)
		}
	}
}

func TestAdviceForRedisNamesTheCommandToEachReplica(t *testing.T) {
	for formation, want := range map[*Formation]bool{nil: true, {Join: "SLAVEOF n1 1"}: true, {Ready: "PING"}: false} {
		run := trial{blueprint: &blueprint{clients: new(redisClients), formation: formation},
			Survey: node.NewSurvey(), report: new(harness.Report)}
		if advice := run.formationAdvice(); strings.Contains(advice, `Ready: "{others:SLAVEOF`) != want {
			t.Errorf("%+v: %s", formation, advice)
		}
	}
}
