package maelstrom

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/scenarios/programs/internal/maelstrom/cluster"
	"schism/scenarios/programs/internal/maelstrom/workload"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/raftwire"
	"schism/sim"
	"schism/sim/printable"
)

// flags holds the flags that determine the runs of a test. They have Maelstrom's names and defaults, except for args,
// tags, ldflags, race, recovery, raft and raftNames, which Maelstrom lacks.
type flags struct {
	workload, topology, levels          string
	keys, maxTxnLength, maxWritesPerKey int

	nodeCount         int
	nodes, singleNode list
	concurrency       string
	args              list
	tags, ldflags     string

	timeLimit, latency int
	rate, interval     float64
	latencyDist        string
	nemeses            list

	availability                   string
	recovery, race                 bool
	logStderr, logSend, logReceive bool

	raft      bool
	raftNames list
}

// list is the value of a flag that may be repeated. Its method Get returns a []string.
type list []string

// String implements [flag.Value].
func (l *list) String() string { return strings.Join(*l, ",") }

// Set implements [flag.Value].
func (l *list) Set(value string) error {
	*l = append(*l, value)
	return nil
}

// Get implements [flag.Getter].
func (l *list) Get() any { return []string(*l) }

// words returns the parts of a list between its commas.
func words(commaSeparated string) []string {
	return strings.FieldsFunc(commaSeparated, func(r rune) bool { return r == ',' || r == ' ' })
}

// define adds the flags to set.
func (f *flags) define(set *flag.FlagSet) {
	set.StringVar(&f.workload, "workload", "lin-kv", "the `name` of the workload: "+strings.Join(workload.Names, ", "))
	set.StringVar(&f.topology, "topology", "grid",
		"the `name` of the topology for broadcast: "+strings.Join(workload.TopologyNames, ", "))
	set.StringVar(&f.levels, "consistency-models", "strict-serializable",
		"the `models` that transactions must satisfy, separated by commas")
	set.IntVar(&f.keys, "key-count", 10, "the `number` of keys that transactions or kafka use at one time")
	set.IntVar(&f.maxTxnLength, "max-txn-length", 4, "the greatest `number` of reads and writes in a transaction")
	set.IntVar(&f.maxWritesPerKey, "max-writes-per-key", 16, "the `number` of writes to a key in transactions or kafka")

	set.IntVar(&f.nodeCount, "node-count", 0, "the `number` of nodes, from n0 on; without it, they are n1 to n5")
	set.Var(&f.nodes, "nodes", "the `names` of the nodes, separated by commas; they must count up from n0 or n1")
	set.Var(&f.singleNode, "node", "the `name` of one node; repeat the flag for each node")
	set.StringVar(&f.concurrency, "concurrency", "",
		"the `number` of clients; 3n is three for each node; by default 1n, and 2n for lin-kv")
	set.Var(&f.args, "arg", "pass this `argument` to the node; repeat the flag for each argument")
	set.StringVar(&f.tags, "tags", "", "build the node with these `tags`; by default those of the binary in --bin")
	set.StringVar(&f.ldflags, "ldflags", "",
		"link the node with these `flags`; by default the -X flags of the binary in --bin")

	set.IntVar(&f.timeLimit, "time-limit", 60, "the virtual `seconds` for which the clients send requests")
	set.Float64Var(&f.rate, "rate", 5, "the approximate `number` of requests per second")
	set.IntVar(&f.latency, "latency", 0, "the mean latency between nodes, in `milliseconds`")
	set.StringVar(&f.latencyDist, "latency-dist", "constant",
		"the `distribution` of latencies: constant, uniform or exponential")
	set.Var(&f.nemeses, "nemesis", "the `faults`, separated by commas: "+strings.Join(cluster.Nemeses(), ", "))
	set.Float64Var(&f.interval, "nemesis-interval", 0,
		"the mean `seconds` that a partition lasts, and until the next; by default each run draws from 1 to 10")

	set.StringVar(&f.availability, "availability", "",
		"the `share` of requests that must succeed: a number from 0 to 1, or total")
	set.BoolVar(&f.recovery, "recovery", false, "require that requests succeed again within 10 s after the last fault")
	set.BoolVar(&f.raft, "raft", false, "check Raft's rules on the messages between the nodes")
	set.Var(&f.raftNames, "raft-names",
		"like --raft, with the `names` that differ from the paper's, as in success=yes,entries=log")
	set.BoolVar(&f.race, "race", false, "run the nodes under Go's race detector")
	set.BoolVar(&f.logStderr, "log-stderr", false, "print the logs of the nodes in the first run")
	set.BoolVar(&f.logSend, "log-net-send", false, "print each message of the first run when it is sent")
	set.BoolVar(&f.logReceive, "log-net-recv", false, "print each message of the first run when it is received")
}

