// Package maelstrom implements the subcommand "schism maelstrom", which tests an unmodified Go node for Jepsen's
// Maelstrom. It turns the flags of "maelstrom test" into a scenario, and leaves hunting and reporting to the command.
//
// This package serves schism's command, and is not stable API.
//
// # Differences from Maelstrom
//
// docs/reference/maelstrom.md has the differences that most often fail a node. These are the others:
//
//   - Partitions. Maelstrom: They begin with the workload, and have the same mean length in all runs. schism: They
//     begin in the first half of the workload. Without "--nemesis-interval", each run draws their mean length.
//   - Requests in lin-kv. Maelstrom: Half of the clients only read. There are more compare-and-sets than writes, and
//     new keys over time. "--concurrency" is "1n". schism: In most runs, the clients of some node only read. The types
//     have equal shares, and the keys stay. "--concurrency" is "2n".
//   - Skipped or repeated messages. Maelstrom: A poll that returns an empty list for a key makes the checker forget
//     the client's position there. schism: The next poll with messages must still continue at that position.
//   - The order of a client's sends. Maelstrom: An assignment without the key makes the checker forget the client's
//     last send to it. schism: The offsets must rise, whichever keys are assigned.
//   - Cycles among sends and polls. Maelstrom: The checker also searches for them. schism: Each key is judged by
//     itself.
//   - A poll whose commit fails. Maelstrom: Its messages are not judged. schism: Its messages are judged.
//   - Final polls. Maelstrom: Each client polls all keys at once and commits, for 10 s in all. schism: A client polls
//     each key at each node without committing, until 10 s pass without a new message.
//   - A newly assigned key. Maelstrom: Its source starts at offset 0, although its documentation lets a client resume
//     at the committed offset. schism: A client starts at 0.
//   - A type of request that has never succeeded. Maelstrom: The test fails. schism: A client first tries it again at
//     each node, after the last fault.
//   - "--consistency-models". Maelstrom: It accepts all of Elle's models. schism: It refuses some, such as "read-
//     atomic", and then lists the others.
//   - Final reads of sets and counters. Maelstrom: All clients read at once. schism: A client reads one node after
//     another, and each answer is checked. Even then, the service seq-kv may give a node stale values, unless that node
//     has just changed a value in seq-kv.
//   - The service lww-kv. Maelstrom: Contrary to its documentation, it does not merge its replicas, and ignores
//     create_if_not_exists. schism: It follows the documentation, so a node that relies on these features can pass here
//     and fail under Maelstrom.
//   - Computers. Maelstrom: All nodes run on your computer. schism: Each node has a simulated computer, with the empty
//     folders "/tmp" and "~/maelstrom". It cannot see your files, and all nodes have the same process ID.
//   - Latencies. Maelstrom: They depend on your computer. schism: Computing takes almost no virtual time. Under "--
//     latency 0", a message between nodes or services takes half a millisecond.
package maelstrom

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/expense"
	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/maelstrom/cluster"
	"schism/scenarios/programs/internal/maelstrom/service"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/stacks"
	"schism/sim"
)

// Test is one call of the subcommand. Parse its flags, and then call [Test.Build].
type Test struct {
	flags
	cluster *cluster.Test
	figures figures
	// restoreNames is nil unless the test has renamed the nodes.
	restoreNames func()
}

// NewTest returns a test whose flags are in set.
func NewTest(set *flag.FlagSet) *Test {
	t := new(Test)
	t.flags.define(set)
	return t
}

// Build checks the flags, and builds the node from the result of [Source]. It returns the arguments for
// scenarios.Hosting. The cases of the scenario keep args; see [ArgumentsOf]. The progress of a long build, and the logs
// that the flags ask for, go to stderr. Once ctx is cancelled, each run is aborted unless it ends soon.
//
// From then on the process calls the nodes as Maelstrom does, until [Test.Close].
func (t *Test) Build(ctx context.Context, source string, args []string, stderr io.Writer) (
	harness.Scenario, harness.System, error) {

	c, firstNode, err := t.flags.check()
	if err == nil {
		c.Program, err = t.buildProgram(ctx, source, stderr)
	}
	if err != nil {
		return harness.Scenario{}, harness.System{}, err
	}
	c.Command = joinArguments(args)
	c.Observers = func() []sim.Observer { return []sim.Observer{expense.AbortOnInterrupt(ctx)} }
	s, y := t.begin(c, firstNode, stderr)
	return s, y, nil
}

// begin is the end of Build, once c has its program.
func (t *Test) begin(c *cluster.Test, firstNode int, logs io.Writer) (harness.Scenario, harness.System) {
	c.Record = t.figures.add
	c.Logs = t.logsOfFirstRun(logs)
	healthy := sync.OnceValue(c.HealthyNodes)
	c.Healthy = func(bool) *stacks.Healthy { return healthy() }
	t.cluster = c
	c.ExpectedCPU = t.expectedCPU()
	c.CPULimit = t.cpuLimit()
	t.restoreNames = sim.Rename(firstNode, service.Names)
	return c.Scenario()
}

