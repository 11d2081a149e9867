//go:build expensive

package rapidtest_test

import (
	"testing"

	"schism/scenarios"
	"schism/scenarios/rapidtest"
)

func TestMinorityIsFrozen(t *testing.T) {
	for _, name := range []string{"raft/kv/split-2-3", "zab/zk/split-2-3"} {
		s := scenarios.Must(name).WithServers(3, 4, 5, 6, 7).WithProperty("minority-frozen", minorityIsFrozen)
		t.Run(name, func(t *testing.T) { rapidtest.CheckCases(t, s, partitions(s)) })
	}
}