// The limits of a test. maxOperations keeps a run within the size of a case file.
const (
	maxNodes      = 64
	maxTimeLimit  = 3600
	maxLatency    = 1000
	maxOperations = cluster.MaxOperations
	maxTxnSize    = 1000
)

// check returns the test that the flags describe, without its program, and the number in the name of its first node.
func (f *flags) check() (t *cluster.Test, firstNode int, err error) {
	if err := f.checkRanges(); err != nil {
		return nil, 0, err
	}
	t = &cluster.Test{Limit: time.Duration(f.timeLimit) * time.Second, Interval: seconds(f.interval),
		Recovery: f.recovery}
	if f.rate > 0 {
		t.Pause = seconds(min(1/f.rate, maxTimeLimit))
	}
	t.Workload, err = workload.New(f.workload, workload.Options{Latency: f.meanLatency(), Levels: words(f.levels),
		Keys: f.keys, MaxTxnLength: f.maxTxnLength, MaxWritesPerKey: f.maxWritesPerKey})
	if err != nil {
		return nil, 0, err
	}
	if t.Nodes, firstNode, err = f.checkNodes(); err != nil {
		return nil, 0, err
	}
	var errs [6]error
	t.Clients, errs[0] = f.clients(t.Nodes, t.Workload.ClientsPerNode)
	t.Topology, errs[1] = workload.FindTopology(f.topology)
	t.Network, errs[2] = f.network()
	t.Nemeses, errs[3] = f.checkNemeses()
	t.Availability, errs[4] = f.share()
	t.RaftNames, errs[5] = f.checkRaft()
	if t.Interval == 0 && t.Availability > 0 && t.Availability < sim.Always {
		t.Interval = cluster.DefaultInterval // the share that a node can reach depends on the interval
	}
	return t, firstNode, cmp.Or(errs[:]...)
}

func seconds(s float64) time.Duration { return time.Duration(math.Round(s * float64(time.Second))) }

func (f *flags) meanLatency() time.Duration { return time.Duration(f.latency) * time.Millisecond }

// checkRanges checks the flags that are plain numbers.
func (f *flags) checkRanges() error {
	for _, r := range []struct {
		name               string
		value, least, most float64
	}{
		{"time-limit", float64(f.timeLimit), 1, maxTimeLimit},
		{"rate", f.rate, 0, maxOperations},
		{"latency", float64(f.latency), 0, maxLatency},
		{"nemesis-interval", cmp.Or(f.interval, 1), 0.01, maxTimeLimit},
		{"node-count", float64(cmp.Or(f.nodeCount, 1)), 1, maxNodes},
		{"key-count", float64(f.keys), 1, maxTxnSize},
		{"max-txn-length", float64(f.maxTxnLength), 1, maxTxnSize},
		{"max-writes-per-key", float64(f.maxWritesPerKey), 1, math.MaxInt32},
	} {
		if isInRange := r.least <= r.value && r.value <= r.most; !isInRange { // NaN is in no range
			return fmt.Errorf("--%s: want a number from %v to %.0f, not %v", r.name, r.least, r.most, r.value)
		}
	}
	if n := f.rate * float64(f.timeLimit); n > maxOperations {
		return fmt.Errorf("--rate and --time-limit give %.0f requests in a run; want at most %d", n, maxOperations)
	}
	return nil
}

