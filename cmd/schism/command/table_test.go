package command

import (
	"bytes"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"schism/nemesis"
	"schism/scenarios"
	"schism/sim"
)

// register is a server of one value. It answers a write before its disk has synced, so that a loss of power can undo
// the write.
type register struct{ value string }

// Step implements sim.Machine.
func (r *register) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch ev.Kind {
	case sim.Start:
		if data, err := ev.Disk.ReadFile("value"); err == nil {
			r.value = string(data)
		}
	case sim.Receive:
		request := ev.Msg.(*scenarios.Request[scenarios.KVOp])
		if request.Op.Put {
			r.value = request.Op.Value
			out.Replace("value", []byte(r.value))
		}
		out.Send(request.Client, request.Answer(r.value))
	}
}

// mine is a table with a system that is not part of the module.
var mine = sync.OnceValue(func() []*scenarios.Scenario {
	return []*scenarios.Scenario{scenarios.Hosting(scenarios.Scenario{
		Name: "mine/register", Doc: "A register on one server, whose power fails", Servers: 1, Clients: 2,
		Plan:   nemesis.CrashStorm(nemesis.CrashStormConfig{Start: time.Second, Until: 20 * time.Second}),
		HealAt: 20 * time.Second, Settle: time.Minute,
		Disk: sim.DiskProfile{SyncMin: time.Millisecond, SyncMax: 5 * time.Millisecond},
	}, scenarios.System{
		Server:  func(sim.NodeID, []sim.NodeID) sim.Machine { return &register{} },
		Service: scenarios.KV(1),
	})}
})

// repeats runs the command that the last output has after a word at the beginning of a line, and checks its exit code:
// repeats CODE WORD.
func repeats(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: repeats code word")
	}
	for line := range strings.Lines(ts.ReadFile("stdout")) {
		if words := strings.Fields(line); len(words) > 1 && words[0] == args[1] {
			exits(ts, false, append(args[:1], words[1:]...))
			return
		}
	}
	ts.Fatalf("no line of the output begins with %s", args[1])
}

// TestRunRefusesTables: an invalid table, here one with a name twice, ends the command with the exit code of a usage
// error.
func TestRunRefusesTables(t *testing.T) {
	var stdout, stderr bytes.Buffer
	if code := Run(append(mine(), mine()...), []string{"list"}, &stdout, &stderr); code != int(exitUsage) {
		t.Errorf("exit code %d", code)
	}
	if got := stderr.String(); got != "command: two scenarios have the name \"mine/register\"\n" || stdout.Len() > 0 {
		t.Errorf("got %q and on stderr %q", &stdout, got)
	}
}

// TestCommandsArePrintedAsTheProgramWasStarted: a printed command starts the program in the same way as the user did.
func TestCommandsArePrintedAsTheProgramWasStarted(t *testing.T) {
	cached := "/cache/c4/" + strings.Repeat("0123456789abcdef", 4) + "-d/schism"
	t.Chdir("../../..")
	for _, test := range []struct {
		table             scenarios.Table
		file, name, start string
	}{
		{scenarios.All, "schism", "schism", "schism"},
		{scenarios.All, "./schism", "schism", "./schism"},
		{scenarios.All, "/temporary/go-build12/b001/exe/schism", "schism", "go run ./cmd/schism"},
		{scenarios.All, cached, "schism", "go run ./cmd/schism"},
		{mine(), "mine", "mine", "mine"},
		{mine(), "bin/mine.exe", "mine", "bin/mine.exe"},
		{mine(), "my tools/mine", "mine", "'my tools/mine'"},
		{mine(), "/temporary/go-build12/b001/mine.test", "mine", "mine"},
	} {
		if p := newProgram(test.table, test.file); p.name != test.name || p.start != test.start {
			t.Errorf("%s is %s, started by %s, want %s and %s", test.file, p.name, p.start, test.name, test.start)
		}
	}
	t.Chdir("cmd") // from where go run ./cmd/schism fails
	if got := newProgram(scenarios.All, cached).start; got != "go run schism/cmd/schism" {
		t.Errorf("outside the root of the module, schism is started by %s", got)
	}
}

// TestPrintedCommandsAreQuoted: a shell passes the arguments of a printed command on as they are.
func TestPrintedCommandsAreQuoted(t *testing.T) {
	p := newProgram(mine(), "mine")
	for arg, want := range map[string]string{
		"it's.txtar":        `mine replay 'it'\''s.txtar'`,
		"raft/kv/c*":        `mine replay 'raft/kv/c*'`,
		`a\b`:               `mine replay 'a\b'`,
		"~":                 `mine replay '~'`,
		"1-9/2":             `mine replay 1-9/2`,
		"f-é_1.2+@:%.txtar": `mine replay f-é_1.2+@:%.txtar`,
		"":                  `mine replay ''`,
	} {
		if got := p.again("replay", arg); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
