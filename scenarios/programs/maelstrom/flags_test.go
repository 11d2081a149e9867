package maelstrom

import (
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/programs/internal/maelstrom/cluster"
)

// parseFlags returns a test with the flags in text.
func parseFlags(tb testing.TB, text string) *Test {
	tb.Helper()
	set := flag.NewFlagSet("maelstrom", flag.ContinueOnError)
	test := NewTest(set)
	if err := set.Parse(strings.Fields(text)); err != nil {
		tb.Fatal(err)
	}
	return test
}

func TestFlagsHaveMaelstromsMeanings(t *testing.T) {
	for flags, want := range map[string]string{
		"":                                                 "lin-kv n1+5 clients=10 pause=200ms limit=1m0s timeout=1s",
		"--workload echo --node-count 3":                   "echo n0+3 clients=3 pause=200ms limit=1m0s timeout=5s",
		"--nodes n1,n2 --concurrency 3n":                   "n1+2 clients=6",
		"--node n0 --node n1 --concurrency 5":              "n0+2 clients=5",
		"--nodes n1 --node-count 2":                        "n0+2",
		"--rate 0.5 --time-limit 7":                        "pause=2s limit=7s",
		"--rate 0":                                         "pause=0s",
		"--latency-dist exponential":                       "latency=500µs..500µs/0s",
		"--latency 200":                                    "timeout=2s latency=200ms..200ms/0s",
		"--latency 10 --latency-dist uniform":              "latency=500µs..20ms/0s",
		"--latency 10 --latency-dist exponential":          "latency=500µs..200ms/10ms",
		"--nemesis partition,pause --nemesis-interval 2.5": "[partition pause] interval=2.5s",
		"--availability total":                             "interval=0s availability=100%",
		"--availability 0.9":                               "interval=10s availability=90%",
	} {
		c, first, err := parseFlags(t, flags).flags.check()
		if err != nil {
			t.Errorf("%q: %v", flags, err)
			continue
		}
		got := fmt.Sprintf("%s n%d+%d clients=%d pause=%v limit=%v timeout=%v latency=%v..%v/%v %v interval=%v "+
			"availability=%v", c.Workload.Name, first, c.Nodes, c.Clients, c.Pause, c.Limit, c.Workload.Timeout,
			c.Network.Min, c.Network.Max, c.Network.Mean, c.Nemeses, c.Interval, c.Availability)
		if !strings.Contains(got, want) {
			t.Errorf("%q gives %s, want %s", flags, got, want)
		}
	}
}

func TestWrongFlagsAreRefused(t *testing.T) {
	for flags, want := range map[string]string{
		"--workload lin-vk":           "did you mean",
		"--topology star":             "unknown topology",
		"--nemesis kill":              "unknown fault",
		"--nodes a,b":                 `"a" is not supported`,
		"--nodes n1,n3":               `"n3" is not supported`,
		"--node-count 65":             "--node-count: want a number from 1 to 64",
		"--node-count -1":             "--node-count",
		"--concurrency 0":             "--concurrency",
		"--concurrency 100n":          "--concurrency",
		"--concurrency n":             "--concurrency",
		"--rate -1":                   "--rate",
		"--rate NaN":                  "--rate",
		"--rate 5000":                 "300000 requests in a run",
		"--time-limit 0":              "--time-limit",
		"--latency -1":                "--latency",
		"--latency-dist normal":       "--latency-dist",
		"--nemesis-interval 0.000001": "--nemesis-interval",
		"--availability 2":            "--availability",
		"--availability most":         "--availability",
		"--raft-names term":           "want a pair",
		"--raft-names trem=t":         "unknown name",
		"--raft-names term=a,term=b":  "twice",
		"--key-count 0":               "--key-count",
		"--workload txn-list-append --consistency-models causal-cerone": "is not supported",
		"--workload txn-list-append --consistency-models ,":             "at least one",
	} {
		if _, _, err := parseFlags(t, flags).flags.check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want an error with %q", flags, err, want)
		}
	}
}

func TestLargeTestsGetFewerSeeds(t *testing.T) {
	for flags, want := range map[string]int{
		"--node-count 3 --time-limit 20 --rate 20":   50,
		"--node-count 3 --time-limit 20 --rate 100":  15,
		"--node-count 25 --time-limit 20 --rate 100": 3,
	} {
		test := parseFlags(t, flags)
		test.cluster, _, _ = test.flags.check()
		if got := test.Seeds(); got != want {
			t.Errorf("%q has %d seeds, want %d", flags, got, want)
		}
	}
}

func TestCaseKeepsAnyArguments(t *testing.T) {
	args := []string{"--bin", "./my node", "--arg", "", "--arg", "a\"b\\\nc", "--arg", "'x'", "--rate", "0.5"}
	text := "schema 2\nsetting " + recorded.MaelstromCommand + " " + joinArguments(args) + "\nseed 1\n"
	if got := ArgumentsOf([]byte(text)); !slices.Equal(got, args) {
		t.Errorf("got %q from\n%s", got, text)
	}
	if got := ArgumentsOf([]byte("schema 2\nsetting yield 3\n")); got != nil {
		t.Errorf("another case has the arguments %q", got)
	}
}

func TestFiguresCountEachRunOnce(t *testing.T) {
	var f figures
	f.add(cluster.Figures{Run: 1, Operations: 10, Messages: 50, PeerMessages: 30,
		StableLatencies: []time.Duration{time.Second}})
	for i := range 2 {
		f.add(cluster.Figures{Run: 2, Operations: 30 - i, Messages: 70, PeerMessages: 10,
			StableLatencies: []time.Duration{0, 1999 * time.Microsecond}})
	}
	want := []string{"messages per operation: 1.00 between servers (3.00 in the worst run), 3.00 in all",
		"stable latencies: median 1 ms, 95 % 1000 ms, 99 % 1000 ms, maximum 1000 ms"}
	if got := f.end().lines(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	const object = `{"runs":2,"operations":40,"messages_per_operation":{"servers":1,"servers_worst_run":3,"all":3},` +
		`"stable_latencies_ms":{"median":1,"p95":1000,"p99":1000,"max":1000}}`
	if got, err := json.Marshal(f.end()); string(got) != object {
		t.Errorf("got %s and %v, want %s", got, err, object)
	}

	f.add(cluster.Figures{Run: 3, Operations: 1})
	if got := f.end().lines(); !slices.Equal(got, want) {
		t.Errorf("after the end, got %q", got)
	}
}
