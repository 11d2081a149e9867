// Package etcd runs etcd's own main package, with its gRPC server, write-ahead log and bbolt, in the simulated world.
// [Config.Table] returns scenarios that test etcd itself, or your application on top of it:
//
//	table, err := etcd.Config{Clients: programs.Client(programs.Program{Package: "./worker"}, jobs)}.Table()
//
// The members listen for clients at n1:2379, n2:2379 and so on, without TLS or authentication. Such an
// application calls simclient.Serve, and needs this module in its workspace; for an unmodified one, use
// programs.EtcdDependency.
package etcd

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"schism/scenarios/programs"
)

// Config selects the programs of a cluster. The zero value tests the release in go.mod with the default clients.
type Config struct {
	// Release is an exact version such as "3.5.4", or "3.5", "3.6" or "3.7" for the latest patch that we have tested.
	Release string
	// Upgrade, if set, is the release to which the members move during a run.
	Upgrade string
	// Clients, if not nil, is your application. It replaces the default clients and their judges.
	Clients programs.Clients
}

var latestPatch = map[string]string{"3.5": "3.5.36", "3.6": "3.6.17", "3.7": "3.7.4"}

var supportedRelease = regexp.MustCompile(`^3\.[5-7]\.\d+(-[\w.]+)?$`)

// Cluster returns three members with their clients, for scenarios of your own.
func (c Config) Cluster() (cluster programs.Cluster, err error) {
	cluster.Clients = c.Clients
	if c.Clients == nil {
		cluster.Clients = slow.clients()
	}
	// Each is the flag of this name. The first values are etcd's defaults, and the others make rare paths frequent.
	cluster.Settings = map[string][]string{
		"election-timeout":               {"1000", "500"},
		"pre-vote":                       {"true", "false"},
		"snapshot-count":                 {"10000", "5", "20"},
		"snapshot-catchup-entries":       {"5000", "1", "10"},
		"backend-batch-limit":            {"10000", "2"},
		"backend-batch-interval":         {"100ms", "1s"},
		"compaction-batch-limit":         {"1000", "2"},
		"watch-progress-notify-interval": {"10m", "1s"},
	}
	if cluster.Server, err = server(c.Release); err == nil && c.Upgrade != "" {
		cluster.Upgrade = new(programs.Program)
		*cluster.Upgrade, err = server(c.Upgrade)
	}
	return cluster, err
}

// skipsReads reports whether c's release has the bug skippedRead.
func (c Config) skipsReads() bool {
	return c.Release != "" && !strings.HasPrefix(strings.TrimPrefix(c.Release, "v"), "3.7")
}

// server returns the program of a member.
func server(release string) (programs.Program, error) {
	p := programs.Program{
		Package: "go.etcd.io/etcd/server/v3",
		Args: strings.Fields(`--name {name} --data-dir data --initial-cluster {servers:{name}=http://{ip}:2380}
			--listen-peer-urls http://{ip}:2380 --initial-advertise-peer-urls http://{ip}:2380
			--listen-client-urls http://{ip}:2379 --advertise-client-urls http://{ip}:2379 --enable-grpc-gateway=false
			--election-timeout {election-timeout} --pre-vote={pre-vote} --snapshot-count {snapshot-count}
			--backend-batch-limit {backend-batch-limit} --backend-batch-interval {backend-batch-interval}`),
		JoinArgs: []string{"--initial-cluster-state", "existing"},
		Log: programs.Log{
			Leads: `became leader at term (\d+)`, Follows: `became follower at term`,
			// A member exits once it is removed, and so does a new one that cannot get the membership from a peer.
			Exits: `permanently removed from the cluster|cannot fetch cluster info from peer urls`,
			Show:  `"level":"(panic|fatal)"`, Marks: map[string]string{},
		},
	}
	for _, m := range marks {
		p.Log.Marks[m.name] = m.line
	}
	version := strings.TrimPrefix(release, "v")
	if version = cmp.Or(latestPatch[version], version); supportedRelease.MatchString(version) {
		p.Package += "@v" + version
	} else if release != "" {
		return p, fmt.Errorf("etcd: want a release from 3.5 to 3.7, such as 3.6 or 3.5.4, not %q", release)
	}
	// Early releases lack some of these flags. They refuse an unknown flag, but ignore an unknown variable.
	prefix := "ETCD_"
	if strings.HasPrefix(version, "3.5.") {
		prefix += "EXPERIMENTAL_"
	}
	p.Env = []string{
		prefix + "SNAPSHOT_CATCHUP_ENTRIES={snapshot-catchup-entries}",
		prefix + "COMPACTION_BATCH_LIMIT={compaction-batch-limit}",
		prefix + "WATCH_PROGRESS_NOTIFY_INTERVAL={watch-progress-notify-interval}",
	}
	return p, nil
}
