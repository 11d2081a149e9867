//go:build expensive && linux

package programs_test

import (
	"fmt"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
)

func TestListedPortsOfTheLoopbackLeadToTheirServers(t *testing.T) {
	const tcp, udp = "ask tcp 127.0.0.1:700{number} ", "ask udp 127.0.0.1:700{number} "
	const fromPeer = `n2 127.0.1.1:\d+ to 127.0.0.1:7002`
	for _, o := range []observation{
		{"peer", tcp + "localhost:7002", "", fromPeer},
		{"peer by its name", tcp + "n2:7002", "", fromPeer},
		{"wildcard", "ask tcp :700{number} :7002", "", fromPeer},
		{"IPv6", "ask tcp [::1]:700{number} [::1]:7002", "", `n2 .* to \[::1\]:7002`},
		{"own port", tcp + "localhost:7001", "1ms isolate n1", `n1 127.0.0.1:\d+ to 127.0.0.1:7001`},
		{"port that is not listed", "ask tcp 127.0.0.1:900{number} localhost:9002 n2:9002", "", `refused\n.*refused`},
		{"server beyond the size", tcp + "localhost:7003", "", `refused`},
		{"partition", tcp + "localhost:7002", "1ms isolate n2", timesOutAt("127.5")},
		{"healed partition", tcp + "localhost:7002", "1ms isolate n2;5s heal", `\n[5-9]\..* ` + fromPeer},
		{"crashed peer", tcp + "localhost:7002", "1ms crash n2", `refused`},
		{"peer without power", tcp + "localhost:7002", "1ms crash n2 losing 100%", timesOutAt("127.5")},
		{"restarted peer", tcp + "localhost:7002", "1ms crash n2;100ms restart n2", fromPeer},
		{"restarted caller", tcp + "localhost:7002", "1ms crash n1;100ms restart n1", fromPeer},

		{"UDP", udp + "localhost:7002", "", `n2 127.0.1.1:\d+`},
		{"UDP by the name", "ask udp :700{number} n2:7002", "", `n2 127.0.1.1:\d+`},
		{"UDP between listeners", "gossip 127.0.0.1:700{number} 127.0.0.1:7002", "",
			`n2 127.0.0.1:7001 from 127.0.0.1:7002`},
		{"UDP in a partition", udp + "localhost:7002", "1ms isolate n2", `i/o timeout`},
		{"closed UDP port", udp + "localhost:6002", "", `read: connection refused`},
		{"UDP to a crashed peer", udp + "localhost:7002", "1ms crash n2", `read: connection refused`},
	} {
		t.Run(o.name, func(t *testing.T) {
			c := plain(o.args, "separate")
			c.LoopbackPorts = [][]int{{7001, 7002, 7003}, {6001, 6002}}
			r := playFor(t, 140*time.Second, c, o.faults)
			contains(t, r.Attachments["n1.log"], o.log)
			if r.Violation != nil {
				t.Error(r.Violation)
			}
		})
	}
}

// onLocalhost returns a primary and a backup that have 127.0.0.1 in their source.
func onLocalhost(port string, ports [][]int) programs.Cluster {
	return programs.Cluster{
		Sizes: []int{2}, LoopbackPorts: ports,
		Server:  programs.Program{Package: "./testdata/localhost", Args: []string{port}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?v={value}"},
	}
}

func TestTrialLeadsToLoopbackPorts(t *testing.T) {
	const advice = `\n    LoopbackPorts: \[\]\[\]int\{\{8080, 8081\}\},`
	ports := [][]int{{8080, 8081}}
	for _, port := range []string{"8080", "808{index}"} {
		_, err := try(t, onLocalhost(port, nil))
		contains(t, fmt.Sprint(err), advice)
	}
	_, err := try(t, onLocalhost("8080", ports))
	contains(t, fmt.Sprint(err), "n2 listens on the port 8080, which Cluster.LoopbackPorts gives to n1")
	if warnings, err := try(t, onLocalhost("808{index}", ports)); warnings != "" || err != nil {
		t.Errorf("after the advice: %s %v", warnings, err)
	}
}

func TestPartitionShowsTheBugOfServersOnLocalhost(t *testing.T) {
	c := onLocalhost("808{index}", [][]int{{8080, 8081}})
	c.Settings = map[string][]string{"lag": {"0s"}}
	calm := usual(t, c, "calm").Run(1, scenarios.Options{})
	if ok, failed, unknown := calm.Outcomes(); calm.Verdict != checker.Valid || ok == 0 || failed+unknown > 0 {
		t.Errorf("without faults: %s %v, with %d failed and %d unknown", calm.Verdict, calm.Violation, failed, unknown)
	}
	if r := usual(t, c, "isolate-leader").Run(1, scenarios.Options{}); r.ID() != checker.Linearizability {
		t.Errorf("in a partition: %s %v", r.Verdict, r.Violation)
	}
}
