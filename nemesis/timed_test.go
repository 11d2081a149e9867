package nemesis_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/nemesis"
	"schism/sim"
)

// troubles lists the nodes and links that are not healthy at the end of a run.
func (w *written) troubles() (all []string) {
	v := w.View()
	nodes := slices.Concat(v.Servers(), v.Clients())
	for _, a := range nodes {
		if c := v.Condition(a); c != sim.Sound {
			all = append(all, fmt.Sprint(a, " ", c, v.Up(a), v.Paused(a)))
		}
		for _, b := range nodes {
			if c := v.LinkCondition(a, b); a != b && c != sim.Sound {
				all = append(all, fmt.Sprint(a, "->", b, " ", c, v.IsCut(a, b), v.LosesAll(a, b)))
			}
		}
	}
	return all
}

// A new fault fails this test until it is listed either here or in canEnd.
func TestEachExampleTakesADurationOrHasAReason(t *testing.T) {
	// A target follows most of these words, so "lose n3" does not excuse a new fault such as "lose packets n3".
	undoOthers := []string{"mend", "reset links", "release", "blackhole .* off", "clear rules", "restart", "resume",
		"unslow", "undrag", "reset disk", "repair", "undrift", "thaw", "heal", "recover", "core", "deliver .*"}
	cannotBeUndone := []string{"reset channels", "half-open", "crash .* forever", "provoke", "wipe", "replace",
		"restore", "lose", "call .*", "sites", "state", "end", "drop .*"}
	haveOwnLength := []string{"clog", "rule .*", "stall goroutine", "slew", `hold \w+ #.*`}
	reasons := slices.Concat(undoOthers, cannotBeUndone, haveOwnLength)
	hasReason := regexp.MustCompile("^(" + strings.Join(reasons, "|") + `)($| all$| \{?n\d)`)

	type timed interface {
		Parts() (nemesis.Fault, time.Duration)
	}
	for _, e := range nemesis.Examples() {
		t.Run(e.Text, func(t *testing.T) {
			text, _, _ := strings.Cut(e.Text, " for ")
			f, err := nemesis.ParseFault(text + " for 3s")
			_, isTimed := f.(timed)
			if got, want := isTimed && err == nil, !hasReason.MatchString(text); got != want {
				t.Errorf("it takes a duration: got %t, want %t (%v); correct canEnd or this test", got, want, err)
			}
		})
	}
}

// At any time, a cluster must be as if it had only ever had the faults that have not ended yet.
func TestDurationEndsItsFaultAlone(t *testing.T) {
	families := [][]string{
		{"isolate @", "deafen @", "split {@ c1} | rest", "cut @", "ring", "firewall @", "hold @", "blackhole @"},
		{"links @ loss 100%", "links @ latency 1s", "links all loss 1%"},
		{"pause @", "slow @ 1s", "drag @ 1ms", "drift @ 50%", "freeze @", "coarsen @ 1s"},
		{"disk @ sync 1s", "stall disk @", "fill disk @ 9000 in 9s"},
		{"crash @", "crash @ losing 100%"},
	}
	rapid.Check(t, func(t *rapid.T) {
		family := rapid.SampledFrom(families).Draw(t, "family")
		var all, lasting []string
		for i := range rapid.IntRange(1, 6).Draw(t, "lines") {
			target := rapid.SampledFrom([]string{"n1", "n2", "n3"}).Draw(t, "target")
			fault := strings.ReplaceAll(rapid.SampledFrom(family).Draw(t, "fault"), "@", target)
			line := fmt.Sprintf("%dms %s", 200*(i+1), fault)
			duration := rapid.SampledFrom([]string{" for 200ms", " for 500ms", " for 2s", " for 9s", ""}).Draw(t, "for")
			all = append(all, line+duration)
			if duration == "" || duration == " for 9s" {
				lasting = append(lasting, line)
			}
		}

		want := runWritten(t, 1, strings.Join(lasting, ";")).troubles()
		if d := cmp.Diff(want, runWritten(t, 1, strings.Join(all, ";")).troubles()); d != "" {
			t.Fatalf("%q (-want +got):\n%s", all, d)
		}
	})
}

