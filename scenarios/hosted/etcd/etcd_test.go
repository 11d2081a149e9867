//go:build expensive && linux

package etcd

import (
	"testing"

	"schism/checker"
	"schism/scenarios"
)

func TestRunsAreValidAndRepeat(t *testing.T) {
	table, err := Table()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"etcd/isolate-leader", "etcd/crash-storm", "etcd/swarm"} {
		t.Run(name, func(t *testing.T) {
			r := table.Must(name).Run(1, scenarios.Options{Story: true})
			if r.Verdict != checker.Valid {
				t.Error(r.Story())
			}
			t.Setenv("GOGC", "30")
			t.Setenv("GOMAXPROCS", "2")
			if again := table.Must(name).Run(1, scenarios.Options{}); again.Digest != r.Digest {
				t.Errorf("digest %s, then %s", r.Digest, again.Digest)
			}
		})
	}
}
