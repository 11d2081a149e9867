package command

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"schism/nemesis"
	"schism/scenarios"
)

func TestKnownFindingsAndIdleTriggersAreReported(t *testing.T) {
	t.Chdir(t.TempDir())
	table := scenarios.Table(mine()).WithKnown(scenarios.KnownFinding{ID: "linearizability", Reason: "issue 12"})
	table[0].Plan = nemesis.Merge(table[0].Plan, scenarios.Scripted("0s after compacted crash n1"))
	const (
		known = `known: mine/register seed \d+: linearizability: issue 12 \(\d+ runs\)`
		never = `never fired: mine/register: faults that wait for the mark compacted`
	)
	for _, test := range [][]string{
		{"hunt all --seeds 1-30", known, never, `no new violation in 30 runs, \d+ with a known one; .*: valid`},
		{"hunt all --seeds 1-30 --json", `"violations":0`, `"known":true,"reason":"issue 12"`, `"never_fired":\["mine`},
		{"ci --corpus= --seeds-per-scenario 30 --commit " + strings.Repeat("0123abcd", 5), known, never},
	} {
		var out bytes.Buffer
		root := newProgram(table, "mine").newRoot() // Run would receive the interrupts of other tests
		root.SetArgs(strings.Fields(test[0]))
		root.SetOut(&out)
		err := root.ExecuteContext(t.Context())
		for _, want := range test[1:] {
			if err != nil || !regexp.MustCompile(want).Match(out.Bytes()) {
				t.Errorf("%s: %v, want success and %s in\n%s", test[0], err, want, &out)
			}
		}
	}
}

func TestCIListsFewIdleTriggers(t *testing.T) {
	t.Chdir(t.TempDir())
	s := *mine()[0]
	for _, mark := range strings.Fields("a b c d e f g") {
		s.Plan = nemesis.Merge(s.Plan, scenarios.Scripted("0s after mark-"+mark+" crash n1"))
	}
	var out bytes.Buffer
	table := scenarios.Table{&s}.WithKnown(scenarios.KnownFinding{ID: "linearizability", Reason: "issue 12"})
	root := newProgram(table, "mine").newRoot()
	root.SetArgs(strings.Fields("ci --corpus= --seeds-per-scenario 30 --commit " + testCommit))
	root.SetOut(&out)
	err := root.ExecuteContext(t.Context())
	if err != nil || strings.Count(out.String(), "never fired: ") != 5 ||
		!strings.Contains(out.String(), "\n  and 2 more, which hunt --coverage lists\n") {
		t.Errorf("%v, want success, and five of the seven faults in\n%s", err, &out)
	}
}