func TestDurationsAndCountsLeaveTheseFaults(t *testing.T) {
	for _, test := range []struct{ script, left string }{
		{"1s crash leader for 2s; 2s crash leader for 5s", "1s crash n4"},
		{"1s crash leader for 9s; 2s crash leader for 1s", "1s crash n3"},
		{"1s isolate leader for 2s; 2s isolate leader", "1s isolate n4"},
		{"1s crash n1 midway for 1s", ""},
		{"1s crash n1 for 1 s losing 5%", ""},
		{"1s crash n1 for 1s; 1.5s crash n1 forever", "1s crash n1"},
		{"1s crash n1 for 1s; 2s pause n1", "1s pause n1"},
		{"1s crash n1 for 2s; 2s recover; 2.5s crash n1", "1s crash n1"},
		{"0s when wrote#9 on n2 before 1s pause n2 for 2s", ""},
		{"1s split 2|2|1 for 1s; 1s cut n1 -> n2", "1s cut n1 -> n2"},
		{"1s crash 2 followers; 3s restart follower", "1s crash n2"},
		{"1s crash leader; 1s crash 4 followers", "1s crash all"},
		{"1s crash 3 followers", "1s crash n1 n2 n4"},
		{"1s isolate 2 followers; 1s isolate 1 follower", "1s isolate n1 n2 n4"},
		{"1s crash 2 followers; 3s restart 1 follower", "1s crash n2"},
		{"1s crash majority; 2s restart majority", ""},
		{"1s crash majority; 2s crash 2 servers", "1s crash all"},
		{"1s split leader | majority", "1s isolate n3"},
		{"1s split 1 | 4 followers", "1s isolate n3"},
		{"1s split majority | minority", "1s split n1 n2 | rest"},
	} {
		t.Run(test.script, func(t *testing.T) {
			want := runWritten(t, 1, test.left).troubles()
			if d := cmp.Diff(want, runWritten(t, 1, test.script).troubles()); d != "" {
				t.Errorf("(-want +got):\n%s", d)
			}
		})
	}
}

func TestSeedsFillTheSidesInEveryWay(t *testing.T) {
	for _, test := range []struct {
		fault      string
		cuts, ways int
	}{{"split 2|3", 12, 10}, {"partition 2 / 3", 12, 10}, {"split 2/2/1", 16, 15}, {"split 1 | rest", 8, 5}} {
		t.Run(test.fault, func(t *testing.T) {
			ways := map[string]bool{}
			for seed := range uint64(100) {
				cuts := runWritten(t, seed, "1s "+test.fault).troubles()
				if len(cuts) != test.cuts {
					t.Fatalf("seed %d cuts %v", seed, cuts)
				}
				ways[fmt.Sprint(cuts)] = true
			}
			if len(ways) != test.ways {
				t.Errorf("got %d partitions, want %d", len(ways), test.ways)
			}
		})
	}
}

func TestWrongCountsAndDurationsAreRefused(t *testing.T) {
	for _, test := range []struct{ script, want string }{
		{"1s split 3|4", "the sides add up to 7, but the run has 5 servers; change the line, or use --servers 7"},
		{"1s split 2/2", "--servers 4"},
		{"1s split n1 | 2", "--servers 3"},
		{"1s split 5 | rest", "need at least 6 servers"},
		{"1s split n1 n2 n3 | majority", "need at least 6 servers"},
		{"1s split 0|5", "want 1 to 64 servers"},
		{"1s crash 5 followers", "too few for 5 followers"},
		{"1s core majority", "must name its servers"},
		{"1s crash n1 for 0s", "no effect"},
		{"1s crash n1 for 1s for 2s", `a second "for"`},
		{"1s crash n1 forever for 1s", "crash n1 forever takes no duration"},
		{"1s wipe n1 for 1s", "takes no duration"},
		{"1s heal for 1s", "takes no duration"},
		{"1s rot n1 bits 1 for 2s\n2s break leader sectors 1", "cannot end alone"},
		{"1s rot n1 bits 1\n2s rot n1 bits 1 for 2s", "cannot end alone"},
		{"1s rot n1 bits 1 for 1s\n2s rot n1 bits 1\n1s rot n2 bits 1 for 9s", "<nil>"},
		{"1s rot n1 bits 1\n2s repair n1\n3s rot n1 bits 1 for 1s", "<nil>"},
		{"1s split {2} | {3}\n1s split 2 c1 | 3 c2", "<nil>"},
		{"1s crash n1 for 1m", "the run is over before the end"},
		{"1s rot n1 file for bits 1\n1s call put for 3s", "<nil>"},
	} {
		t.Run(test.script, func(t *testing.T) {
			_, err := (&nemesis.Names{Servers: 5, Clients: 2, End: time.Minute}).ParseSchedule(test.script)
			if !strings.Contains(fmt.Sprint(err), test.want) {
				t.Errorf("got %v, want %s", err, test.want)
			}
		})
	}
}
