package guests

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"schism/cmd/schism/command"
	"schism/scenarios"
)

// guest is a system with what its features are tried on.
type guest struct {
	// sound is a scenario that holds, buggy one that some run of the first 20 seeds breaks, wavering one of a system
	// that is not deterministic.
	sound, buggy, wavering string
	// reason is a line of the story of sound, message a kind of message, and state a state of the protocol.
	reason, message, state string
	// seed is the first that breaks buggy.
	seed string
}

// feature is something that schism does for every system. It fails the test if it does not work for g.
type feature struct {
	name string
	try  func(t *testing.T, g *guest)
}

var features = []feature{
	{"a story gives reasons", func(t *testing.T, g *guest) {
		shows(t, run(t, 0, "run", g.sound), g.reason, `\} (acknowledged )?[1-9]`,
			`linearizability valid: [0-9]+ operations`)
	}},
	{"a trace has every event with its reasons", func(t *testing.T, g *guest) {
		shows(t, run(t, 0, "run", g.sound, "--trace"), `Receive `+g.message+` from n[1-5]: `,
			` {28}[a-z ]+ -> [a-z ]+\n`,
			` {28}send Reply to c[1-4]: #[0-9]+ put [xyz] [0-9.]+ -> `)
	}},
	{"the history is judged", func(t *testing.T, g *guest) {
		shows(t, run(t, 1, "run", g.buggy, "--seed", g.seed),
			`VIOLATION linearizability: c[1-4] read "[0-9.]*" after "[0-9.]+" had replaced it`)
	}},
	{"a replay verifies the digest", func(t *testing.T, g *guest) {
		digest := regexp.MustCompile(`digest (\w+)\n$`).FindStringSubmatch(run(t, 0, "run", g.sound))
		run(t, 0, "replay", g.sound, "--seed", "1", "--digest", digest[1])
		shows(t, run(t, 4, "replay", g.sound, "--seed", "1", "--digest", "0123456789abcdef"),
			`: stale: the digest of this run`)
	}},
	{"two runs are compared", func(t *testing.T, g *guest) {
		shows(t, run(t, 0, "diverge", g.sound), `both runs are equal`)
		shows(t, run(t, 4, "diverge", g.sound, "--other", "2"),
			`(?s)the runs differ first at record.*  left .*  right `)
	}},
	{"an edited case is stale until it is saved again", func(t *testing.T, g *guest) {
		run(t, 0, "save", g.sound, "-o", "my.txtar")
		run(t, 0, "replay", "my.txtar")
		edit(t, "my.txtar", `(?m)^c2 .* n\d `, "# c2 waits\nc2 2s n1 ")
		shows(t, run(t, 4, "replay", "my.txtar"), `my.txtar: stale: its digest is`)
		run(t, 0, "save", "my.txtar", "-o", "my.txtar")
		run(t, 0, "replay", "my.txtar")
		shows(t, read(t, "my.txtar"), `(?m)^# c2 waits\nc2 2s n1 `)
	}},
	{"faults wait for states and choose messages", func(t *testing.T, g *guest) {
		run(t, 0, "save", g.sound, "-o", "my.txtar")
		schedule := func(faults string) {
			edit(t, "my.txtar", `(?s)-- schedule --\n.*?\n-- `, "-- schedule --\n"+faults+"\n5s recover\n-- ")
		}
		schedule("1ms when " + g.state + " before 3s crash n1\n2s rule drop " + g.message + " from n2 to *")
		run(t, 0, "save", "my.txtar", "-o", "my.txtar")
		shows(t, run(t, 0, "run", g.sound, "--trace"), g.message)
		shows(t, run(t, 0, "replay", "my.txtar"), `t=[0-9.]+s +when `+g.state+`: crash n1\n`,
			`t=2.000000s +rule drop `+g.message)
		schedule("1ms when " + g.state + "#99999 crash n1")
		shows(t, run(t, 4, "replay", "my.txtar"), `did not happen +1ms when `+g.state+`#99999 crash n1\n`)
		schedule("1ms when asleep crash n1")
		shows(t, run(t, 2, "replay", "my.txtar"), `unknown state "asleep"`)
	}},
	{"coverage counts states of the protocol", func(t *testing.T, g *guest) {
		shows(t, run(t, 0, "hunt", strings.Split(g.sound, "/")[0]+"/*", "--seeds", "1-5", "--coverage"),
			`fault +times .*(election|`+g.state+`)`, `crash +[1-9]`)
	}},
	{"a failing run is shrunk, and explained", shrinks},
	{"a commit is guarded with a corpus", func(t *testing.T, g *guest) {
		if err := os.MkdirAll("testdata/cases", 0o755); err != nil {
			t.Fatal(err)
		}
		run(t, 0, "save", g.sound, "-o", "testdata/cases/sound.txtar")
		const commit = "710cbf4b16fe0000000000000000000000000000"
		shows(t, run(t, 0, "ci", g.sound, "--commit", commit, "--seeds-per-scenario", "5"),
			`corpus +1 case, 1 passed\n`,
			`fresh +5 runs of 1 scenario, 1 scenario passed\n`)
		run(t, 0, "save", g.buggy, "--seed", g.seed, "-o", "testdata/cases/buggy.txtar")
		shows(t, run(t, 1, "ci", g.buggy, "--commit", commit, "--seeds-per-scenario", "1", "--shrink-time", "1s"),
			`corpus +1 case, 1 open\n`)
	}},
	{"a system that is not deterministic is detected", func(t *testing.T, g *guest) {
		const first = `(?s)NOT DETERMINISTIC: .*the order of a map.*differ first at record .*  left .*Start\n.*send Greeting to n`
		shows(t, run(t, 4, "save", g.wavering), first, `the system is not deterministic`)
		shows(t, run(t, 1, "hunt", g.wavering), `not-deterministic\n.*\n    inspect +guests diverge `)
		f := &found{T: t}
		func() {
			defer func() { recover() }()
			scenarios.Hunt(f, scenarios.Table(Scenarios).Must(g.wavering))
		}()
		shows(t, f.message, first)
	}},
}

