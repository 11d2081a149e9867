//go:build expensive && linux

package programs_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/sim"
)

// handwritten returns a case without any setting. Semicolons separate the lines of ops and of faults.
func handwritten(t *testing.T, c programs.Cluster, ops, faults string) *scenarios.Case {
	t.Helper()
	clients := 1
	if strings.Contains(ops, ";c2 ") {
		clients = 2
	}
	s := scenarios.Hosting(scenarios.Scenario{Name: "handwritten", Servers: c.Sizes[0], Clients: clients,
		Plan: scenarios.Scripted(""), HealAt: time.Second, Settle: 20 * time.Second, Network: scenarios.LAN(),
		Disk: scenarios.SSD()}, c.System(t))
	text := fmt.Sprintf("-- case --;schema 2;scenario %s;seed 1;probe true;-- workload --;%s;-- schedule --;%s;",
		s.Name, ops, faults)

	find := func(string) (*scenarios.Scenario, error) { return s, nil }
	parsed, err := harness.ParseCase([]byte(strings.ReplaceAll(text, ";", "\n")), find)
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}

func TestEveryClientReadsLargeValues(t *testing.T) {
	const largest = 1 << 20
	kv := services.Workload{Model: "kv"}
	plain := objects("kv", objectsHTTP(kv))
	learning := objects("kv", objectsHTTP(kv), "-untidy") // its acknowledgement repeats the value

	secure := objectsHTTP(kv)
	secure.TLS = true
	program := programs.Client(programs.Program{Package: "./testdata/objects/client"}, kv.Service())

	// These requests have a transport of their own, which those of the operator share.
	eventual := services.Workload{Model: "kv", Level: "eventual"}
	comparing := objects("kv", programs.Redis{Port: 6379, Workload: eventual}, "-local-reads")
	comparing.LocalRead = "POST :8080/read key={key} -> result.value"

	served := servedObjects()
	for _, test := range []struct {
		name         string
		cluster      programs.Cluster
		update       string
		values, size int
	}{
		{"HTTP within the window", plain, "write", 1, 200_000},
		{"HTTP beyond the window", plain, "write", 1, 300_000},
		{"HTTP", plain, "write", 1, largest},
		{"learned replies", learning, "write", 1, largest},
		{"TLS", objects("kv", secure, "-cert", "{tls-cert}", "-key", "{tls-key}"), "write", 1, largest},
		{"Redis", served["redis/kv"], "write", 1, largest},
		{"client program", objects("kv", program), "write", 1, largest},
		{"local read", comparing, "write", 1, largest},
		{"log over HTTP", served["http/log"], "append", 17, 16 << 10},
		{"set over Redis", served["redis/set"], "add", 2, largest},
	} {
		t.Run(test.name, func(t *testing.T) {
			if test.cluster.LocalRead == "" {
				test.cluster.Sizes = []int{1} // a follower would keep copying the values
			}
			var ops strings.Builder
			for i := range test.values {
				fmt.Fprintf(&ops, "c1 10ms n1 %s x 1.%d~%dB;", test.update, i+1, test.size)
			}

			c := handwritten(t, test.cluster, ops.String()+"c1 10ms n1 read x", "1s heal")
			if test.size == largest { // these rows have the host and the clients of a new run
				c.Settings = scenarios.DrawCase(c.Scenario, 1, sim.NewSeeded(1)).Settings
			}

			r := mustRun(t, c)
			if r.Verdict != checker.Valid {
				t.Fatalf("the run is %v: %v %s", r.Verdict, r.Violations, r.Reasons())
			}
			if update := r.History[0]; update.Outcome != sim.OK {
				t.Errorf("the outcome of %v is %v", update.Input, update.Outcome)
			}
			read := fmt.Sprint(r.History[test.values].Output)
			if strings.Count(read, fmt.Sprintf("~%dB", test.size)) != test.values {
				t.Errorf("the read returns %.200s", read)
			}
		})
	}
}
