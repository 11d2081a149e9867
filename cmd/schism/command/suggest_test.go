package command

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/scenarios"
)

// mistypedCommands is the number of commands that the property of advice draws.
var mistypedCommands = 20

// typed performs a command line, and returns all its output.
func typed(t *testing.T, args ...string) string {
	var out strings.Builder
	p := &program{table: scenarios.All, name: builtInName, start: builtInStart}
	p.execute(t.Context(), args, &out, &out)
	return out.String()
}

var (
	advisedWord    = regexp.MustCompile(`did you mean ([^ ,?]+)`)
	advisedCommand = regexp.MustCompile(`(?m)` + builtInStart + ` ((?:run|replay) .*?)(?: or |$)`)
	wordOfCommand  = regexp.MustCompile(`'[^']*'|\S+`)
	digestOfRun    = regexp.MustCompile(`digest [0-9a-f]{16}`)
)

// commandIn returns the arguments of the first command in an output that repeats a run.
func commandIn(t *testing.T, output string) (args []string) {
	t.Helper()
	m := advisedCommand.FindStringSubmatch(output)
	if m == nil {
		t.Fatalf("no command is advised:\n%s", output)
	}
	for _, word := range wordOfCommand.FindAllString(m[1], -1) {
		args = append(args, strings.Trim(word, "'"))
	}
	return args
}

// drawSelection returns some of the given flags with their values, in a random order.
func drawSelection(r *rand.Rand, flags ...string) (args []string) {
	for _, i := range r.Perm(len(flags))[:1+r.IntN(len(flags))] {
		args = append(args, strings.SplitN(flags[i], " ", 2)...)
	}
	return args
}

// misspelled returns word with a letter doubled, or with two letters swapped.
func misspelled(r *rand.Rand, word string) string {
	i := len(word) - 2 - r.IntN(2)
	if r.IntN(2) == 0 || word[i] == word[i+1] {
		return word[:i+1] + word[i:]
	}
	return word[:i] + word[i+1:i+2] + word[i:i+1] + word[i+2:]
}

// TestAdviceKeepsTheRun types commands with one mistake or with a failing run, follows the advice, and compares the
// digest with that of the intended run.
func TestAdviceKeepsTheRun(t *testing.T) {
	const (
		scenario = "raft/kv/split-2-3"
		run      = "run " + scenario
		broken   = " --set half-is-enough=true"
	)
	kinds := []struct {
		name, typed, meant string
		// misspells is the index of the misspelled word, or -1. SEED stands for the drawn seed.
		misspells int
	}{
		{"subcommand", "replay " + scenario + " --seed SEED", run + " --seed SEED", 0},
		{"scenario", "run raft/kv/calm --seed SEED", "run raft/kv/calm --seed SEED", 1},
		{"flag", run, run, 2},
		{"no seed", "replay " + scenario, run, -1},
		{"compare", "compare " + scenario + " --seed SEED", run + " --seed SEED", -1},
		{"comparison", "run compare/split-2-3 --seed SEED --past-violations",
			run + " --seed SEED --past-violations", -1},
		{"report", run + " --seed SEED --past-violations" + broken,
			run + " --seed SEED --past-violations" + broken, -1},
		{"replay", "replay " + scenario + " --seed SEED" + broken, run + " --seed SEED" + broken, -1},
		{"several", run + " raft/kv/calm --seed SEED" + broken, run + " --seed SEED" + broken, -1},
		{"hunt", "hunt " + scenario + " --seeds SEED" + broken, run + " --seed SEED" + broken, -1},
	}
	t.Setenv("TMPDIR", t.TempDir())
	for seed := range mistypedCommands {
		kind := kinds[seed%len(kinds)]
		t.Run(fmt.Sprint(kind.name, "/", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(uint64(seed), 0))
			// With more servers, an entry that half of them have acknowledged may be on a quorum by chance.
			offered := []string{"--servers 5", "--faults 100ms crash n2; 1s split leader+1 | rest; 2s heal"}
			if kind.name != "comparison" { // ZAB lacks this setting
				offered = append(offered, "--set no-pre-vote=true")
			}
			if kind.name != "hunt" {
				offered = append(offered, "--without power-losses")
			}
			flags := drawSelection(r, offered...)
			line := func(text string) []string {
				return append(strings.Fields(strings.ReplaceAll(text, "SEED", fmt.Sprint(seed+2))), flags...)
			}

			advised := followAdvice(t, r, line(kind.typed), kind.misspells)
			want := digestOfRun.FindString(typed(t, line(kind.meant)...))
			if got := typed(t, advised...); want == "" || digestOfRun.FindString(got) != want {
				t.Errorf("the advice for %q is %q, which lacks the %q:\n%s", line(kind.typed), advised, want, got)
			}
			for _, word := range flags { // a flag may have no effect on this seed
				if strings.HasPrefix(word, "--") && !slices.Contains(advised, word) {
					t.Errorf("%q lacks %s", advised, word)
				}
			}
		})
	}
}

// followAdvice types args, in which it misspells the word with the index i unless i is -1. It returns the command that
// the output advises.
func followAdvice(t *testing.T, r *rand.Rand, args []string, i int) []string {
	t.Helper()
	if i < 0 {
		return commandIn(t, typed(t, args...))
	}

	args[i] = misspelled(r, args[i])
	output := typed(t, args...)
	m := advisedWord.FindStringSubmatch(output)
	if m == nil {
		t.Fatalf("%q gets no suggestion: %s", args, output)
	}
	args[i] = m[1]
	return args
}

func TestFlagOfARunIsNotReplacedByAnother(t *testing.T) {
	for _, line := range []string{"ci --servers 3", "ci --server 3", "ci --seed 3", "ci --set a=b",
		"hunt all --without crashes", "ci --past-violations"} {
		t.Run(line, func(t *testing.T) {
			if got := typed(t, strings.Fields(line)...); !strings.Contains(got, " is a flag of ") {
				t.Errorf("got %s", got)
			}
		})
	}
}

func TestAdviceForCompareKeepsItsArguments(t *testing.T) {
	for _, tt := range []struct{ typed, want string }{
		{"compare split-2-3 --seed 7", "run compare/split-2-3 --seed 7"},
		{"compare --seed 7 split-2-3", "run --seed 7 compare/split-2-3"},
		{"compare --seed 7", "run compare/split-brain --seed 7"},
	} {
		t.Run(tt.typed, func(t *testing.T) {
			if got := strings.Join(commandIn(t, typed(t, strings.Fields(tt.typed)...)), " "); got != tt.want {
				t.Errorf("got %s", got)
			}
		})
	}
}

func TestStoryOfAGoTestKeepsPastViolations(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithSetting("half-is-enough", "true")
	var story strings.Builder
	if err := s.Run(7, scenarios.Options{Story: true, PastViolations: true}).WriteStory(&story); err != nil {
		t.Fatal(err)
	}
	if args := commandIn(t, story.String()); !slices.Contains(args, "--past-violations") {
		t.Errorf("got %q", args)
	}
}

func TestReplayOfASeedRepeatsItsRun(t *testing.T) {
	want := digestOfRun.FindString(typed(t, "run", "raft/kv/canary", "--seed", "7"))
	if got := typed(t, "replay", "raft/kv/canary", "--seed", "7"); want == "" || !strings.Contains(got, want) {
		t.Errorf("want %q:\n%s", want, got)
	}
}
