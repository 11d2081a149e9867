package txn

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/sim"
)

// parse returns a history of lists or registers from a text such as "ax1 rx1 | 7:ry". Each word is a transaction, in
// which "ax1" appends 1 to x, and "rx12" reads the elements 1 and 2; commas stand between operations. The transactions
// run at the same time, but those behind a "|" are called after the others have returned. A number with a colon is the
// process. A word with "!" was aborted, and one with "?" has an unknown outcome.
func parse(text string) (txns []Txn) {
	seq, running := uint64(0), 0
	for word := range strings.FieldsSeq(text + " |") {
		seq++
		if word == "|" {
			for i := running; i < len(txns); i++ {
				if seq++; txns[i].Outcome != sim.Unknown {
					txns[i].ReturnSeq = seq
				}
			}
			running = len(txns)
			continue
		}
		t := Txn{Process: 100 + len(txns), CallSeq: seq, ReturnSeq: sim.StillOpen, Outcome: sim.OK}
		if process, rest, ok := strings.Cut(word, ":"); ok {
			fmt.Sscan(process, &t.Process)
			word = rest
		}
		if strings.HasSuffix(word, "!") {
			t.Outcome = sim.Failed
		} else if strings.HasSuffix(word, "?") {
			t.Outcome = sim.Unknown
		}
		for op := range strings.SplitSeq(strings.TrimRight(word, "!?"), ",") {
			o := Op{Write: op[0] != 'r', Key: op[1:2], Value: op[2:]}
			if !o.Write {
				for _, element := range op[2:] {
					o.List = append(o.List, string(element))
				}
			}
			t.Ops = append(t.Ops, o)
		}
		txns = append(txns, t)
	}
	return txns
}

// TestEachAnomalyOfLists has a history for each anomaly, and the weakest level that forbids it. The levels below accept
// the same history.
func TestEachAnomalyOfLists(t *testing.T) {
	expectAnomalies(t, Lists, []anomalyTest{
		{"ax1,ay1 ax2,ay2 rx12,ry21", "G0", ReadUncommitted, []int{0, 1}},
		{"ax1! rx1", "G1a", ReadCommitted, []int{1, 0}},
		{"ax1,ax2 rx1 rx12", "G1b", ReadCommitted, []int{1, 0}},
		{"ax1,ry1 ay1,rx1", "G1c", ReadCommitted, []int{0, 1}},
		{"ax1,ay1 rx,ry1", "G-single", SnapshotIsolation, []int{1, 0}},
		{"rx,ax1 rx,ax2 rx12", "G-single", SnapshotIsolation, []int{1, 0}},
		{"ax1 ay1 rx1,ry rx,ry1", "G-nonadjacent", SnapshotIsolation, []int{2, 1, 3, 0}},
		{"rx,ay1 ry,ax1", "G2", Serializable, []int{0, 1}},
		{"1:ax1 | 1:rx", "G-single-process", SessionSerializable, []int{1, 0}},
		{"1:ax1 2:ay1 | 1:ry 2:rx", "G-nonadjacent-process", SessionSerializable, []int{2, 1, 3, 0}},
		{"ax1 | rx", "G-single-realtime", StrictSerializable, []int{1, 0}},
		{"ax1 | ax2 rx21", "G0-realtime", StrictSerializable, []int{0, 1}},
		{"rx1 | ax1", "G1c-realtime", StrictSerializable, []int{0, 1}},
		{"ax1 rx1,rx", "internal", SnapshotIsolation, []int{1}},
		{"ax1,rx", "internal", SnapshotIsolation, []int{0}},
		{"rx1,ax1", "future-read", ReadCommitted, []int{0}},
		{"ax1,ax2 ax3 rx213", "reordered-appends", ReadUncommitted, []int{2, 0}},
		{"ax1,ax2,rx21", "reordered-appends", ReadUncommitted, []int{0}},
		{"rx,ay1,az1 ry,ax1,az2", "no-order", SnapshotIsolation, []int{0, 1}},
		{"ax1 ax2 rx12 rx21", "incompatible-order", ReadUncommitted, []int{3, 2}},
		{"ax1 rx11", "duplicate-element", ReadUncommitted, []int{1}},
		{"rx7", "unwritten-value", ReadUncommitted, []int{0}},
	})
}

