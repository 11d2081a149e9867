package programs_test

import (
	"fmt"
	"log"

	"schism/scenarios"
	"schism/scenarios/programs"
)

// This example cuts the leader of a Raft cluster off from its followers. A test would call cluster.System(t), and pass
// all scenarios to scenarios.HuntEach.
func Example() {
	cluster := programs.Cluster{
		Server: programs.Program{
			Package: "./examples/plainraft",
			Args:    []string{"-name={name}", "-peers={peers}"},
			Log:     programs.Log{Leads: `leads term (\d+)`, Follows: `steps down`},
		},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}"},
	}
	system, err := cluster.Build()
	if err != nil {
		log.Fatal(err)
	}

	table := scenarios.Table(scenarios.Usual("raft", system))
	report := table.Must("raft/calm").WithFaults("2s isolate leader; 8s heal").Run(1, scenarios.Options{})
	fmt.Println(report.Verdict)
}

// The first server creates the cluster, and the operator adds the others one after another.
func ExampleFormation() {
	cluster := programs.Cluster{
		Server:    programs.Program{Package: "./cmd/server", Args: []string{"-id={name}", "{first:-bootstrap}"}},
		Formation: &programs.Formation{InOrder: true, Join: "POST /join?id={name}&addr={ip}:7000"},
		Clients:   programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key} {value}"},
	}
	system, err := cluster.Build()
	if err != nil {
		log.Fatal(err)
	}

	for _, s := range scenarios.Usual("server", system) {
		fmt.Println(s.Name)
	}
}