// Close restores schism's own names for nodes. No run may be in progress.
func (t *Test) Close() {
	if t.restoreNames != nil {
		t.restoreNames()
	}
}

// The limits of a node. Its log has none that matters, since Maelstrom's library logs every message.
const (
	maxMemory = 1 << 30
	maxLog    = 1 << 40
	maxStep   = 5 * time.Second
	// raceSlowdown multiplies maxStep under the race detector.
	raceSlowdown = 10
)

// shownLines matches the lines of a node's log that a report shows.
var shownLines = regexp.MustCompile(`(?i)\b(panic|fatal|exception|leader|candidate|follower)\b[^{]*$`)

// buildProgram builds the node.
func (t *Test) buildProgram(ctx context.Context, source string, progress io.Writer) (node.Program, error) {
	s, err := sourceAt(source)
	if err != nil {
		return node.Program{}, err
	}
	s.Race = t.race
	s.Tags = t.tags
	s.OverridesTags = t.tags != ""
	s.LDFlags = t.ldflags
	binary, err := build.WithContext(ctx, s, progress)
	if err != nil {
		return node.Program{}, fmt.Errorf("building %s: %w", source, err)
	}
	p := node.Program{
		Binary: binary, Args: slices.Concat([]string{binary.Name}, t.args),
		Env:      []string{"HOME=/", "USER=root", "TZ=UTC"},
		Files:    map[string]string{tempDir + "/": "", installDir + "/": ""},
		Patterns: node.Patterns{Show: shownLines}, Memory: maxMemory, LogSize: maxLog, StepTime: maxStep,
	}
	if t.race {
		p.StepTime *= raceSlowdown
	}
	return p, nil
}

// The empty folders of a node. tempDir is the result of os.TempDir. installDir is ~/maelstrom, where many users have
// unpacked Maelstrom, and where their nodes therefore put logs.
const tempDir, installDir = "/tmp", "/maelstrom"

// HasLogs reports whether the flags ask for the logs of a run. Only the first run of the process prints them.
func (t *Test) HasLogs() bool { return t.logStderr || t.logSend || t.logReceive }

// logsOfFirstRun returns cluster.Test.Logs. A hunt and its shrinking make hundreds of runs, whose logs nobody could
// tell apart.
func (t *Test) logsOfFirstRun(w io.Writer) func() cluster.Logs {
	var hasRun atomic.Bool
	return func() (logs cluster.Logs) {
		if hasRun.Swap(true) {
			return logs
		}
		if t.logStderr {
			logs.Nodes = w
		}
		if t.logSend {
			logs.Sent = w
		}
		if t.logReceive {
			logs.Received = w
		}
		return logs
	}
}

// The default number of seeds is workBudget divided by the work of one run, but from minSeeds to maxSeeds.
const workBudget, minSeeds, maxSeeds = 100_000, 3, 50

// Seeds returns the default number of seeds of a test that was built. It depends on the flags alone, so that the
// result of a test is the same on every computer.
func (t *Test) Seeds() int { return max(minSeeds, min(maxSeeds, int(workBudget/t.work()))) }

// work estimates the cost of one run, as the number of requests times the number of nodes.
func (t *Test) work() float64 {
	const idleRate = 10 // timers and heartbeats of a node, in requests per second
	rate := t.rate
	if t.cluster.Workload.IsKafka {
		rate *= 2 // for the commits and the final polls
	}
	return float64(t.cluster.Nodes) * (rate + idleRate) * t.cluster.Limit.Seconds()
}

// expectedCPU returns the CPU time that the requested work explains. A node that floods the others with each request
// needs about a quarter of a millisecond for each unit of work.
func (t *Test) expectedCPU() time.Duration {
	expected := time.Duration(t.work()) * time.Millisecond / 4
	if t.race {
		expected *= raceSlowdown
	}
	return expected
}

// cpuLimit returns the CPU time after which a run is aborted.
func (t *Test) cpuLimit() time.Duration {
	const leastSeconds, margin = 30, 4
	least := leastSeconds * time.Second
	if t.race {
		least *= raceSlowdown
	}
	return least + (margin * t.expectedCPU()).Truncate(time.Second)
}

// FiguresOf returns lines with the messages per operation and the stable latencies, and the same figures as a JSON
// object, or null if no run was judged. It ends their recording, since the runs of the shrinker would distort them.
//
// It covers only the runs that a hunt of s has counted, which have the first of its seeds. For example, if seed 1 fails
// while another worker finishes seed 2, the report has one run, and so must the figures.
func (t *Test) FiguresOf(s *harness.Scenario, seeds harness.Seeds, runs int) ([]string, json.RawMessage, error) {
	counted := make(map[uint64]bool)
	for i := range min(runs, maxRecorded) {
		counted[cluster.RunID(harness.NewRun(s, seeds.At(i)))] = true
	}
	t.figures.keep(counted)

	sum := t.figures.end()
	object, err := json.Marshal(sum)
	return sum.lines(), object, err
}
