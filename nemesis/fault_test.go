package nemesis_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/nemesis"
	"schism/sim"
)

const (
	n1, n2, n3, n4, n5 = sim.NodeID(1), sim.NodeID(2), sim.NodeID(3), sim.NodeID(4), sim.NodeID(5)

	ms = time.Millisecond
)

var c1, c2 = sim.Client(1), sim.Client(2)

// forms holds every kind of fault with its text.
var forms = []struct {
	text  string
	fault nemesis.Fault
}{
	{"heal", nemesis.Heal{}},
	{"recover", nemesis.Recover{}},
	{"core {n1 n3 n4}", nemesis.Core{Target: nemesis.Nodes(n1, n3, n4)}},
	{"before 40s crash leader", nemesis.Before{At: 40 * time.Second, Do: nemesis.Crash{Target: nemesis.Leader}}},
	{"split {n1 n2} | {n3 n4 n5}", nemesis.Split{Groups: [][]sim.NodeID{{n1, n2}, {n3, n4, n5}}}},
	{"split {n1 c1} | {n2 n3} | {n5}", nemesis.Split{Groups: [][]sim.NodeID{{n1, c1}, {n2, n3}, {n5}}}},
	{"split {n1 c1} | {n2} | rest", nemesis.SplitRest{Groups: [][]sim.NodeID{{n1, c1}, {n2}}}},
	{"split {}", nemesis.Split{Groups: [][]sim.NodeID{nil}}},
	{"split leader | rest", nemesis.IsolateLeader},
	{"split leader+1 | rest", nemesis.SplitLeader{With: 1}},
	{"isolate leaders", nemesis.Isolate{Target: nemesis.Leaders}},
	{"deafen leader", nemesis.Deafen{Target: nemesis.Leader}},
	{"mute {n1 n4}", nemesis.Mute{Target: nemesis.Nodes(n1, n4)}},
	{"bridge {n2 n1 n5 n3 n4}", nemesis.Bridge{Over: nemesis.Nodes(n2, n1, n5, n3, n4)}},
	{"ring all", nemesis.Ring{Of: nemesis.All}},
	{"cut n1 -> n3", nemesis.Cut{From: nemesis.Nodes(n1), To: nemesis.Nodes(n3)}},
	{"cut leader -> followers", nemesis.Cut{From: nemesis.Leader, To: nemesis.Followers}},
	{"cut {c1 c2} -> *", nemesis.Cut{From: nemesis.Nodes(c1, c2), To: nemesis.Everyone}},
	{"mend clients -> all", nemesis.Mend{From: nemesis.Clients, To: nemesis.All}},
	{"cut n2", nemesis.Cut{From: nemesis.Nodes(n2), To: nemesis.BothWays}},
	{"mend *", nemesis.Mend{From: nemesis.Everyone, To: nemesis.Everyone}},

	{"crash n3", nemesis.Crash{Target: nemesis.Nodes(n3)}},
	{"crash all losing 50% tearing 10% garbage 1%", nemesis.Crash{Target: nemesis.All,
		Loss: sim.PowerLoss{Drop: 50 * sim.Percent, Tear: 10 * sim.Percent, Garbage: sim.Percent}}},
	{"crash n3 tearing 0.0001%", nemesis.Crash{Target: nemesis.Nodes(n3), Loss: sim.PowerLoss{Tear: 1}}},
	{"crash n3 midway losing 50%", nemesis.CrashMidway{Target: nemesis.Nodes(n3),
		Loss: sim.PowerLoss{Drop: 50 * sim.Percent}}},
	{"crash n3 forever tearing 10%", nemesis.CrashForever{Target: nemesis.Nodes(n3),
		Loss: sim.PowerLoss{Tear: 10 * sim.Percent}}},
	{"crash leader midway", nemesis.CrashMidway{Target: nemesis.Leader}},
	{"restart all", nemesis.Restart{Target: nemesis.All}},
	{"wipe n2", nemesis.Wipe{Target: nemesis.Nodes(n2)}},
	{"pause leader", nemesis.Pause{Target: nemesis.Leader}},
	{"resume *", nemesis.Resume{Target: nemesis.Everyone}},
	{"slow n2 5ms..50ms", nemesis.Slow{Target: nemesis.Nodes(n2), Min: 5 * ms, Max: 50 * ms}},
	{"slow n2 5ms", nemesis.Slow{Target: nemesis.Nodes(n2), Min: 5 * ms, Max: 5 * ms}},
	{"unslow n2", nemesis.Unslow{Target: nemesis.Nodes(n2)}},
	{"drag n2 1ms..5ms", nemesis.Drag{Target: nemesis.Nodes(n2), Min: ms, Max: 5 * ms}},
	{"undrag all", nemesis.Undrag{Target: nemesis.All}},
	{"provoke followers timeout-now", nemesis.Provoke{Target: nemesis.Followers, What: "timeout-now"}},

	{"links all loss 20% latency 1ms..50ms tail 0.1% to 1s duplicate 5% within 1m0s reorder 10% within 20ms queue 16",
		nemesis.SetLinks{From: nemesis.All, To: nemesis.All, Link: sim.Link{Min: ms, Max: 50 * ms, Tail: 1000,
			TailMax: time.Second, Loss: 20 * sim.Percent, Duplicate: 5 * sim.Percent, DuplicateMax: time.Minute,
			Reorder: 10 * sim.Percent, ReorderMax: 20 * ms, Queue: 16}}},
	{"links n1 -> * loss 0% latency 0s queue 0", nemesis.SetLinks{From: nemesis.Nodes(n1), To: nemesis.Everyone,
		None: nemesis.LinkLoss | nemesis.LinkLatency | nemesis.LinkQueue}},
	{"links all latency 5ms..1s mean 50ms", nemesis.SetLinks{From: nemesis.All, To: nemesis.All,
		Link: sim.Link{Min: 5 * ms, Max: time.Second, Mean: 50 * ms}}},
	{"links all queue 0 spacing 2ms", nemesis.SetLinks{From: nemesis.All, To: nemesis.All,
		Link: sim.Link{Spacing: 2 * ms}, None: nemesis.LinkQueue}},
	{"state n1 log 1 2:x=1", nemesis.State{Target: nemesis.Nodes(sim.Server(1)), Text: "log 1 2:x=1"}},
	{"sites n1 -> n2 latency 15ms..20ms", nemesis.Sites{From: nemesis.Nodes(sim.Server(1)),
		To: nemesis.Nodes(sim.Server(2)), Min: 15 * time.Millisecond, Max: 20 * time.Millisecond}},
	{"reset links leader -> leader", nemesis.ResetLinks{From: nemesis.Leader, To: nemesis.Leader}},
	{"clog n1 -> all for 2s", nemesis.Clog{From: nemesis.Nodes(n1), To: nemesis.All, For: 2 * time.Second}},
	{"hold n1 -> n2", nemesis.Hold{From: nemesis.Nodes(n1), To: nemesis.Nodes(n2)}},
	{"hold no message", nemesis.HoldMessages{}},
	{"hold Ack #2 #5-9 from n1 to n2 and Request #1 from c1 to n2", nemesis.HoldMessages{Messages: []sim.Numbered{
		{Traffic: acks, First: 2, Last: 2}, {Traffic: acks, First: 5, Last: 9},
		{Traffic: sim.Traffic{Kind: "Request", From: c1, To: n2}, First: 1, Last: 1}}}},
	{"deliver Ack #2 from n1 to n2", nemesis.SettleMessage{Traffic: acks, Number: 2}},
	{"drop Ack #5 from n1 to n2 skip 1", nemesis.SettleMessage{Traffic: acks, Number: 5, Skip: 1, Drops: true}},
	{"release all", nemesis.Release{From: nemesis.All, To: nemesis.All}},
	{"reset channels c1 -> n2", nemesis.ResetChannels{A: nemesis.Nodes(c1), B: nemesis.Nodes(n2)}},
	{"half-open n1 -> {n2 c1}", nemesis.HalfOpen{Forgets: nemesis.Nodes(n1), Believes: nemesis.Nodes(n2, c1)}},
	{"blackhole n1 -> n2", nemesis.Blackhole{From: nemesis.Nodes(n1), To: nemesis.Nodes(n2)}},
	{"blackhole * off", nemesis.Blackhole{From: nemesis.Everyone, To: nemesis.Everyone, Off: true}},
	{"rule drop AppendEntries from n1 to * for 200ms count 1", nemesis.AddRule{Action: sim.RuleDrop,
		MessageKind: "AppendEntries", From: nemesis.Nodes(n1), To: nemesis.Everyone, Share: sim.Always,
		For: 200 * ms, Count: 1}},
	{"rule drop * with entries from leader to *", nemesis.AddRule{Action: sim.RuleDrop, WithEntries: true,
		From: nemesis.Leader, To: nemesis.Everyone, Share: sim.Always}},
	{"rule delay * by 50ms from leader to followers share 12.5%", nemesis.AddRule{Action: sim.RuleDelay,
		From: nemesis.Leader, To: nemesis.Followers, Share: 125_000, Delay: 50 * ms}},
	{"rule delay *Response by 50ms from * to *", nemesis.AddRule{Action: sim.RuleDelay, MessageKind: "*Response",
		From: nemesis.Everyone, To: nemesis.Everyone, Share: sim.Always, Delay: 50 * ms}},
	{"rule duplicate RequestVote by 1m0s from * to * share 0%", nemesis.AddRule{Action: sim.RuleDuplicate,
		MessageKind: "RequestVote", From: nemesis.Everyone, To: nemesis.Everyone, Delay: time.Minute}},
	{"clear rules", nemesis.ClearRules{}},

	{"disk n1 sync 10ms..1s read 1ms sync-error 5% write-error 1% capacity 65536 lying", nemesis.SetDisk{
		Target: nemesis.Nodes(n1), Disk: sim.DiskProfile{SyncMin: 10 * ms, SyncMax: time.Second, ReadMin: ms,
			ReadMax: ms, SyncError: 5 * sim.Percent, WriteError: sim.Percent, Capacity: 65536, SyncLies: true}}},
	{"disk n1 sync 0s honest", nemesis.SetDisk{Target: nemesis.Nodes(n1),
		None: nemesis.DiskSync | nemesis.DiskSyncLies}},
	{"disk all honest names-lying", nemesis.SetDisk{Target: nemesis.All, Disk: sim.DiskProfile{NamesLie: true},
		None: nemesis.DiskSyncLies}},
	{"disk n1 names-honest", nemesis.SetDisk{Target: nemesis.Nodes(n1), None: nemesis.DiskNamesLie}},
	{"replace n2", nemesis.Replace{Target: nemesis.Nodes(n2)}},
	{"restore n2 disk as of 10s", nemesis.RestoreDisk{Target: nemesis.Nodes(n2), AsOf: 10 * time.Second}},
	{"lose n2 file raft-00000001", nemesis.LoseFile{Target: nemesis.Nodes(n2), File: "raft-00000001"}},
	{"lose n2 file raft-* bytes 100", nemesis.LoseFile{Target: nemesis.Nodes(n2), File: "raft-*", Bytes: 100}},
	{"disk all sync 1s blocking", nemesis.SetDisk{Target: nemesis.All,
		Disk: sim.DiskProfile{SyncMin: time.Second, SyncMax: time.Second, SyncBlocks: true}}},
	{"stall disk n2", nemesis.StallDisk{Target: nemesis.Nodes(n2)}},
	{"stall disk all blocking", nemesis.StallDisk{Target: nemesis.All, Blocking: true}},
	{"fill disk n1 4000 in 20s", nemesis.FillDisk{Target: nemesis.Nodes(n1), Free: 4000, In: 20 * time.Second}},
	{"firewall n1 -> n2", nemesis.Firewall{From: nemesis.Nodes(n1), To: nemesis.Nodes(n2)}},
	{"reset disk n1", nemesis.ResetDisk{Target: nemesis.Nodes(n1)}},
	{"rot n1 bits 3", nemesis.Rot{Target: nemesis.Nodes(n1), Bits: 3}},
	{"rot n1 file raft-* bits 3", nemesis.Rot{Target: nemesis.Nodes(n1), Bits: 3, File: "raft-*"}},
	{"break n1 file log sectors 2", nemesis.BreakSectors{Target: nemesis.Nodes(n1), Sectors: 2, File: "log"}},
	{"misdirect n1 file log sectors 2", nemesis.Misdirect{Target: nemesis.Nodes(n1), Sectors: 2, File: "log"}},
	{"stall goroutine n1 at store.go:31 from apply.go:7 pass 3 for 1s then crash", nemesis.StallGoroutine{
		Target: nemesis.Nodes(n1), Stall: sim.Stall{At: "store.go:31", From: "apply.go:7", Pass: 3, For: time.Second,
			Crash: true}}},
	{"stall goroutine all at wal.go:9 across restarts for 1ms", nemesis.StallGoroutine{Target: nemesis.All,
		Stall: sim.Stall{At: "wal.go:9", For: time.Millisecond, AcrossRestarts: true}}},
	{"stall goroutine n2 new 7 after 500ms for 1s", nemesis.StallGoroutine{Target: nemesis.Nodes(n2),
		Stall: sim.Stall{Draw: 7, NewAfter: 500 * time.Millisecond, For: time.Second}}},
	{"stall goroutine n2 starting 4s at 25% draw 7 for 160ms", nemesis.StallGoroutine{Target: nemesis.Nodes(n2),
		Stall: sim.Stall{Starting: 4 * time.Second, Share: 25 * sim.Percent, Draw: 7, For: 160 * time.Millisecond}}},
	{"stall goroutine leader draw 4711 for 1s", nemesis.StallGoroutine{Target: nemesis.Leader,
		Stall: sim.Stall{Draw: 4711, For: time.Second}}},
	{"break n1 sectors 2", nemesis.BreakSectors{Target: nemesis.Nodes(n1), Sectors: 2}},
	{"misdirect n1 sectors 2", nemesis.Misdirect{Target: nemesis.Nodes(n1), Sectors: 2}},
	{"repair all", nemesis.Repair{Target: nemesis.All}},
	{"coarsen all 16ms", nemesis.CoarsenWall{Target: nemesis.All, Step: 16 * ms}},
	{"jump {n1 n2} by -5s", nemesis.JumpWall{Target: nemesis.Nodes(n1, n2), By: -5 * time.Second}},
	{"slew n1 by 300ms over 5s", nemesis.SlewWall{Target: nemesis.Nodes(n1), By: 300 * ms, Over: 5 * time.Second}},
	{"drift n1 -500ppm", nemesis.Drift{Target: nemesis.Nodes(n1), PPM: -500}},
	{"drift n1 -900000ppm", nemesis.Drift{Target: nemesis.Nodes(n1), PPM: -900_000}},
	{"undrift all", nemesis.Undrift{Target: nemesis.All}},
	{"freeze all", nemesis.Freeze{Target: nemesis.All}},
	{"thaw {}", nemesis.Thaw{}},
}

