// Package etcd runs etcd's own main package, with its gRPC server, write-ahead log and bbolt, in the simulated world.
// Its clients put and get keys through clientv3. It must be used from within this module, which selects the release.
package etcd

import (
	"strings"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
)

// Cluster returns three members with their clients.
func Cluster() programs.Cluster {
	service := scenarios.KV(3)
	service.Patience = time.Second
	return programs.Cluster{
		Server: programs.Program{
			Package: "go.etcd.io/etcd/server/v3",
			Args: strings.Fields(`--name {name} --data-dir data --initial-cluster {servers:{name}=http://{ip}:2380}
				--listen-peer-urls http://{ip}:2380 --initial-advertise-peer-urls http://{ip}:2380
				--listen-client-urls http://{ip}:2379 --advertise-client-urls http://{ip}:2379`),
			Log: programs.Log{Leads: `became leader at term (\d+)`, Follows: `became follower at term`},
		},
		Clients: programs.Client(programs.Program{Package: "hosted/etcd/client"}, service),
	}
}

// Table builds the programs, and returns the default scenarios.
func Table() (scenarios.Table, error) {
	y, err := Cluster().Build()
	if err != nil {
		return nil, err
	}
	// After a long partition, gRPC waits for many seconds before it dials again.
	const recovery = 20 * time.Second
	y.Bounds, y.Cost = checker.Bounds{Leader: recovery, Answer: recovery, Converge: recovery}, 150
	return scenarios.Usual("etcd", y), nil
}
