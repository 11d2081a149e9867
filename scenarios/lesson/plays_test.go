package lesson

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// randomPlay returns an experiment with random uses of the page's controls.
func randomPlay(seed uint64) Experiment {
	r := rand.New(rand.NewPCG(seed, 0))
	pick := func(all ...string) string { return all[r.IntN(len(all))] }
	x := blue(pick("raft", "zab"), []int{5, 5, 5, 3, 3, 4, 1, 2, 7, 9}[r.IntN(10)])
	if x.Seed, x.Seconds = seed, 6; r.IntN(3) == 0 {
		x = x.on(switches[r.IntN(len(switches))].Name)
	}
	for ms := 100 + r.IntN(1500); ms < 5000; ms += 2 + r.IntN(500) {
		order := r.Perm(x.Servers)
		for i := range order {
			order[i]++
		}
		fill := strings.NewReplacer("$A", fmt.Sprint("n", order[0]), "$B", fmt.Sprint("n", order[x.Servers-1]),
			"$V", fmt.Sprint("v", ms))
		switch kind := r.IntN(10); {
		case kind < 5:
			x = x.with(ask(ms, 1+r.IntN(3), fill.Replace(pick("put color $V", "put color $V", "put color $V",
				"delete color", "get color", "get color local", "get color synced", pick("watch color", "join",
					"lock", "store", "get color rev 2", "compact 3", "swap color blue $V")))))
		case kind < 7 || x.Servers == 1:
			x = x.with(fault(ms, fill.Replace(pick("crash $A", "restart all", "pause $A", "resume all", "heal",
				"provoke $A timeout", "drift $A 1000000ppm"))))
		case kind < 9:
			x = x.with(split(ms, order[:1+r.IntN(x.Servers-1)]...))
		default:
			x = x.with(fault(ms, fill.Replace(pick("cut $A -> $B", "cut all -> $B", "links $A -> $B latency 400ms",
				"links $A -> $B loss 50%", "links $A -> $B duplicate 100% within 50ms",
				"rule drop AppendEntries from $A to $B count 1"))))
		}
	}
	if x.Protocol == "zab" {
		x.Schedule = strings.ReplaceAll(x.Schedule, "AppendEntries", "Propose")
	}
	return x
}

// checkPlays compares the films of random plays with the harness's recordings of the same runs.
func checkPlays(t *testing.T, plays uint64) {
	statements := 0
	for seed := range plays {
		x := randomPlay(seed)
		f := filmOf(t, x)
		r, err := x.Run()
		if err != nil {
			t.Fatal(err)
		}
		// A fast clock breaks lease reads, and the harness ends the run there.
		if r.Digest != f.Digest && (len(r.Found) == 0 || !slices.Contains(x.Switches, "lease-reads")) {
			t.Errorf("play %d: the harness has another run: %v", seed, r.Found)
			continue
		}
		o := oracle{Recording: r, film: f, correct: !x.breaks()}
		o.checkAll()
		for _, text := range o.wrong[:min(2, len(o.wrong))] {
			t.Errorf("play %d (%s %v): false: %s", seed, x.Protocol, x.Switches, text)
		}
		statements += o.checked
		for _, c := range Challenges {
			if g := c.goal(f); g.Text == "" || strings.Contains(g.Text, "%!") || g.At > f.End {
				t.Errorf("play %d, challenge %s: %+v", seed, c.Name, g)
			}
		}
	}
	t.Logf("%d statements in %d plays", statements, plays)
}

func TestRandomPlaysAreDescribedTruly(t *testing.T) { checkPlays(t, 30) }
