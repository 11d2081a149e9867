package command

import (
	"bytes"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"schism/scenarios"
	"schism/scenarios/tool/gotool"
)

func TestMaelstromDividesItsArguments(t *testing.T) {
	for args, want := range map[string]string{
		"test -w echo --bin ~/go/bin/echo --node-count 1": "--node-count 1 --workload echo --bin ~/go/bin/echo;",
		"--rate 0.5 testdata --race --test-count 3":       "--race --rate 0.5 --bin testdata;",
		"-n a -n b --bin x one -- --two run":              "--arg one --arg --two --arg run --node a --node b --bin x;",
		"testdata -w echo run maelstrom/echo --seed 3":    "--workload echo --bin testdata;run maelstrom/echo --seed 3",
	} {
		call := newMaelstromCall(pflag.NewFlagSet("maelstrom", pflag.ContinueOnError))
		err := call.parse(strings.Fields(args))
		got := strings.Join(call.words(call.bin), " ") + ";" + strings.Join(call.subcommand, " ")
		if err != nil || got != want {
			t.Errorf("%s: got %q and %v, want %q", args, got, err, want)
		}
	}
}

func TestMaelstromRefusesWhatItCannotDo(t *testing.T) {
	for args, want := range map[string]string{
		"test --nodes-file hosts":        "the flag --nodes-file of Maelstrom is not supported",
		"--node-cuont 3":                 "did you mean --node-count",
		"--servers 3":                    "did you mean --node-count",
		"--timeout 1m":                   "it must follow the subcommand ci or hunt",
		"serve":                          "there is nothing to serve",
		"nowhere":                        "there is no folder nowhere",
		"—nemesis partition":             "so it is not the flag --nemesis",
		"--bin a.rb –-nemesis partition": `warning: "–-nemesis" begins with a typographic dash`,
		"--json replay case.txtar":       "--json has no effect before replay",
		"--test-count 2 --seeds 1-3":     "want either --test-count",
		"--time -1s":                     "must not be negative",
		"test -w kafak --bin testdata":   "unknown workload",
		"test -w echo --bin echo.rb":     "echo.rb is not a Go program",
	} {
		var stdout, stderr bytes.Buffer
		code := Run(scenarios.All, append([]string{"maelstrom"}, strings.Fields(args)...), &stdout, &stderr)
		if code != int(exitUsage) || !strings.Contains(stderr.String(), want) {
			t.Errorf("%s: got the exit code %d and %q, want %q", args, code, &stderr, want)
		}
	}
}

func TestMaelstromKeepsOnlyTheLinkersDefinitions(t *testing.T) {
	for flags, want := range map[string]string{
		"-s -w": "",
		"-s -X main.a=1 -w -X=main.b=2 -linkmode external":   "-X main.a=1 -X=main.b=2",
		`-extldflags "-X y" -X 'main.a=b c' "-X=main.d=e f"`: `-X 'main.a=b c' "-X=main.d=e f"`,
	} {
		if got := gotool.DefinitionsIn(flags); got != want {
			t.Errorf("%s: got %q, want %q", flags, got, want)
		}
	}
}

func TestMaelstromAcceptsEveryChallengeOfGossipGlomers(t *testing.T) {
	const (
		load = " --concurrency 2n --time-limit 20 --rate 1000"
		txn  = "txn-rw-register" + load + " --consistency-models "
	)
	for _, flags := range []string{
		"echo --node-count 1 --time-limit 10",
		"unique-ids --time-limit 30 --rate 1000 --node-count 3 --availability total --nemesis partition",
		"broadcast --node-count 1 --time-limit 20 --rate 10",
		"broadcast --node-count 5 --time-limit 20 --rate 10",
		"broadcast --node-count 5 --time-limit 20 --rate 10 --nemesis partition",
		"broadcast --node-count 25 --time-limit 20 --rate 100 --latency 100",
		"g-counter --node-count 3 --rate 100 --time-limit 20 --nemesis partition",
		"kafka --node-count 1" + load,
		"kafka --node-count 2" + load,
		txn + "read-uncommitted --node-count 1 --availability total",
		txn + "read-uncommitted --node-count 2",
		txn + "read-uncommitted --node-count 2 --availability total --nemesis partition",
		txn + "read-committed --node-count 2 --availability total –-nemesis partition",
	} {
		// The node is built only after all flags have been checked.
		var stdout, stderr bytes.Buffer
		Run(scenarios.All, append(strings.Fields("maelstrom test -w "+flags), "--bin", t.TempDir()), &stdout, &stderr)
		if !strings.Contains(stderr.String(), "has no main package") {
			t.Errorf("%s: got %q, want only the node to be missing", flags, &stderr)
		}
	}
}
