//go:build expensive && linux

package programs_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/sim"
)

// observation is the log that n1 must have with the given arguments of the probe and faults. n1 begins at 0.5 s.
type observation struct{ name, args, faults, log string }

// plain is pair without lags, yields and split writes.
func plain(args, reads string) programs.Cluster {
	c := pair(probe(args))
	c.Settings = map[string][]string{"yield": {"0"}, "lag": {"0s"}, "split": {"0"}, "net.reads": {reads},
		"client.replies": {"strict"}}
	return c
}

// playFor is play for a given time.
func playFor(t *testing.T, d time.Duration, c programs.Cluster, faults string) *scenarios.Report {
	t.Helper()
	y := c.System(t)
	y.SafetyOnly = true
	y.TimeScale = 1
	return scenarios.Hosting(scenarios.Scenario{
		Name: "probe", Servers: 2, Clients: 1, Whole: true, HealAt: d,
		Plan:    scenarios.Scripted(strings.ReplaceAll(faults, ";", "\n")),
		Network: sim.Link{Min: time.Millisecond, Max: 5 * time.Millisecond},
	}, y).Run(1, scenarios.Options{Attachments: true})
}

func observeFor(t *testing.T, d time.Duration, reads string, observations []observation) {
	for _, o := range observations {
		t.Run(o.name, func(t *testing.T) {
			r := playFor(t, d, plain(o.args, reads), o.faults)
			if contains(t, r.Attachments["n1.log"], o.log); r.Violation != nil {
				t.Error(r.Violation)
			}
		})
	}
}

// timesOutAt returns the pattern of a timeout at a time that begins with the given digits.
func timesOutAt(seconds string) string {
	return `\n` + regexp.QuoteMeta(seconds) + `.*connection timed out`
}

// staysOpen matches a log that ends with the first line of the probe.
const staysOpen = `^.*\n.*\n$`

func TestSilentPeersTimeOut(t *testing.T) {
	const cut, outage = "1s isolate n2", "1s crash n2 losing 100%"
	observeFor(t, 8000*time.Second, "separate", []observation{
		{"keep-alive", "keep-alive", "2s isolate n2", timesOutAt("4.5")},
		{"keep-alive without power", "keep-alive", outage, timesOutAt("3.5")},
		{"answers are cut off", "keep-alive", "1s cut n2 -> n1", timesOutAt("3.5")},
		{"blackhole", "keep-alive", "1s blackhole n1 -> n2", timesOutAt("3.5")},
		{"Go's defaults", "keep-alive-of-go", cut, timesOutAt("150.5")},
		{"Linux's defaults", "keep-alive-of-host", cut, timesOutAt("7875.5")},
		{"options of the listener", "inherit", "2s isolate n2", timesOutAt("79.0")},
		{"user timeout replaces the count", "keep-alive-limited", cut, timesOutAt("10.5")},
		{"user timeout", "user-timeout", cut, timesOutAt("4.5")},
		{"user timeout of a dial", "user-timeout", "1ms isolate n2", timesOutAt("2.5")},
		{"retransmission suspends keep-alive", "retransmit", cut, timesOutAt("926.1")},
		{"unsent data is discarded", "late-data", "2s isolate n2;6s heal", `^.*\n.*\n16\.0.*read "" .*reset by peer`},
	})
}

func TestLivePeersDoNotTimeOut(t *testing.T) {
	observeFor(t, 20*time.Minute, "separate", []observation{
		{"healthy", "keep-alive", "", staysOpen},
		{"keep-alive is off", "no-keep-alive", "1s isolate n2", staysOpen},
		{"paused", "keep-alive", "1s pause n2", staysOpen},
		{"paused with data", "user-timeout", "1s pause n2", staysOpen},
		{"paused, then cut off", "user-timeout", "1s pause n2;3s isolate n2", staysOpen},
		{"slow", "user-timeout", "1s drag n2 10s..20s", staysOpen},
		{"itself paused", "keep-alive", "1s pause n1;60s resume n1", staysOpen},
		{"short cuts", "keep-alive", "1s isolate n2;3s heal;4s isolate n2;6s heal", staysOpen},
		{"healed in time", "user-timeout", "1s isolate n2;3s heal;4s isolate n2", staysOpen},
	})
}

func TestEndOfAProcessResetsUnreadConnections(t *testing.T) {
	const reset, eof = `\n2\.0.*connection reset by peer`, `\n2\.0.* 0 <nil>`
	observeFor(t, 30*time.Second, "separate", []observation{
		{"killed", "write-once", "2s crash n2", reset},
		{"terminated", "write-once", "2s provoke n2 sigterm", reset},
		{"not accepted", "unaccepted", "2s crash n2", reset},
		{"linger", "linger", "2s crash n2", reset},
		{"data for a paused process", "read-later", "1s pause n2;2s crash n2", reset},
		{"all is read", "all-read", "2s crash n2", eof},
		{"all is read after a pause", "read-later", "1s pause n2;1800ms resume n2;2s crash n2", eof},
		{"same addresses again", "same-port", "2s crash n2 losing 100%;3s restart n2",
			`(?s)accepts 127.0.1.2:5000.*\n4\.0[^\n]*reset by peer`},
		{"half-open", "keep-alive", "1s half-open n2 -> n1", `\n1\.5.*connection reset by peer`},
	})
}

