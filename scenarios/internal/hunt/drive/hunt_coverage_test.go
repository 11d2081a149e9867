package drive_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios"
	"schism/scenarios/harness"
)

func TestCoverageDoesNotChangeTheRun(t *testing.T) {
	for _, name := range []string{"raft/kv/swarm", "zab/zk/swarm"} {
		plain := scenarios.Must(name).Run(3, harness.Options{})
		watched := scenarios.Must(name).Run(3, harness.Options{Coverage: true})
		if plain.Digest != watched.Digest || plain.Events != watched.Events {
			t.Errorf("%s: digest %s and %d events, and %s and %d if its faults are watched", name, plain.Digest,
				plain.Events, watched.Digest, watched.Events)
		}
		if len(plain.Hits) > 0 || len(watched.Hits) == 0 {
			t.Errorf("%s: %d hits, and %d if its faults are watched", name, len(plain.Hits), len(watched.Hits))
		}
		if applied := len(watched.Applied); len(watched.Hits) > applied {
			t.Errorf("%s: %d hits of %d faults", name, len(watched.Hits), applied)
		}
	}
}

func TestCoverageDoesNotDependOnTheWorkers(t *testing.T) {
	all := []*harness.Scenario{scenarios.Must("raft/kv/swarm"), scenarios.Must("raft/kv/canary"),
		scenarios.Must("zab/zk/isolate-leader")}
	var first *harness.Coverage
	for _, workers := range []int{1, 2, 5} {
		o := scenarios.HuntOptions{Seeds: harness.Seeds{First: 1, Last: 4}, Workers: workers, ExpectMutants: true,
			Coverage: true}
		r := scenarios.HuntAll(t.Context(), all, o)
		if first == nil {
			first = r.Coverage
		}
		if diff := cmp.Diff(first, r.Coverage); diff != "" || len(first.Rows) == 0 {
			t.Errorf("%d workers (-one +several):\n%s", workers, diff)
		}
	}
}
