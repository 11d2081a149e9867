package zkspec_test

import (
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/zkspec"
	"schism/sim"
	"schism/zab/zkapi"
)

// versioned returns a reply at z that shows a version of a node with one byte, which was created at the zxid 1.
func versioned(z zkapi.Zxid, version zkapi.Version) *zkapi.Output {
	return shows(z, zkapi.Stat{Czxid: 1, Mzxid: z, Pzxid: 1, Version: version, DataLength: 1})
}

func TestHistoryWithCollidingZxidsIsJudgedByItsValues(t *testing.T) {
	const yes, no = checker.Valid, checker.Invalid
	start := []act{{1, 1, 2, "create /x 1", made(1, "/x", 1, 0)}, {1, 3, 4, "set /x a", versioned(2, 1)}}
	remove := act{2, 5, 6, "delete /x", says(2, zkapi.OK)}

	for _, test := range []struct {
		name               string
		then               []act
		writes, sequential checker.Verdict
	}{
		{"the next version", []act{{2, 5, 6, "set /x b", versioned(2, 2)}}, yes, yes},
		{"one version twice", []act{{2, 5, 6, "set /x b", versioned(2, 1)}}, no, no},
		{"another client's update is missed", []act{remove, {1, 7, 8, "get /x", with(versioned(2, 1), "a")}}, yes, yes},
		{"the own update is missed", []act{remove, {2, 7, 8, "get /x", with(versioned(2, 1), "a")}}, yes, no},
	} {
		t.Run(test.name, func(t *testing.T) {
			reports := zkspec.Judge(historyOf(t, slices.Concat(start, test.then)), checker.DefaultBudget)
			writes := reports[2]
			if reports[0].Verdict != no || writes.Verdict != test.writes || reports[3].Verdict != test.sequential {
				t.Errorf("got %v", reports)
			}
			if writes.SecondOpinionOn != reports[0].Check || reports[3].SecondOpinionOn == "" {
				t.Errorf("a known finding for the zxids would not cover %v", reports[2:])
			}
			if writes.Agreed != checker.ByPorcupine {
				t.Errorf("porcupine has not confirmed %v", writes)
			}
			if writes.Verdict == yes && !strings.HasSuffix(writes.Reason, "the zxids are wrong") {
				t.Errorf("the reason hides the zxids: %v", writes)
			}
		})
	}
}

func TestWrongZxidsAloneLeaveTheWritesLinearizable(t *testing.T) {
	for seed := range uint64(differential(10)) {
		history := smallHistory(t, 3*seed, false)
		for i := range history {
			if out, ok := history[i].Output.(*zkapi.Output); ok {
				history[i].Output = &zkapi.Output{Result: out.Result, Zxid: 1}
			}
		}
		if r := zkspec.Judge(history, checker.DefaultBudget); r[2].Verdict != checker.Valid {
			t.Errorf("seed %d: %v", seed, r)
		}
	}
}

// Both judges of reads move their calls or returns, which must not show in an explanation.
func TestExplanationBlamesTheWrongReadWithItsTrueTimes(t *testing.T) {
	first, wrong := with(versioned(1, 0), "1"), with(versioned(1, 0), "7")
	create := act{1, 3, 4, "create /x 1", made(1, "/x", 1, 0)}
	set := act{1, 7, 8, "set /x 2", versioned(2, 1)}

	for _, test := range []struct {
		name string
		// The wrong read is the one of c2 that returns at 12.
		acts []act
	}{
		{"right reads before and after", []act{create, {1, 5, 6, "get /x", first}, set, {2, 11, 12, "get /x", wrong},
			{1, 13, 14, "get /x", with(versioned(2, 1), "2")}}},
		{"a later update and its read", []act{create, {2, 11, 12, "get /x", wrong}, {1, 13, 14, set.op, set.out},
			{1, 15, 16, "get /x", with(versioned(2, 1), "2")}}},
		{"an equally stale read", []act{create, set, {2, 11, 12, "get /x", wrong}, {3, 13, 14, "get /x", first}}},
		{"called before all writes", []act{{2, 1, 12, "get /x", with(versioned(2, 1), "7")}, create, set}},
		{"an unrelated read before it", []act{create, {2, 5, 6, "get /y", says(1, zkapi.NoNode)},
			{2, 7, 8, "get /x", first}, {2, 11, 12, "get /x", wrong}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			history := historyOf(t, test.acts)
			for i := range history {
				history[i].Call, history[i].Return = sim.Time(history[i].CallSeq), sim.Time(history[i].ReturnSeq)
			}

			search := zkspec.SearchOrdered(history, checker.DefaultBudget)
			for _, r := range []checker.Report{search, zkspec.Judge(history, checker.DefaultBudget)[3]} {
				if r.Verdict != checker.Invalid || r.Core[r.Blocked].ReturnSeq != 12 || len(r.Order) == 0 {
					t.Errorf("the wrong read is not the only obstacle: %v", r)
				}
				if strings.Contains(r.Explanation, "had returned") || strings.Contains(r.Explanation, "open]") {
					t.Errorf("the explanation uses moved times: %v", r)
				}
			}
		})
	}
}