// TestEachAnomalyOfRegisters is the same for registers. "rx2" reads 2 from x, and "wx2" writes it.
func TestEachAnomalyOfRegisters(t *testing.T) {
	expectAnomalies(t, Registers, []anomalyTest{
		{"wx1! rx1", "G1a", ReadCommitted, []int{1, 0}},
		{"wx1,wx2 rx1", "G1b", ReadCommitted, []int{1, 0}},
		{"wx1,ry1 wy1,rx1", "G1c", ReadCommitted, []int{0, 1}},
		{"wx1,wy1 rx,ry1", "G-single", SnapshotIsolation, []int{1, 0}},
		{"rx,wx1 rx,wx2", "lost-update", SnapshotIsolation, []int{0, 1}},
		{"wx1 wy1 rx1,ry rx,ry1", "G-nonadjacent", SnapshotIsolation, []int{2, 1, 3, 0}},
		{"wx1 rx2", "unwritten-value", ReadUncommitted, []int{1}},
		{"rx,wy1 ry,wx1", "G2", Serializable, []int{0, 1}},
		{"1:wx1 | 1:wx2 | 1:rx1", "G0-process", SessionSerializable, []int{0, 1}},
		{"wx1 | wx2 | rx1", "G-single-realtime", StrictSerializable, []int{2, 1}},
		{"wx1 wx2 | rx1 | rx2 | rx1", "G0-realtime", StrictSerializable, []int{0, 1}},
		{"rx1 | wx1", "G1c-realtime", StrictSerializable, []int{0, 1}},
		{"rx1,wx1", "future-read", ReadCommitted, []int{0}},
		{"wx1,rx", "internal", SnapshotIsolation, []int{0}},
	})
}

// anomalyTest is a history with one anomaly, which the given level is the weakest one to forbid.
type anomalyTest struct {
	history, anomaly string
	weakest          Level
	txns             []int
}

// expectAnomalies judges histories with all levels.
func expectAnomalies(t *testing.T, objects Object, tests []anomalyTest) {
	for _, test := range tests {
		forbidden := false
		for _, level := range Levels() {
			forbidden = forbidden || level.Name == test.weakest.Name
			report, err := Judge(objects, level, parse(test.history), checker.DefaultBudget)
			if err != nil {
				t.Fatal(err)
			}
			switch want := checker.Valid; {
			case !forbidden:
				if report.Verdict != want {
					t.Errorf("%q at %s is %s: %s", test.history, level.Name, report.Verdict, report.Reason)
				}
			case report.Verdict != checker.Invalid:
				t.Errorf("%q at %s is %s: %s", test.history, level.Name, report.Verdict, report.Reason)
			case level.Name == test.weakest.Name:
				got := anomalyTest{test.history, report.Anomalies[0].Name, level, report.Anomalies[0].Txns}
				if diff := cmp.Diff(test, got, cmp.AllowUnexported(anomalyTest{}, Level{})); diff != "" {
					t.Errorf("%q at %s: wrong anomaly (-want +got)\n%s", test.history, level.Name, diff)
				}
			}
		}
	}
}

// TestHealthyHistoriesOfLists has histories that are close to those with anomalies.
func TestHealthyHistoriesOfLists(t *testing.T) {
	for _, history := range []string{
		"", "rx", "ax1,rx1 rx1 | rx1", "ax1? | rx | rx1 | rx1", "ax1! | rx", "rx,ax1 rx1,ax2 rx12", "rx,ax1 ax2 ax3",
		"ax1,ax2 rx12 | ax3,rx123,ax4,rx1234", "7:ax1? | 8:rx", "ax1! | ax1 | ax1! | rx1",
	} {
		report, err := Judge(Lists, StrictSerializable, parse(history), checker.DefaultBudget)
		if err != nil || report.Verdict != checker.Valid {
			t.Errorf("%q is %s: %s %v", history, report.Verdict, report.Reason, err)
		}
	}
}

func TestAnomaliesAreExplained(t *testing.T) {
	report, err := Judge(Lists, StrictSerializable, parse("1:ax1 | 1:rx,ay2 ry2 | rx1"), checker.DefaultBudget)
	if err != nil {
		t.Fatal(err)
	}
	want := []Anomaly{{Name: "G-single-process", Txns: []int{1, 0}, Why: []string{
		"T1 read x without 1, which T2 wrote", "T2 was called before T1 by the same process"}}}
	if diff := cmp.Diff(want, report.Anomalies); diff != "" {
		t.Errorf("wrong anomalies (-want +got)\n%s", diff)
	}
}

func TestRepeatedWritesAreNotJudged(t *testing.T) {
	_, err := Judge(Lists, Serializable, parse("ax1 ax1"), checker.DefaultBudget)
	if repeated := (*RepeatedWriteError)(nil); !errors.As(err, &repeated) || repeated.Txns != [2]int{0, 1} {
		t.Errorf("got the error %v", err)
	}
}