func TestAddressesAndPorts(t *testing.T) {
	observeFor(t, 30*time.Second, "separate", []observation{
		{"closed UDP port", "ask udp :7000 n2:9", "", `read: connection refused`},
		{"UDP to a crashed peer", "ask udp :7000 n2:7000", "1ms crash n2", `read: connection refused`},
		{"UDP to a peer without power", "ask udp :7000 n2:7000", "1ms crash n2 losing 100%", `i/o timeout`},
		{"UDP across a cut", "ask udp :7000 n2:9", "1ms cut n2 -> n1", `i/o timeout`},
		{"UDP to a client without a process", "ask udp :7000 c1:9", "", `read: connection refused`},

		{"interfaces", "interfaces", "", `1 lo 65536 up\|loopback\|running  \[127.0.0.1/8 ::1/128\]\n` +
			`.* 2 eth0 1500 up\|broadcast\|multicast\|running 02:00:0a:00:01:01 \[10.0.1.1/16\]\n` +
			`.* route \[10 0 0 1\]\n.* outbound 10.0.1.1:`},
		{"private address", "ask tcp :7000 10.0.1.2:7000 n2:7000 10.0.1.1:7000", "",
			`n2 10.0.1.1:\d+ to 10.0.1.2:7000\n.* n2 127.0.1.1:\d+ to 127.0.1.2:7000\n.* n1 10.0.1.1:\d+ to 10.0.1.1:`},
		{"bound to eth0", "ask tcp own:7000 10.0.1.2:7000 n2:7000 127.0.0.1:7000", "",
			`to 10.0.1.2:7000\n.* to 10.0.1.2:7000\n.*refused`},
		{"UDP on eth0", "ask udp own:7000 10.0.1.2:7000 n2:7000", "", `n2 10.0.1.1:\d+\n.* n2 127.0.1.1:`},
		{"no uplink", "ask tcp :7000 192.0.2.1:80 [2001:db8::1]:80", "", `is unreachable\n.*is unreachable`},

		{"IPv6 loopback", "ask tcp [::1]:7000 [::1]:7000 127.0.0.1:7000 n2:7000", "",
			`n1 \[::1\]:\d+ to \[::1\]:7000\n.*refused\n.*refused`},
		{"dual stack", "ask tcp :7000 [::1]:7000 127.0.0.1:7000", "", `n1 \[::1\]:.*\n.* n1 127.0.0.1:`},
		{"dual stack UDP", "ask udp :7000 [::1]:7000 127.0.0.1:7000", "", `n1 \[::1\]:.*\n.* n1 127.0.0.1:`},
		{"IPv6 only", "ask tcp6 :7000 [::1]:7000 127.0.0.1:7000 n2:7000", "", `n1 \[::1\]:.*\n.*refused\n.*refused`},
		{"IPv4 only", "ask tcp4 :7000 [::1]:7000 n2:7000", "", `refused\n.* n2 127.0.1.1:`},

		{"shared TCP port", "share tcp", "", `map\[0:\d+ 1:\d+\]`},
		{"shared UDP port", "share udp", "", `map\[0:\d+ 1:\d+\]`},
		{"autobind", "autobind", "", `unix @ to @[0-9a-f]{5}\n`},
	})
}

func TestEphemeralPortsDifferBetweenLives(t *testing.T) {
	for args, faults := range map[string]string{
		"port":    "2s crash n1 losing 100%;3s restart n1",
		"callers": "2s crash c1;3s restart c1",
	} {
		c := plain(args, "separate")
		c.Clients = programs.HTTP{Port: 80, Get: "GET /{key}", Put: "PUT /{key} {value}"}
		log := playFor(t, 10*time.Second, c, faults).Attachments["n1.log"].String()
		contains(t, log, `\n[01]\..* from `, `\n[3-9]\..* from `)
		seen := map[string]bool{}
		for _, from := range regexp.MustCompile(`from \S+`).FindAllString(log, -1) {
			if seen[from] {
				t.Errorf("%s: two connections %s", args, from)
			}
			seen[from] = true
		}
	}
}

func TestWritesShareARead(t *testing.T) {
	observeFor(t, 30*time.Second, "merged", []observation{
		{"one step", "burst", "", `read "0123456789"`},
		{"prompt reader", "trickle", "", `read "0" .*\n.* read "1" `},
		{"paused reader", "trickle", "2s pause n1;5s resume n1", `read "123"`},
		{"healed cut", "trickle", "2s isolate n1;5s heal", `read "123"`},
	})
	observeFor(t, 30*time.Second, "separate", []observation{{"separate", "burst", "", `read "0" .*\n.* read "1" `}})
}

func TestUnsimulatedNetworkIsReported(t *testing.T) {
	for args, detail := range map[string]string{
		"option 1 18": "setsockopt with the option 18 of level 1", // SO_RCVLOWAT
		"broadcast":   "multicast or broadcast",
		"packets":     "socket with the address family 17",
	} {
		contains(t, playFor(t, time.Second, plain(args, "separate"), "").Violation, "unsupported:", detail)
	}
}
