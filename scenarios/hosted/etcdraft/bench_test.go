//go:build unix

package etcdraft

import (
	"container/heap"
	"encoding/binary"
	"math/rand/v2"
	"runtime/debug"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/raft/v3"

	"schism/nemesis"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/raft/mvcc"
	"schism/scenarios"
	"schism/scenarios/tool"
	"schism/sim"
)

// standard is the standard workload: 60 simulated seconds of five servers and five clients with 40 operations each, a
// split, an isolated leader, crashes and restarts.
func standard() *scenarios.Scenario {
	schedule, err := nemesis.ParseSchedule("10s split leader+1 | rest\n15s heal\n20s split leader | rest\n25s heal\n" +
		"30s crash leader\n33s restart all\n40s crash n1\n43s restart all\n50s recover")
	if err != nil {
		panic(err)
	}
	return scenarios.Hosting(scenarios.Scenario{
		Name: "etcdraft/standard", Servers: 5, Clients: 5, Plan: nemesis.Script(schedule), HealAt: 50 * time.Second,
		Settle: 10 * time.Second, Whole: true, Network: scenarios.LAN(), Disk: scenarios.SSD(),
	}, System(Setup{Store: NewKV, Defaults: true, Workload: kvserver.StandardWorkload()}))
}

// BenchmarkRun makes runs of the standard workload with all checks, as hunts do.
func BenchmarkRun(b *testing.B) {
	r := scenarios.NewRunner(standard())
	events := uint64(0)
	defer reportSpeed(b)()
	for i := range b.N {
		report := r.Run(uint64(i)+1, scenarios.Options{NoDigest: true})
		if id := report.ID(); id != scenarios.Clean {
			b.Fatalf("seed %d: %s", i+1, id)
		}
		events += report.Result.Events
	}
	b.ReportMetric(float64(events)/float64(b.N), "events/run")
}

// BenchmarkOwnRaft is the same workload over the Raft that comes with schism.
func BenchmarkOwnRaft(b *testing.B) {
	r := scenarios.NewRunner(scenarios.Must("raft/kv/standard"))
	defer reportSpeed(b)()
	for i := range b.N {
		r.Run(uint64(i)+1, scenarios.Options{})
	}
}

// reportSpeed returns a function that reports the number of runs per second of CPU time, with the garbage collector as
// in hunts.
func reportSpeed(b *testing.B) func() {
	gc := debug.SetGCPercent(tool.HuntGCPercent)
	before := cpuTime()
	return func() {
		b.ReportMetric(float64(b.N)/(cpuTime()-before).Seconds(), "runs/cpu-s")
		debug.SetGCPercent(gc)
	}
}

