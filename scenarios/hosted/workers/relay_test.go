//go:build expensive && linux

package workers

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/programs"
)

func relays(bug string) programs.Cluster {
	return programs.Cluster{
		Server:       programs.Program{Package: "./relay", Args: []string{"-bug=" + bug}},
		Dependencies: []programs.Dependency{programs.RedisDependency()},
		Lease: &programs.Lease{Duration: 8 * time.Second, Holds: `has the lock`, Acts: `sends item`,
			Due: `sends item (?P<item>\d+)`, Done: `^RPUSH sent (?P<item>\d+)`},
	}
}

// fewSeeds keeps the hunts short. SCHISM_SEEDS replaces it.
var fewSeeds = scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 1})

func TestCorrectRelayPasses(t *testing.T) {
	scenarios.HuntEach(t, scenarios.Usual("relay", relays("").System(t)), fewSeeds)
}

func TestRelayReleasesAnothersLock(t *testing.T) {
	mustFind(t, relays("delete-lock"), `(?s)two-holders.*d1 logs at \S+ DEL lock.*the key "lock" expired`)
}

func TestRelaySendsTwice(t *testing.T) { mustFind(t, relays("send-first"), "item-repeated") }

func TestRelaySkipsAnItem(t *testing.T) { mustFind(t, relays("record-first"), "liveness-item") }

func TestRelayLosesItsLockInAFailover(t *testing.T) {
	c := relays("")
	c.Dependencies[0] = programs.RedisFailoverDependency()
	c.Lease.MayRepeat = true // the failover also loses items, which are then sent again
	mustFind(t, c, "(?s)two-holders.*failover to a replica")
}

func TestFailoverKeepsOlderWrites(t *testing.T) {
	c := relays("")
	c.Dependencies[0] = programs.RedisFailoverDependency()
	// The replica has caught up before the crash. The lock must still expire, and the next relay must repeat no item.
	plan := scenarios.Scripted("3s crash leader\n5s crash d1\n6s recover")
	s := scenarios.Scenario{Name: "relay/failover", Servers: 3, Plan: plan, HealAt: 6 * time.Second}
	scenarios.Hunt(t, scenarios.Hosting(s, c.System(t)), fewSeeds)
}

func TestFailoverSurvivesACrashDuringACopy(t *testing.T) {
	c := relays("")
	c.Dependencies[0] = programs.RedisFailoverDependency()
	c.Sizes = []int{1} // a lost lock does no harm then
	c.Lease.MayRepeat = true
	plan := scenarios.Scripted("3s crash d1 midway\n5s recover")
	s := scenarios.Scenario{Name: "relay/half-copy", Servers: 1, Plan: plan, HealAt: 5 * time.Second}
	scenarios.Hunt(t, scenarios.Hosting(s, c.System(t)), scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 8}))
}

// The stand-in has no go.mod in the tree, since package programs embeds its files. So its own tests run in a copy.
// With RECORD_REDIS=1, it records the answers of redis-server instead.
func TestRedisStandIn(t *testing.T) {
	const source = "../../programs/testdata/redis"
	dir := t.TempDir()
	err := os.CopyFS(dir, os.DirFS(source))
	for _, file := range []string{dir + "/go.mod", dir + "/go.sum"} {
		err = errors.Join(err, os.Rename(file+".txt", file))
	}
	if err != nil {
		t.Fatal(err)
	}
	args := []string{"test", "-C", dir, "-vet=off"}
	if os.Getenv("RECORD_REDIS") != "" {
		answers, _ := filepath.Abs(source + "/answers.txt")
		args = append(args, "-run=Record", "-record="+answers)
	}
	if out, err := exec.Command("go", args...).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestRedisIsNoCluster(t *testing.T) {
	c := relays("")
	c.Server = programs.Program{Package: "./testdata/probe"}
	mustFind(t, c, `cluster\s+support\s+disabled`)
}

// mustFind runs the default scenarios until one has a violation whose story matches the pattern.
func mustFind(t *testing.T, c programs.Cluster, pattern string) {
	table := scenarios.Usual("workers", c.System(t))
	for run := range 20 * len(table) {
		r := table[run%len(table)].Run(uint64(1+run/len(table)), scenarios.Options{Story: true})
		if len(r.Violations) > 0 && regexp.MustCompile(pattern).MatchString(r.Story()) {
			t.Logf("found in run %d:\n%s", run+1, r.Story())
			return
		}
	}
	t.Errorf("no failure matches %s", pattern)
}
