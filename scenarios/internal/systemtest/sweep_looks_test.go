package systemtest

import (
	"testing"

	"schism/scenarios"
)

// etcd's client begins its second call with a look at its links, and then chooses a server that it reaches.
func TestSweepCoversTheChoiceOfAConnection(t *testing.T) {
	t.Parallel()
	testClaim(t, scenarios.Must("etcd/defaults").WithServers(3),
		"0s sites clients <-> all latency 2ms; 5s call put x 1 by c1; 5s call put x 2 by c1; "+
			"5s..5.02s cut c1 -> 1 server; 7s heal", 60)
}
