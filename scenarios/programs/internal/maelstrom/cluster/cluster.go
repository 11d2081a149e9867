// Package cluster makes a scenario from a node for Maelstrom. The node runs as a whole program on each server, and
// each line that it prints becomes a message of the simulated world. The services are the world's dependencies.
//
// A run has these phases:
//
//  1. Each node gets init, and then the topology if the workload has one; see server.go.
//  2. The clients send their requests, and the faults happen, for Test.Limit; see timetable.go and plan.go.
//  3. All faults end, and the first client makes the last requests; see ending.go.
//  4. The history is judged; see judge.go.
//
// The package neither reads flags nor builds the node.
//
// # The clients
//
// Besides the differences in docs/reference/maelstrom.md, the clients differ from Maelstrom's in these details:
//
//   - In g-counter, Maelstrom has more reads than additions. Here they have equal shares.
//   - Maelstrom's values in transactions and kafka count from 1 for each key. Ours are unique in the run.
//   - The messages of the final polls count in the figures, but these polls do not count as operations.
//   - If a poll returns a key unasked, Maelstrom's client polls it from then on. Here its messages are judged, but the
//     client keeps its keys.
//   - After a timeout, Maelstrom's client may get a new name. Ours keeps its name.
package cluster

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/clients/checklist"
	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/maelstrom/kafka"
	"schism/scenarios/programs/internal/maelstrom/protocol"
	"schism/scenarios/programs/internal/maelstrom/service"
	"schism/scenarios/programs/internal/maelstrom/workload"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/raftwire"
	"schism/scenarios/programs/internal/stacks"
	"schism/sim"
)

// Test describes all runs of one test.
type Test struct {
	// Command is the value of recorded.MaelstromCommand.
	Command  string
	Program  node.Program
	Workload *workload.Workload
	Topology workload.Topology

	Nodes, Clients int
	// Pause is the mean time from one request to the next one of any client, or 0 if there are no requests. Limit is
	// the time during which there are requests and faults.
	Pause, Limit time.Duration
	// Network describes the links among nodes and services. Those of the clients have no latency, as in Maelstrom.
	Network sim.Link
	// Nemeses lists the kinds of faults; see [Nemeses]. Interval is the mean time from the start of a partition to its
	// end, and from there to the next start. If it is 0, each run draws one.
	Nemeses  []string
	Interval time.Duration

	// Availability is the share of the requests that must succeed.
	Availability sim.Ratio
	// Recovery requires each type of request to succeed again after the last fault.
	Recovery bool
	// RaftNames, if not nil, turns on Raft's rules.
	RaftNames *raftwire.Names

	// ExpectedCPU is that of node.Run.
	ExpectedCPU time.Duration
	// CPULimit is the CPU time after which a run is aborted, or 0.
	CPULimit time.Duration
	// Observers is that of the system. It may be nil.
	Observers func() []sim.Observer
	// Logs, if not nil, is called when a run starts its first node.
	Logs func() Logs
	// Record, if not nil, gets the figures of each run that is judged. Several runs may call it at once.
	Record func(Figures)
	// Healthy is that of node.Run; see [Test.HealthyNodes].
	Healthy func(isUpgrade bool) *stacks.Healthy

	// hasScript is set if a user's script has replaced the faults of Nemeses.
	hasScript bool
}

// Logs holds the writers for the nodes' logs, and for the messages that they send and receive. Each may be nil.
type Logs struct{ Nodes, Sent, Received io.Writer }

const (
	// startup is the time before the first fault and request. Requests also wait for a setup that takes longer.
	startup = 100 * time.Millisecond
	// cost is the System.Cost of a node.
	cost = 10
)

