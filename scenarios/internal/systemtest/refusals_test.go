//go:build expensive

package systemtest

import (
	"strings"
	"testing"

	"schism/nemesis"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
	"schism/sim/printable"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// parsers has a function for each kind of text that people write. It returns the error of the parser.
var parsers = map[string]func(text string) error{
	"seeds":      func(s string) error { _, err := scenarios.ParseSeeds(s); return err },
	"shard":      func(s string) error { _, err := harness.ParseShard(s); return err },
	"commit":     func(s string) error { _, err := harness.CommitSeeds(s, 1); return err },
	"scenario":   func(s string) error { _, err := scenarios.Find(s); return err },
	"workload":   func(s string) error { _, err := scenarios.ParseWorkload(s); return err },
	"digest":     func(s string) error { _, err := sim.ParseDigest(s); return err },
	"pin":        func(s string) error { _, err := sim.ParsePin(s); return err },
	"fault":      func(s string) error { _, err := nemesis.ParseFault(s); return err },
	"schedule":   func(s string) error { _, err := nemesis.ParseSchedule(s); return err },
	"kv":         func(s string) error { _, err := kvapi.ParseOp(s); return err },
	"kv client":  func(s string) error { _, err := kvserver.ParseOperation(s); return err },
	"zk":         func(s string) error { _, err := zkapi.ParseOp(s); return err },
	"zk client":  func(s string) error { _, err := zkserver.ParseOperation(s); return err },
	"membership": func(s string) error { _, err := zkapi.ParseMembership(s); return err },
	"zxid":       func(s string) error { _, err := zkapi.ParseZxid(s); return err },
	"path":       zkapi.CheckPath,
	"case":       func(s string) error { _, err := scenarios.ParseCase([]byte(s)); return err },
	"raft case":  func(s string) error { return playsWorkload("raft/kv/calm", s) },
	"lock case":  func(s string) error { return playsWorkload("etcd/lock", s) },
	"zab case":   func(s string) error { return playsWorkload("zab/zk/calm", s) },
}

// playsWorkload returns the error of a run in which the workload of the first client is line.
func playsWorkload(scenario, line string) error {
	s := scenarios.Must(scenario)
	c := scenarios.DrawCase(s, 1, sim.NewSeeded(1))
	c.Workload = scenarios.Workload{{line}}
	_, err := c.Run(scenarios.Options{})
	return err
}

// refused has texts that a parser must refuse. Each begins with the name of the parser and a colon. § stands for a
// long word.
var refused = []string{
	"seeds:§", "seeds:9-1/§", "seeds:1-§",
	"shard:§", "shard:1/§",
	"commit:§", "scenario:§",
	"workload:§ put", "workload:c1 put\n§",
	"digest:§", "pin:§", "pin:latency n1 #§ = 1ms", "pin:latency = §",
	"fault:§", "fault:crash §", "fault:crash n1 §", "fault:split leader§ | rest", "fault:split leader+§ | rest",
	"fault:clog all for §", "fault:clog all §", "fault:slow n1 -1ms..§", "fault:reset §",
	"fault:rule § X from n1 to n2",
	"fault:rot n1 bits §", "fault:drift n1 §", "fault:crash n1 losing §", "fault:links all §", "fault:disk n1 lying §",
	"schedule:§ heal", "schedule:1s heal\n1s after #§ heal", "schedule:1s when x on § heal", "schedule:1s heal §",
	"kv:§", "kv:put x y §", "kv:get x rev §", "kv:get x sort §", `kv:put "§`, "kv:put §\"", "kv:txn {value x = §",
	"kv client:§ put x y", "kv client:1ms put x y §",
	"zk:§", "zk:create § x", "zk:create /a/../§ x", "zk:create /§/ x", "zk:set /a b version §", "zk:sync / §",
	"zk:create /a x acl §", "zk:create /a x acl world:§:r", "zk:create /a x acl §:anyone:r", "zk:reconfig joining §",
	"zk:reconfig members n1 from §",
	"zk client:§ sync /", "zk client:1ms sync / §",
	"membership:§", "membership:n1,§ version 1:1", "membership:n1,n1 version §", "membership:n1 version 1:§",
	"zxid:§", "path:§", "path:/§/", "path:/§/..", "path:/§\x01",
	"case:§", "case:-- § --\n-- § --\n",
	"case:-- case --\n§ 1\n-- workload --\n-- schedule --\n",
	"case:-- case --\nschema §\n-- workload --\n-- schedule --\n",
	"case:-- case --\nscenario §\n-- workload --\n-- schedule --\n",
	"raft case:§", "raft case:20ms put x 1 §", "lock case:§", "lock case:recipe for § moves",
	"zab case:§", "zab case:20ms get §",
}

// TestRefusalsAreShort: an error begins with the reason, and quotes at most 200 characters of the input.
func TestRefusalsAreShort(t *testing.T) {
	for _, head := range []string{"seed", "servers", "world", "probe", "snapshot-every", "expect", "events", "digest",
		"checkpoint", "draws"} {
		refused = append(refused, "case:-- case --\nschema 1\nscenario raft/kv/calm\n"+head+
			" § §\n-- workload --\n-- schedule --\n")
	}
	const letter = "q" // no word of any parser has it
	for _, entry := range refused {
		name, text, _ := strings.Cut(entry, ":")
		parse := parsers[name]
		long := strings.Repeat(letter, 60_000)
		if name == "zk" || name == "zab case" {
			long = strings.Repeat(letter, zkapi.MaxPath+1)
		}
		err := parse(strings.ReplaceAll(text, "§", long))
		if err == nil {
			t.Errorf("%q is not refused", entry)
			continue
		}
		got := err.Error()
		if n := strings.Count(got, letter); n > 200 || len(got) > 500 {
			t.Errorf("%q: %d characters, %d of them of the input: %.300s", entry, len(got), n, got)
		}
		if first := strings.Index(got, strings.Repeat(letter, 50)); first >= 0 {
			rest := strings.ReplaceAll(got[first:], letter, "")
			if len(rest) > 80 {
				t.Errorf("%q: the reason comes after the input: %.300s", entry, got)
			}
		}
		for _, controls := range []string{"\x1b[2J", "\xff", "\u202e"} {
			err := parse(strings.ReplaceAll(text, "§", controls))
			if err != nil && printable.Text(err.Error()) != err.Error() {
				t.Errorf("%q: the error has control characters: %q", entry, err.Error())
			}
		}
	}
}

// TestNamesArePrintable: the names of marks, states, provocations and violations in a case may have printable
// characters only, so that messages can print them as they are.
func TestNamesArePrintable(t *testing.T) {
	const head = "case:-- case --\nschema 1\nscenario raft/kv/calm\nseed 1\ndigest 1\nexpect "
	const tail = "\n-- workload --\n-- schedule --\n"
	for _, entry := range []string{"fault:provoke n1 §", "fault:rule drop § from n1 to n2", "schedule:1s after § heal",
		"schedule:1s when § heal", head + "§" + tail} {
		name, text, _ := strings.Cut(entry, ":")
		if err := parsers[name](strings.ReplaceAll(text, "§", "name")); err != nil {
			t.Errorf("%q: %v", entry, err)
		}
		for _, bad := range []string{"\x1b[2J", "a\x07", "\xff", "a\u202eb", "\u009b2J"} {
			if parsers[name](strings.ReplaceAll(text, "§", bad)) == nil {
				t.Errorf("%q is not refused with %q", entry, bad)
			}
		}
	}
}
