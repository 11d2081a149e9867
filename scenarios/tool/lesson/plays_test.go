package lesson

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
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
			x = x.with(fault(ms, fill.Replace(pick("crash $A", "restart all", "restart all", "pause $A", "resume all",
				"heal", "provoke $A timeout", "drift $A 1000000ppm"))))
		case kind < 9:
			x = x.with(split(ms, order[:1+r.IntN(x.Servers-1)]...))
		default:
			x = x.with(fault(ms, fill.Replace(pick("cut $A -> $B", "cut all -> $B", "cut $A -> all",
				"cut c1 -> all", "links $A -> $B latency 400ms", "links $A -> $B loss 50%",
				"links $A -> $B duplicate 100% within 50ms", "rule drop AppendEntries from $A to $B count 1"))))
		}
	}
	if x.Protocol == "zab" {
		x.Schedule = strings.ReplaceAll(x.Schedule, "AppendEntries", "Propose")
	}
	return x
}

// checkPlay compares the film of a play with the harness's recording of the same run. It returns the film, and the
// number of its statements.
func checkPlay(t *testing.T, name string, x Experiment) (*film.Film, int) {
	f := filmOf(t, x)
	r, err := x.Run()
	if err != nil {
		t.Fatal(err)
	}
	if r.Digest != f.Digest {
		t.Errorf("play %s: the harness has another run: %v", name, r.Found)
		return f, 0
	}
	if title := f.Verdict.At(f.End).Title; strings.HasPrefix(title, "✓") && len(r.Found) > 0 {
		t.Errorf("play %s: the page says %q, and the harness finds %v", name, title, r.Found)
	}
	stays := slices.Contains(x.Switches, "no-check-quorum") || slices.Contains(x.Switches, halfIsEnough)
	o := oracle{Recording: r, film: f, correct: !x.breaks(), leadersStepDown: x.Protocol == "zab" || !stays}
	c, _ := x.cluster() // the film has been made from it
	o.quorum = c.Quorum
	o.checkAll()
	for _, text := range o.wrong[:min(2, len(o.wrong))] {
		t.Errorf("play %s (%s %v): false: %s", name, x.Protocol, x.Switches, text)
	}
	for _, c := range slices.Concat(Challenges, exercises) {
		if g := c.judge(f, f.End); g.Text == "" || strings.Contains(g.Text, "%!") || g.At > f.End {
			t.Errorf("play %s, challenge %s: %+v", name, c.Name, g)
		}
	}
	return f, o.checked
}

func checkPlays(t *testing.T, plays uint64) {
	statements := 0
	for seed := range plays {
		_, checked := checkPlay(t, fmt.Sprint(seed), randomPlay(seed))
		statements += checked
	}
	t.Logf("%d statements in %d plays", statements, plays)
}

func TestRandomPlaysAreDescribedTruly(t *testing.T) { checkPlays(t, 30) }

// TestRareSituationsAreDescribedTruly has situations that few random plays reach.
func TestRareSituationsAreDescribedTruly(t *testing.T) {
	mute, deaf := fault(2000, "cut n5 -> {n1 n2 n3 n4}"), fault(2000, "cut {n1 n2 n3 n4} -> n5")
	restarted := []move{split(2000, 1), fault(3000, "crash n1"), fault(3100, "restart n1"),
		ask(3500, 1, "get color local")}
	race := []move{ask(2000, 1, "delete color"), ask(3000, 1, "put color red"), ask(3000, 2, "put color pink")}
	for _, play := range []struct {
		want string
		ms   int
		x    Experiment
	}{
		{"4 of 5: no leader yet", 2050, blue("raft", 5).with(mute)},
		{"4 of 5: no leader yet", 2050, blue("zab", 5).with(mute)},
		{"4 of 5: no leader yet", 2050, blue("raft", 5).paper().with(mute)},
		{"4 of 5: no leader yet", 2050, blue("raft", 5).with(deaf)},
		{"1 of 5: frozen", 4000, blue("raft", 5).paper().with(deaf)},
		{"n1: not applied yet", 4000, blue("raft", 5).with(restarted...)},
		{"n1: not applied yet", 4000, blue("zab", 5).with(restarted...)},
		{"real etcd keeps it on disk", 5000, blue("raft", 5).with(restarted...)},
		{"n1: color = blue", 6000, blue("raft", 5).with(restarted...).with(heal(5000))},
		{"It changed nothing: there was no key", 3000,
			blue("raft", 5).with(ask(2000, 1, "delete color"), ask(2500, 1, "delete color"))},
		{"It changed nothing: color is not blue", 3000,
			blue("raft", 5).with(ask(2000, 1, "put color red"), ask(2500, 1, "swap color blue pink"))},
		{"another write has just created the znode", 4000, blue("zab", 5).with(race...)},
		{"c1 is connected to n1, which it cannot reach.", 2100,
			blue("zab", 5).with(fault(2000, "split n5 c1 | rest"), ask(2010, 1, "put color red"))},
		{"n5 was the leader, and is still paused.", 4000, blue("raft", 5).with(fault(2000, "pause n5"))},
		{"leaders [3 4]", 5000, blue("zab", 5).on(halfIsEnough).with(split(2000, 1, 5), heal(4000))},
	} {
		f, _ := checkPlay(t, play.want, play.x)
		at := sim.Time(play.ms) * sim.Time(time.Millisecond)
		n := f.Network.At(at)
		shown := fmt.Sprintf("%d of 5: %s\nleaders %v\nn1: %s\n", n.Sides[0].Reach, n.Sides[0].Status, n.Leaders,
			f.Stores[0].At(at).Copy)
		for _, b := range f.Beats {
			if b.At <= at {
				shown += b.Text + "\n"
			}
		}
		if !strings.Contains(shown, play.want) {
			t.Errorf("%s: want %q in\n%s", play.x.Protocol, play.want, shown)
		}
	}
}