// cpuTime returns the CPU time that the process has used.
func cpuTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		panic(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkBareLoop is the least that the same needs: five nodes with the loop of the library's documentation, which
// handles one message, tick or Ready at a time, the library's storage in memory, messages that take 0.5 to 10 ms, and
// the operations of the standard workload on the same store, evenly spread over 60 seconds. There are no disks, faults,
// clients or checks.
func BenchmarkBareLoop(b *testing.B) {
	defer reportSpeed(b)()
	for i := range b.N {
		runBare(uint64(i))
	}
}

func runBare(seed uint64) {
	random := rand.NewPCG(1, seed)
	Lend(random, func() { newBareLoop(random, seed).run(int(60 * time.Second / tick)) })
}

// BenchmarkInTurn alternates between ten runs of a standard workload and ten of BenchmarkBareLoop, so that the ratio
// of their speeds does not depend on the load of the machine.
func BenchmarkInTurn(b *testing.B) {
	raft, zab := scenarios.Must("raft/kv/standard"), scenarios.Must("zab/zk/standard")
	for _, s := range []*scenarios.Scenario{standard(), raft, zab} {
		b.Run(s.Name+"/checks", func(b *testing.B) { inTurn(b, s, false) })
		b.Run(s.Name+"/none", func(b *testing.B) { inTurn(b, s, true) })
	}
}

func inTurn(b *testing.B, s *scenarios.Scenario, noChecks bool) {
	defer debug.SetGCPercent(debug.SetGCPercent(tool.HuntGCPercent))
	ten := func(round int, run func(seed uint64)) time.Duration {
		before := cpuTime()
		for i := range 10 {
			run(uint64(10*round + i + 1))
		}
		return cpuTime() - before
	}
	r, o := scenarios.NewRunner(s), scenarios.Options{NoDigest: true, NoChecks: noChecks}
	var hosted, bare time.Duration
	for round := range b.N {
		hosted += ten(round, func(seed uint64) {
			if id := r.Run(seed, o).ID(); id != scenarios.Clean && !noChecks {
				b.Fatalf("seed %d: %s", seed, id)
			}
		})
		bare += ten(round, runBare)
	}
	b.ReportMetric(bare.Seconds()/hosted.Seconds(), "of-bare-speed")
	b.ReportMetric(float64(10*b.N)/hosted.Seconds(), "runs/cpu-s")
}

// bareNode is a node with its storage and the replicated store.
type bareNode struct {
	*raft.RawNode
	storage *raft.MemoryStorage
	store   mvcc.Store
}

func newBareNode(id uint64) bareNode {
	s := raft.NewMemoryStorage()
	must(s.ApplySnapshot(newSnapshot(checkpoint{members: firstMembers(5)})))
	n, err := raft.NewRawNode(&raft.Config{ID: id, ElectionTick: electionTicks, HeartbeatTick: heartbeatTicks,
		Storage: s, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, Logger: &Journal{}})
	must(err)
	return bareNode{n, s, mvcc.New(nil)}
}

// bareLoop has the nodes, and the messages on their way in the order of their arrival.
type bareLoop struct {
	nodes      []bareNode
	random     *rand.Rand
	flying     flights
	operations []waiting
}

// flight is a message that arrives at a time.
type flight struct {
	at      time.Duration
	message message
}

// flights is a [heap.Interface].
type flights []flight

func (f flights) Len() int           { return len(f) }
func (f flights) Less(i, j int) bool { return f[i].at < f[j].at }
func (f flights) Swap(i, j int)      { f[i], f[j] = f[j], f[i] }
func (f *flights) Push(x any)        { *f = append(*f, x.(flight)) }
func (f *flights) Pop() any {
	last := (*f)[len(*f)-1]
	*f = (*f)[:len(*f)-1]
	return last
}

func newBareLoop(source rand.Source, seed uint64) *bareLoop {
	l := &bareLoop{random: rand.New(source)}
	for id := range uint64(5) {
		l.nodes = append(l.nodes, newBareNode(id+1))
		client := sim.Client(int(id + 1))
		for i, op := range kvserver.StandardWorkload().Draw(sim.NewSeeded(seed), client) {
			r := &kvapi.Request{Seq: kvapi.Seq(i + 1), Op: op.In}
			l.operations = append(l.operations, waiting{client: client, request: r})
		}
	}
	return l
}

// handle handles everything that a node has ready.
func (l *bareLoop) handle(n *bareNode, now time.Duration) {
	for n.HasReady() {
		ready := n.Ready()
		must(n.storage.Append(ready.Entries))
		if !raft.IsEmptyHardState(ready.HardState) {
			must(n.storage.SetHardState(ready.HardState))
		}
		for _, m := range ready.Messages {
			latency := 500*time.Microsecond + time.Duration(l.random.Int64N(int64(9500*time.Microsecond)))
			heap.Push(&l.flying, flight{now + latency, m})
		}
		for _, e := range ready.CommittedEntries {
			if r := recordOf(e); len(r.data) > 0 {
				_, _, op, err := decodeCommand(r.data)
				must(err)
				n.store.Apply(&op)
			}
		}
		for _, r := range ready.ReadStates {
			n.store.Read(&l.operations[binary.LittleEndian.Uint64(r.RequestCtx)].request.Op)
		}
		n.Advance(ready)
	}
}

// run performs the operations, evenly spread over the ticks.
func (l *bareLoop) run(ticks int) {
	every := ticks / len(l.operations)
	for t := range ticks {
		now := time.Duration(t) * tick
		for len(l.flying) > 0 && l.flying[0].at <= now {
			f := heap.Pop(&l.flying).(flight)
			n := &l.nodes[NewLetter(f.message).to()-1]
			_ = n.Step(f.message)
			l.handle(n, f.at)
		}
		for i := range l.nodes {
			n := &l.nodes[i]
			n.Tick()
			if next := t / every; t%every == 0 && next%5 == i {
				if w := &l.operations[next]; w.request.Op.Writes() {
					_ = n.Propose(w.command())
				} else {
					n.ReadIndex(Read(next).context())
				}
			}
			l.handle(n, now)
		}
	}
}