func TestEveryFaultPrintsAsItIsRead(t *testing.T) {
	for _, f := range forms {
		if got := f.fault.String(); got != f.text {
			t.Errorf("%#v prints %q, want %q", f.fault, got, f.text)
		}
		got, err := nemesis.ParseFault(f.text)
		if err != nil {
			t.Errorf("%q: %v", f.text, err)
		} else if d := cmp.Diff(f.fault, got); d != "" {
			t.Errorf("%q is read as something else (-want +got):\n%s", f.text, d)
		}
	}
}

func TestParserForgivesSpacesAndOrder(t *testing.T) {
	for loose, want := range map[string]string{
		" split {n1 n2}|{n3}":            "split {n1 n2} | {n3}",
		"split { n1\tn2 }  | {  n3}":     "split {n1 n2} | {n3}",
		"links all -> all loss 2.50%":    "links all loss 2.5%",
		"links n1 loss 1%":               "links n1 loss 1%",
		"links all queue 1 loss 2%":      "links all loss 2% queue 1",
		"crash n1 garbage 1% losing 5%":  "crash n1 losing 5% garbage 1%",
		"slow {n1} 0.005s..5ms":          "slow n1 5ms",
		"disk n1 sync-error 0.0%":        "disk n1 sync-error 0%",
		"rule drop * from * to * for 0s": "rule drop * from * to *",
	} {
		f, err := nemesis.ParseFault(loose)
		if err != nil || f.String() != want {
			t.Errorf("%q is read as %v (%v), want %q", loose, f, err, want)
		}
	}
}