// shrinks tries what makes a run small and says why it fails.
func shrinks(t *testing.T, g *guest) {
	out := run(t, failed, "shrink", g.buggy, "--seed", g.seed, "--runs", "4000", "--time", "0", "-o", "small.txtar")
	size := regexp.MustCompile(`shrunk +(\d+) -> (\d+) faults?, (\d+) -> (\d+) operations?, (\d+) -> (\d+) servers?`)
	var n [6]int
	for i, text := range size.FindStringSubmatch(out)[1:] {
		fmt.Sscan(text, &n[i])
	}
	if n[1] > 2 || n[3] > 4 || n[5] > 4 {
		t.Errorf("much is left:\n%s", out)
	}
	small, _, _ := strings.Cut(read(t, "small.txtar"), "-- original/")
	if strings.Contains(out, "\nsetting ") || regexp.MustCompile(`(?m)^c\d .* [yz]\b`).MatchString(small) {
		t.Errorf("settings or operations are not the plainest:\n%s", small)
	}
	shows(t, run(t, 1, "explain", "small.txtar", "--prefixes", "4", "--runs", "10"),
		`(?s)What led to it\n  t=.*calls (put|get) x.*The nearest passing run\n  the run passes if .*The point of no return\n`,
		`after event \d+ at t=.* continuations fail without any further fault`)
}

// TestFeatures tries every feature on every guest.
func TestFeatures(t *testing.T) {
	for _, g := range []*guest{
		{sound: "register/split-2-3", buggy: "careless/lost-stores", wavering: "restless-register/calm",
			reason: `n1 has asked for a second, and no majority has answered`, message: "Store", state: "storing"},
		{sound: "lease/split-2-3", buggy: "late/isolate-leader", wavering: "restless-lease/calm",
			reason: `n\d leads reign \d+: a majority has the newest state -> lead`, message: "Claim",
			state: "claiming"},
	} {
		t.Chdir(t.TempDir())
		found := regexp.MustCompile(`VIOLATION: .* seed (\d+): linearizability`)
		g.seed = found.FindStringSubmatch(run(t, 1, "hunt", g.buggy, "--seeds", "1-20"))[1]
		for _, f := range features {
			t.Run(strings.Split(g.sound, "/")[0]+"/"+f.name, func(t *testing.T) {
				t.Chdir(t.TempDir())
				f.try(t, g)
			})
		}
	}
}

// failed is any exit code but 0.
const failed = -1

// run runs the command guests, checks its exit code, and returns its whole output.
func run(t *testing.T, code int, args ...string) string {
	t.Helper()
	var out bytes.Buffer
	if got := command.Run(Scenarios, args, &out, &out); got != code && (code != failed || got == 0) {
		t.Fatalf("guests %q: exit code %d, want %d\n%s", args, got, code, &out)
	}
	t.Logf("guests %s\n%s", strings.Join(args, " "), &out)
	return out.String()
}

// shows fails unless all patterns are in the text.
func shows(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, p := range patterns {
		if !regexp.MustCompile(p).MatchString(text) {
			t.Errorf("nothing is like %s in:\n%.4000s", p, text)
		}
	}
}

// edit replaces the first text in a file that is like the pattern.
func edit(t *testing.T, file, pattern, by string) {
	t.Helper()
	text := read(t, file)
	at := regexp.MustCompile(pattern).FindStringIndex(text)
	if at == nil {
		t.Fatalf("nothing is like %s in:\n%s", pattern, text)
	}
	if err := os.WriteFile(file, []byte(text[:at[0]]+by+text[at[1]:]), 0o644); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