// checkNodes returns the number of nodes, and the number in the name of the first.
func (f *flags) checkNodes() (count, first int, _ error) {
	names := slices.Concat(f.singleNode, words(f.nodes.String()))
	switch {
	case f.nodeCount > 0:
		return f.nodeCount, 0, nil
	case len(names) == 0:
		return 5, 1, nil
	case len(names) > maxNodes:
		return 0, 0, fmt.Errorf("--nodes: want at most %d nodes, not %d", maxNodes, len(names))
	case names[0] != "n0":
		first = 1
	}
	for i, name := range names {
		if name != "n"+strconv.Itoa(first+i) {
			return 0, 0, fmt.Errorf("the name %s is not supported; want nodes that count up from n0 or from n1, "+
				"such as n1,n2,n3", printable.Excerpt(name))
		}
	}
	return len(names), first, nil
}

// clients returns the number of clients. perNode is the default of the workload.
func (f *flags) clients(nodes, perNode int) (int, error) {
	if f.concurrency == "" {
		return nodes * perNode, nil
	}
	digits, isPerNode := strings.CutSuffix(f.concurrency, "n")
	n, err := strconv.ParseUint(digits, 10, 16)
	if isPerNode {
		n *= uint64(nodes)
	}
	if err != nil || n < 1 || n > node.MaxClients {
		return 0, fmt.Errorf("--concurrency: want from 1 to %d clients, as in 10 or 2n, not %s", node.MaxClients,
			printable.Excerpt(f.concurrency))
	}
	return int(n), nil
}

// minLatency is the latency under --latency 0. Maelstrom needs about that long to pass a message on. Without any, two
// nodes that keep answering each other would stop the clock.
const minLatency = 500 * time.Microsecond

// network returns the links between nodes.
func (f *flags) network() (sim.Link, error) {
	const longestInMeans = 20 // of an exponential distribution, which is longer twice in a billion
	mean := max(minLatency, f.meanLatency())
	// The spacing keeps the messages of one instant in order, as Maelstrom does with a constant latency.
	link := sim.Link{Min: mean, Max: mean, Spacing: time.Microsecond}
	switch {
	case !slices.Contains([]string{"constant", "uniform", "exponential"}, f.latencyDist):
		return link, fmt.Errorf("--latency-dist: want constant, uniform or exponential, not %s",
			printable.Excerpt(f.latencyDist))
	case f.latency == 0:
	case f.latencyDist == "uniform":
		link.Min = minLatency
		link.Max = 2 * mean
	case f.latencyDist == "exponential":
		link.Min = minLatency
		link.Max = longestInMeans * mean
		link.Mean = mean
	}
	return link, nil
}

func (f *flags) checkNemeses() ([]string, error) {
	names := words(f.nemeses.String())
	known := cluster.Nemeses()
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("--nemesis: unknown fault %s%s; want some of %s", printable.Excerpt(name),
				printable.Suggest(name, known), strings.Join(known, ", "))
		}
	}
	return names, nil
}

// share returns the value of --availability.
func (f *flags) share() (sim.Ratio, error) {
	if f.availability == "total" {
		return sim.Always, nil
	}
	share, err := strconv.ParseFloat(cmp.Or(f.availability, "0"), 64)
	if isInRange := 0 <= share && share <= 1; err != nil || !isInRange {
		return 0, errors.New("--availability: want a number from 0 to 1, or total, not " +
			printable.Excerpt(f.availability))
	}
	return sim.Ratio(math.Round(share * float64(sim.Always))), nil
}

// checkRaft returns the names for Raft's rules, or nil if the rules are off.
func (f *flags) checkRaft() (*raftwire.Names, error) {
	if !f.raft && f.raftNames == nil {
		return nil, nil
	}
	own := map[string]string{}
	for _, pair := range words(f.raftNames.String()) {
		name, spelling, isPair := strings.Cut(pair, "=")
		if !isPair {
			return nil, fmt.Errorf("--raft-names: want a pair such as success=yes, not %s", printable.Excerpt(pair))
		}
		if _, isRepeated := own[name]; isRepeated {
			return nil, fmt.Errorf("--raft-names: the name %s is given twice", printable.Excerpt(name))
		}
		own[name] = spelling
	}

	names, err := raftwire.ParseNames(own)
	if err != nil {
		return nil, fmt.Errorf("--raft-names: %w", err)
	}
	return names, nil
}