// Scenario returns the scenario of t and its system, for scenarios.Hosting.
func (t *Test) Scenario() (harness.Scenario, harness.System) {
	s := harness.Scenario{
		Name: "maelstrom/" + t.Workload.Name, Doc: "Maelstrom's workload " + t.Workload.Name,
		Servers: t.Nodes, Clients: t.Clients, Network: t.Network, Plan: t.plan, HealAt: t.Limit,
		Whole: t.Pause == 0, // no client would keep the run going
	}
	if !s.Whole {
		s.Settle = initTimeout + topologyTimeout + t.longestEnding()
	}
	binary := t.Program.Binary
	y := harness.System{
		Setup: t.setUp, Startup: startup, Cost: cost, SafetyOnly: true,
		Build:    fmt.Sprintf("%s linux/%s %s@%s", binary.Release, binary.Arch, binary.Name, binary.Hash),
		Protocol: harness.Protocol{Reign: "term", Goroutines: true, Marks: map[string]string{}, Notation: notation},
	}
	y.Protocol.Deployment.Sources = build.Sources{binary}
	y.Protocol.Deployment.FromFlags = true
	y.Protocol.Deployment.Timing.Goroutines = []string{node.YieldSetting, node.LagSetting}
	for i := range service.Names {
		d := harness.Dependency{Nodes: []sim.NodeID{sim.Dependency(i + 1)}}
		y.Protocol.Deployment.Dependencies = append(y.Protocol.Deployment.Dependencies, d)
	}
	return s, y
}

var notation = []harness.Notation{
	{Pattern: `(?m)\byield (\d+)$`,
		Meaning: "at one in $1 locks, channel operations and system calls, another goroutine runs first"},
	{Pattern: `(?m)\blag (\S+s)$`, Meaning: "at some places, goroutines are delayed for up to $1"},
	{Pattern: `\badd messages (\d+)`, Meaning: "a request of the type broadcast with the message $1"},
	{Pattern: `\bappend (\d+) (\d+) -> @(\d+)`,
		Meaning: "a request of the type send gives the message $2 the offset $3 in the key $1"},
	{Pattern: `\b(\d+)@(\d+)`, Meaning: "the message $1 at the offset $2"},
	{Pattern: `\bassign ([\d,]+)`, Meaning: "the client lists the committed offsets of the keys $1, to poll them"},
	{Pattern: `\bpoll (\d+) at (n\d+)`, Meaning: "a final poll of the key $1 at $2, after the last fault and request"},
	{Pattern: `\bread \w+ at (n\d+)`, Meaning: "the final read of $1, 10 s after the last fault and request"},
}

// maxLag is the longest delay of a goroutine. It lets several messages overtake a handler, and is too short to change
// the latencies that a run reports.
const maxLag = 2 * time.Millisecond

// maxPollers bounds the goroutines of a node that loop without waiting. Each of them runs in every step, so a node
// that starts one for each request would never finish a run.
const maxPollers = 100

// run holds the state that the machines of one run share.
type run struct {
	*Test
	host *node.Run
	// id is the same for equal runs; see Figures.Run.
	id uint64
	// hasTimetable is set unless the shrinker has written the pauses into the workload; see recorded.Pacing.
	hasTimetable bool
	// nodes maps the names in messages to the nodes of the world.
	nodes map[string]sim.NodeID
	// logs is nil until the first node starts.
	logs *Logs
	// messages counts all messages, and peerMessages those with no client at either end.
	messages, peerMessages int

	// ready lists the servers whose setup is complete.
	ready []sim.NodeID
	// clients holds the machines of the clients.
	clients []*client
	// busy counts the clients that have not finished their workload.
	busy int
	// exchanges holds one element for each operation of the history, in the same order. requests also holds the
	// commits that follow polls.
	exchanges, requests []*exchange
	// kafka is empty in the other workloads.
	kafka kafka.Logs
	// raft is nil without RaftNames.
	raft *raftFeed
	// cutShort is the reason why the run has no ending, or "".
	cutShort string
}

// RunID returns the Figures.Run of a run that has just begun. It depends only on the seed.
func RunID(h *harness.Run) uint64 { return h.Rand(sim.Client(1)).Uint64() }