// TestParserSuggestsFaults: for each kind of fault, a name with a typing error is answered with the right one.
func TestParserSuggestsFaults(t *testing.T) {
	for _, form := range forms {
		verb, _, _ := strings.Cut(form.text, " ")
		_, err := nemesis.ParseFault("x" + form.text)
		if err == nil || !strings.Contains(err.Error(), "; did you mean "+verb) {
			t.Errorf("x%s: got %v, want %s suggested", form.text, err, verb)
		}
	}
}

func TestParserSaysWhatIsWrong(t *testing.T) {
	for text, want := range map[string]string{
		"":                                 "a fault is missing",
		"explode n1":                       `unknown fault "explode"`,
		"crash laeder":                     `want a node, not "laeder"; did you mean leader`,
		"crash rest":                       "rest needs another side",
		"cut rest <-> rest":                "rest needs another side",
		"core {leader n1}":                 "a core must name its servers",
		"crash n32760":                     "want a node",
		"crash":                            `a node is missing after "crash"`,
		"crash n0":                         `want a node, not "n0"`,
		"cut n1 n2":                        "want -> or <-> between the ends of a link, or {n1 n2}",
		"crash n1 forevr":                  `unexpected "forevr" after "n1"; did you mean forever?`,
		"links all los 5%":                 `unexpected "los" after "all"; did you mean loss?`,
		"stall disk n1 bloking":            `unexpected "bloking" after "n1"; did you mean blocking?`,
		"restart n1 now":                   `unexpected "now" after "n1"`,
		"split {n1,}":                      `want a node, not "n1,"`,
		"links all loss 1% loss 2%":        `a second "loss"`,
		"disk n1 lying honest":             "lying and honest",
		"disk n1 names-lying names-honest": "names are lying and honest",
		"provoke n1":                       "what to provoke is missing",
		"provoke n1 {":                     `want what to provoke, not "{"`,
		"coarsen n1 -1ms":                  `a negative duration: "-1ms"`,
		"crash n1 losing 101%":             `want a percentage, not "101%"`,
		"crash n1 losing 1.00001%":         "want a percentage",
		"crash n1 losing 50":               "want a percentage",
		"split {n1 n2":                     "a node is missing",
		"split leader+0 | rest":            `want a number from 1, not "0"`,
		"split leadr | rest":               "did you mean leader",
		"before 1s before 2s heal":         `a second "before"`,
		"slow n1 5ms..1ms":                 `the end comes before the beginning: "5ms..1ms"`,
		"slow n1 -5ms":                     `a negative duration: "-5ms"`,
		"clog all for 3h":                  "longer than a run can be",
		"clear all":                        `want "rules", not "all"`,
		"reset n1":                         `want links, channels or disk, not "n1"`,
		"rule eat X from * to *":           `want drop, delay, duplicate or truncate, not "eat"`,
		"drift n1 -900001ppm":              "want a drift",
		"undrift":                          "a node is missing",
		"split":                            `a node is missing after "split"`,
		"drift n1 5":                       "want a drift",
		"rot n1 bits 70000":                "want a number up to 65536",
		"links all queue -1":               "want a number up to",
		strings.Repeat("heal ", nemesis.MaxFaultBytes/4): "bytes, more than",
	} {
		f, err := nemesis.ParseFault(text)
		if err == nil {
			t.Errorf("%.40q is read as %v, want an error", text, f)
		} else if !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: the error is %q, want %q in it", text, err, want)
		}
	}
}

// allFields lets cmp compare a call, whose fields are not exported.
var allFields = cmp.Exporter(func(reflect.Type) bool { return true })

func FuzzParseFault(f *testing.F) {
	for _, form := range forms {
		f.Add(form.text)
	}
	for _, e := range nemesis.Examples() { // these include calls and durations
		f.Add(e.Text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		first, err := nemesis.ParseFault(text)
		if err != nil {
			return
		}
		second, err := nemesis.ParseFault(first.String())
		if err != nil {
			t.Fatalf("%q prints %q, which is not read: %v", text, first, err)
		}
		if d := cmp.Diff(first, second, allFields); d != "" {
			t.Fatalf("%q prints %q, which is read as something else:\n%s", text, first, d)
		}
	})
}

// acks is the traffic of the forms with single messages.
var acks = sim.Traffic{Kind: "Ack", From: n1, To: n2}
