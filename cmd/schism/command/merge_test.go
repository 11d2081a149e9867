package command

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/nemesis"
	"schism/scenarios"
)

// mixedTable returns a table with new and known violations, mutants, unreached marks and faults that never fire.
func mixedTable() scenarios.Table {
	variant := func(name string, change func(*scenarios.Scenario)) *scenarios.Scenario {
		s := *mine()[0]
		s.Name = "mine/" + name
		change(&s)
		return scenarios.Hosting(s, s.System)
	}
	return scenarios.Table{
		variant("found", func(s *scenarios.Scenario) { s.Finds = []string{"linearizability"} }),
		variant("pending", func(s *scenarios.Scenario) { s.Finds = []string{"other"} }),
		variant("known", func(s *scenarios.Scenario) {
			s.Known = []scenarios.KnownFinding{{ID: "linearizability", Reason: "no sync"}}
		}),
		variant("idle", func(s *scenarios.Scenario) {
			s.Plan = nemesis.Merge(s.Plan, scenarios.Scripted("0s after compacted crash n1"))
			s.Want = []string{"compacted"}
		}),
		scenarios.Must("raft/kv/aimed"),
	}
}

// outputOf returns the output of a subcommand, whatever its exit code.
func outputOf(ctx context.Context, p *program, args string) []byte {
	var out bytes.Buffer
	p.call, _ = p.parseCall(strings.Fields(args))
	root := p.newRoot()
	root.SetArgs(strings.Fields(args))
	root.SetOut(&out)
	_ = root.ExecuteContext(ctx)
	return out.Bytes()
}

// merged returns the output and the exit code of merge --json for files with the given contents.
func merged(t *testing.T, p *program, files ...[]byte) ([]byte, error) {
	t.Helper()
	m := merger{table: p.table}
	for i, data := range files {
		if err := m.add(fmt.Sprint(i), data); err != nil {
			t.Fatal(err)
		}
	}
	var out bytes.Buffer
	code := p.merge(t.Context(), &out, &m, huntOutput{asJSON: true})
	return out.Bytes(), code
}

func TestMergeHasNoVerdictIfASignalEndedAShard(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	const hunt = "hunt raft/kv/calm --seeds 1-2 --json --shard "
	got, code := merged(t, schism, outputOf(t.Context(), schism, hunt+"1/2"), outputOf(ended, schism, hunt+"2/2"))
	if code != exitUnknown || !bytes.Contains(got, []byte(`"aborted":[2]`)) ||
		!bytes.Contains(got, []byte(`"end":"interrupted-shard"`)) {
		t.Errorf("%v: %s", code, got)
	}
}

func TestShardFromTheEnvironment(t *testing.T) {
	for variables, want := range map[string]string{
		"JOB_COMPLETION_INDEX=0 SCHISM_SHARDS=4":  "1/4",
		"JOB_COMPLETION_INDEX=3 SCHISM_SHARDS=4":  "4/4",
		"JOB_COMPLETION_INDEX=4 SCHISM_SHARDS=4":  `not "5/4"`,
		"JOB_COMPLETION_INDEX=-1 SCHISM_SHARDS=4": "want a number in JOB_COMPLETION_INDEX",
		"JOB_COMPLETION_INDEX=0":                  "set SCHISM_SHARDS",
		"ID=0 MIN=0 MAX=31 COUNT=32 STEP=1":       "1/32",
		"ID=3 MIN=1 MAX=3 COUNT=3":                "3/3",
		"ID=5 MIN=1 MAX=7 COUNT=4 STEP=2":         "3/4",
		"ID=2 MIN=1 MAX=7 COUNT=3 STEP=1":         "not evenly spaced",
		"ID=2 MIN=1 MAX=7 COUNT=4 STEP=2":         "not evenly spaced",
		"ID=3 MIN=1 MAX=7":                        "want a number in SLURM_ARRAY_TASK_COUNT",
		"ID=2":                                    "want a number in SLURM_ARRAY_TASK_MIN",
		"":                                        "neither",
	} {
		env := make(map[string]string)
		for _, v := range strings.Fields(variables) {
			name, value, _ := strings.Cut(v, "=")
			env[name] = value
		}
		got, err := parseShard("auto", func(name string) string {
			return env[strings.TrimPrefix(name, "SLURM_ARRAY_TASK_")]
		})
		if got.String() != want && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: got %v and %v, want %s", variables, got, err, want)
		}
	}
}

// FuzzMerge checks that merge accepts its own output for any file that it accepts.
func FuzzMerge(f *testing.F) {
	p := newProgram(mine(), "mine")
	f.Add(outputOf(f.Context(), p, "hunt all --seeds 1-8 --keep-going --coverage --json --shard 1/2"))
	f.Add([]byte(`{"shard":{"of":1,"indexes":[1]},"coverage":{"states":["write"],"faults":[{"times":1}]}}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		m := merger{table: mine()}
		if m.add("file", data) != nil || len(m.results) == 0 {
			return
		}
		_ = p.merge(t.Context(), io.Discard, &m, huntOutput{})
		out, code := merged(t, p, data)
		if _, again := merged(t, p, out); again != code {
			t.Errorf("%v, and %v for the output %s", code, again, out)
		}
	})
}

func TestShardsOfAnExperimentAddUpToItsDistributions(t *testing.T) {
	const hunt = "hunt raft/kv/calm --servers 3 --seeds 1-9 --json"
	gapsIn := func(output []byte) (gaps map[string]struct{ Outage, Latency map[string]any }) {
		var object struct {
			Gaps json.RawMessage `json:"write_gaps"`
		}
		if err := errors.Join(json.Unmarshal(output, &object), json.Unmarshal(object.Gaps, &gaps)); err != nil {
			t.Fatalf("%v: %s", err, output)
		}
		return gaps
	}

	output := func(args string) []byte {
		var out bytes.Buffer
		Run(scenarios.All, strings.Fields(args), &out, io.Discard)
		return out.Bytes()
	}
	t.Chdir(t.TempDir())
	for _, shard := range []string{"1", "2"} {
		if err := os.WriteFile(shard+".json", output(hunt+" --shard "+shard+"/2"), 0o666); err != nil {
			t.Fatal(err)
		}
	}

	whole := gapsIn(output(hunt))
	sum := output("merge 2.json 1.json --json")
	if diff := cmp.Diff(whole, gapsIn(sum)); diff != "" || whole["raft/kv/calm"].Latency["p90_ns"] == nil {
		t.Errorf("%v\n%s", whole, diff)
	}

	var lengths []time.Duration
	for seed := uint64(1); seed <= 9; seed++ {
		lengths = append(lengths, scenarios.Must("raft/kv/calm").WithServers(3).Run(seed,
			scenarios.Options{}).WriteGap.Length)
	}
	slices.Sort(lengths)
	median := time.Duration(whole["raft/kv/calm"].Outage["median_ns"].(float64))
	if (median - lengths[4]).Abs() > lengths[4]/100 {
		t.Errorf("the median is %v, and the single runs have %v", median, lengths)
	}
}