// setUp implements System.Setup.
func (t *Test) setUp(h *harness.Run) harness.System {
	t = t.followingScript(h)
	r := &run{Test: t, id: RunID(h), nodes: map[string]sim.NodeID{}, busy: len(h.Clients)}
	yields := node.Yields()
	r.host = &node.Run{Run: h, MaxPollers: maxPollers,
		CPULimit: t.CPULimit, ExpectedCPU: t.ExpectedCPU, FromFlags: true, Healthy: t.Healthy,
		Yield: max(0, harness.Pick(h, node.YieldSetting, yields[0], yields[1:]...)),
		Lag:   max(0, harness.Pick(h, node.LagSetting, 0, maxLag)),
	}
	r.host.HidesLayout = harness.Record(h, recorded.Layout, recorded.LayoutHidden) == recorded.LayoutHidden
	r.host.ListInterruptions()
	r.host.Hush = build.HushOf(h)
	// A setting without alternatives would not be saved.
	harness.Pick(h, recorded.MaelstromCommand, t.Command, t.Command)
	harness.Opt(h, recorded.Pacing, recorded.Timetable, []string{recorded.Timetable})
	r.hasTimetable = h.Setting(recorded.Pacing) == recorded.Timetable // a shrunk case lacks the setting

	r.clients = make([]*client, len(h.Clients))
	for _, id := range slices.Concat(h.Servers, h.Clients) {
		r.nodes[id.String()] = id
	}
	for i, name := range service.Names {
		r.nodes[name] = sim.Dependency(i + 1)
	}
	for _, text := range t.untested() {
		h.CheckOff(text)
	}
	harness.ChecklistOf(h).DeclareIf(t.Program.Binary.Race, checklist.Races)
	return harness.System{
		Server: r.newServer, Observers: r.watchRaft(h),
		Service: harness.ServiceOf[model.Request, model.Reply]{
			Draw: r.newSchedule().callsOf, Parse: t.Workload.Parse, ReadOnly: workload.IsRead, Client: r.newClient,
			Judge: r.judge, Model: t.Workload.Model, Plainer: t.Workload.Simpler,
		},
	}
}

// untested returns a line for each flag that would add faults or checks, and for the replies that no check reads.
func (t *Test) untested() (lines []string) {
	var unused []string
	for _, n := range nemeses {
		if !slices.Contains(t.Nemeses, n.name) && t.Nodes >= n.leastNodes {
			unused = append(unused, n.name)
		}
	}

	if len(unused) > 0 && !t.hasScript {
		lines = append(lines, "more faults: add --nemesis "+strings.Join(unused, ","))
	}
	if !t.Recovery && (len(t.Nemeses) > 0 || t.hasScript) {
		lines = append(lines, "recovery: add --recovery")
	}
	if !t.Program.Binary.Race {
		lines = append(lines, "data races: add --race")
	}
	if t.Workload.IsKafka {
		lines = append(lines, "committed offsets: Maelstrom does not judge them either")
	}
	if t.Pause == 0 {
		lines = append(lines, "answers to requests: raise --rate above 0")
	}
	return lines
}

// newServer implements System.Server.
func (r *run) newServer(id sim.NodeID, _ []sim.NodeID) sim.Machine {
	if r.logs == nil {
		r.logs = new(Logs)
		if r.Logs != nil {
			*r.logs = r.Logs()
		}
		r.host.Log = r.logs.Nodes
	}
	if id.IsDependency() {
		return newServiceMachine(r, id)
	}
	return newServer(r, id)
}

// send numbers and counts a message, and sends it to a node of the world.
func (r *run) send(now sim.Time, to sim.NodeID, m *protocol.Message, out *sim.Effects) {
	r.number(now, m)
	if !r.isClient(m.Src) && !r.isClient(m.Dest) {
		r.peerMessages++
	}
	out.Send(to, m)
}

// number gives a new message its ID.
func (r *run) number(now sim.Time, m *protocol.Message) {
	m.ID = r.messages
	r.messages++
	logMessage(r.logs.Sent, now, "send", m)
}

// receive notes that a message has reached its node.
func (r *run) receive(now sim.Time, m *protocol.Message) { logMessage(r.logs.Received, now, "recv", m) }

// isClient reports whether a name is that of a client. No node and no service begins with the same letter.
func (*run) isClient(name string) bool { return name[0] == 'c' }

// logMessage writes a message to w, unless that is nil.
func logMessage(w io.Writer, now sim.Time, event string, m *protocol.Message) {
	if w != nil {
		fmt.Fprintf(w, "%-12s %s %s", now, event, m.AppendLine(nil))
	}
}

// machine is the part of [sim.External] that clients and services share. They implement it to see the world.
type machine struct{ host sim.Host }

// Attach implements [sim.External].
func (m *machine) Attach(h sim.Host) { m.host = h }

// Detach implements [sim.External].
func (*machine) Detach() {}

// Listens implements [sim.External].
func (*machine) Listens(uint16) bool { return false }
