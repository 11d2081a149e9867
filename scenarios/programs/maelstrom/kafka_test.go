//go:build expensive && linux

package maelstrom

import (
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
)

// The lines for short runs of the correct nodes.
var (
	singleKafka = []string{
		"kafka:right" + kafkaFlags + " --recovery --availability total",
		"kafka:sparse" + kafkaFlags,
		"kafka:late" + kafkaFlags,
	}
	sharedKafka = []string{
		"kafka-shared:lin-kv" + kafkaFlags + " --node-count 2",
		"kafka-shared:seq-kv" + kafkaFlags + " --node-count 2",
		"kafka-shared:lin-kv" + kafkaFlags + " --node-count 3 --time-limit 4 --rate 50 --latency 10 --recovery" +
			allFaults,
	}
)

func TestCorrectKafkaNodesPass(t *testing.T) {
	for _, line := range slices.Concat(singleKafka, sharedKafka) {
		expectValid(t, line, *correctRuns)
	}
}

func TestKafkaFailureShrinksToACaseThatPassesAfterTheFix(t *testing.T) {
	const flags = kafkaFlags + " --node-count 2 --rate 500"
	small := shrinkFirstFailure(t, "kafka-shared:blind"+flags).Case
	if n := len(small.Settled.History); n != 2 || small.Expect != "maelstrom-kafka-offset" {
		t.Errorf("want two sends with one offset, got\n%s", small.Settled.Failure())
	}

	for node, want := range map[string]checker.Verdict{"blind": checker.Invalid, "lin-kv": checker.Valid} {
		_, s := scenarioOf(t, "kafka-shared:"+node+flags, nil)
		saved, err := scenarios.Table{s}.ParseCase(small.Text())
		if err != nil {
			t.Fatal(err)
		}
		r, err := saved.Run(scenarios.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if r.Verdict != want || (want == checker.Invalid && r.Digest != small.Digest) {
			t.Errorf("with the node %s, the case is %v with the digest %v", node, r.Verdict, r.Digest)
		}
	}
}

func TestPollAndCommitAreOneOperation(t *testing.T) {
	test, s := scenarioOf(t, "kafka:right"+kafkaFlags, nil)
	c, err := scenarios.CaseOf(s, 1)
	if err != nil {
		t.Fatal(err)
	}

	clear(test.figures.runs) // CaseOf has made a run
	clear(c.Workload)
	c.Workload[0] = []string{"0s append 3 1001", "1ms assign unread", "1ms poll", "1ms poll"}
	if _, err := c.Run(scenarios.Options{}); err != nil {
		t.Fatal(err)
	}

	// There are three further requests: init, the commit of the first poll, and a final poll.
	if got := test.figures.end(); got.Operations != 4 || got.Messages.All != 2*7.0/4 {
		t.Errorf("got %+v, want 4 operations with 7 requests", got)
	}
}

func TestWrongCommittedOffsetsPassWithANotice(t *testing.T) {
	for _, tt := range []struct{ mode, want string }{
		{"right", ""},
		{"forgets-commits", "has shown none of the offsets"},
		{"lists-ahead", "beyond all that were committed"},
	} {
		t.Run(tt.mode, func(t *testing.T) {
			_, s := scenarioOf(t, "kafka:"+tt.mode+kafkaFlags+" --time-limit 3", nil)
			r := s.Run(1, scenarios.Options{})
			notices := strings.Join(r.Notices, "\n")
			if r.Verdict != checker.Valid || !strings.Contains(notices, tt.want) || (notices == "") != (tt.want == "") {
				t.Errorf("the run is %v with the notices %q, want %q", r.Verdict, notices, tt.want)
			}
			if off := strings.Join(r.ChecksOff, "\n"); !strings.Contains(off, "committed offsets") {
				t.Errorf("the checks that are off are only %q", off)
			}
		})
	}
}
