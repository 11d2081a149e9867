package lesson_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool/lesson"
	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

func watch(t *testing.T, s *scenarios.Scenario) *lesson.Watched {
	t.Helper()
	w, err := lesson.Watch(harness.DrawCase(s, 1, sim.NewSeeded(1)), harness.Options{Story: true, PastViolations: true})
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// TestFilmAndTimelineCountAlike looks at the stage at 4 s.
func TestFilmAndTimelineCountAlike(t *testing.T) {
	for _, tt := range []struct {
		name, system, members, script string
		stage, timeline               []string
	}{
		{"observers", "zab/zk", "n1,n2,n3,n4:observer,n5:observer", "1s call put x 1; 2s crash {n1 n2 n5}",
			[]string{"1 of 3 voters: frozen, quorum 2", "n5 (observer)"}, []string{"1 of 3 voters, which is no"}},
		{"weights", "zab/zk", "n1:g1:w3,n2:g1:w1,n3:g1:w1", "1s call put x 1; 2s isolate n1",
			[]string{"(weight 2 of 5): frozen", "n1 (weight 3)", "n4 (no member)"}, []string{"(weight 2 of 5)"}},
		{"a crashed server is removed", "raft/kv", "n1,n2,n3,n4:learner", "1s crash n3; 2s call member-remove node n3",
			[]string{"2 of 2 voters: can commit", "n3 (no member)", "n4 (learner)"}, []string{"2 of 3 voters"}},
		{"an uncommitted list", "raft/kv", "n1", "0s crash n2; 2s call member-add node n2; 3s crash n3",
			[]string{"1 of 2 voters: frozen", "elected by n1."}, []string{"1 of 2 voters, which is no"}},
		{"dead links", "raft/kv", "", "1s call put x 1; 2s links all loss 100%",
			[]string{"1 of 5: frozen"}, []string{"n1 reaches 1 of 5"}},
		{"a forced list", "zab/zk", "", "1s call put x 1; 2s isolate n1; 2s crash n1; 3s restart n1 with members=n1",
			[]string{"1 of 1 voter: can commit", "4 of 5: can commit", "leads too", "!still believes"},
			[]string{"1 of 1 voter, which is a quorum"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := scenarios.Must(tt.system + "/calm")
			if tt.members != "" {
				s = s.WithSetting("members", tt.members)
			}
			w := watch(t, s.WithFaults(tt.script))
			lesson.WantTexts(t, lesson.Picture(w.Film, 4*time.Second), tt.stage)
			lesson.WantTexts(t, fmt.Sprint(w.Report.Moments), tt.timeline)
		})
	}
}

// TestFilmTellsAScript looks at the stage at 5 s.
func TestFilmTellsAScript(t *testing.T) {
	for _, tt := range []struct {
		name, system, script string
		want                 []string
	}{
		{"a sequential znode", "zab/zk", "1s call create /s- v persistent-sequential", []string{"commits “create /s-"}},
		{"a fault and a call", "raft/kv", "1s isolate n1; 1s call get x", []string{"n4 and n5.\nc1 asks"}},
		{"a closed session", "zab/zk", "1s call close-session", []string{"!has expired"}},
		{"a revoked lease", "raft/kv", "1s call lease-grant lease 7 ttl 9; 2s call lease-revoke lease 7",
			[]string{"!has expired"}},
		{"an empty value", "raft/kv", `1s call txn {} then {put x ""} else {}; 2s call get x`,
			[]string{`has x = ""`, "!does not exist"}},
		{"a user's probe", "raft/kv", "1s call put x probe.9", []string{"write x = probe.9", "!probe.1"}},
		{"a transaction", "raft/kv", "1s call put k 1; 2s call txn {} then {put k 2} else {}; 3s call get k",
			[]string{"k = 2 (revision 3)", "!stale"}},
		{"a blocking disk", "raft/kv", "1s call get x; 2s disk leader sync 3s blocking for 9s",
			[]string{"on n5 takes 3s, and the whole server waits", "n5 is impaired", "!n1 is impaired"}},
		{"a disk that was slow", "raft/kv", "1s call get x; 2s disk {n1 n2} sync 1s for 1s",
			[]string{"on n1 and n2 takes 1s.", "!impaired"}},
		{"a disk with two faults", "raft/kv", "1s call get x; 2s disk n1 sync 1s lying", []string{"sync 1s lying."}},
		{"a failed condition", "raft/kv", "1s call txn {value k = 1} then {put x 1} else {}",
			[]string{"else {} (the store is at revision 1). Its condition was false."}},
		{"a true condition", "raft/kv", "1s call txn {mod k = 0} then {put x 1} else {}",
			[]string{"then {ok} (the store is at revision 2). Its condition was true."}},
		{"a removal", "raft/kv", "2s call member-remove node n1",
			[]string{": members n2 n3 n4 n5 (the store is at revision "}},
		{"all keys", "raft/kv", `1s call get "\x00" on`,
			[]string{"“read all keys”: not found (the store is at revision 1)."}},
		{"children", "zab/zk", "1s call children /", []string{"cversion -1 (zxid 1:4)."}},
		{"a server out of reach", "raft/kv", "1s call put x a at n1 by c1; 2s split {n1 n2} | rest for 6s; " +
			"2.1s cut c1 <-> n4; 3s call put x b at n4 by c1", []string{"write x = b", "!It turns to"}},
		{"a crash for ever", "raft/kv", "1s call get x; 2s crash n1 forever", []string{"n1 stays down", "!injected"}},
		{"a client's link", "raft/kv", "1s call get x; 2s cut c1 <-> n5 for 1s",
			[]string{"injected: cut c1 <-> n5", "ends: cut c1 <-> n5"}},
		{"a split", "raft/kv", "1s call get x; 2s split 2|3 for 1s", []string{"partitioned", "!A fault"}},
		{"a drag on the page", "raft/kv", "1s call get x; 2s split n2 c1 | rest; 2s mend {n2 c1} -> {n2 c1}",
			[]string{"partitioned", "!A fault"}},
		{"a rule", "raft/kv", "1s call get x; 2s rule drop AppendEntries from n5 to n1 for 1s", []string{"is over"}},
		{"a cleared rule", "raft/kv", "1s call get x; 2s rule drop * from n5 to n1 for 2s; 3s clear rules",
			[]string{"!is over"}},
		{"a role's clock", "raft/kv", "1s call get x; 2s drift leader 10%", []string{"the clock of n5 runs"}},
		{"no parent", "zab/zk", "1s call create /a/b 1", []string{"its parent does not exist"}},
		{"two clusters", "zab/zk", "1s call get /x; 2s isolate n1 for 2s; 2s crash n1; 3s restart n1 with members=n1",
			[]string{"by the list of n1; n5 leads another cluster"}},
		{"two violations", "raft/kv", "1s call put x 1; 2s crash all; 2s wipe all; 3s restart all; 6s call get x",
			[]string{"✕ The check raft-", "and linearizability fail.", "The same goes for n2, n3, n4 and n5."}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := watch(t, scenarios.Must(tt.system+"/calm").WithFaults(tt.script))
			lesson.WantTexts(t, lesson.Picture(w.Film, 5*time.Second), tt.want)
		})
	}
}

func TestClientStandsAtTheServerThatItAsks(t *testing.T) {
	const script = "1s call put x a; 2s split {n1 n2} | rest for 6s; 4s call put x b at n1; 4.2s call put x c at n4"
	for _, system := range []string{"raft/kv", "zab/zk"} {
		f := watch(t, scenarios.Must(system+"/calm").WithFaults(script)).Film
		lesson.WantTexts(t, lesson.Picture(f, 5*time.Second), []string{"x = b. It turns to n1, whose side is frozen."})
		for i, isFrozen := range []bool{true, false} {
			op := f.Ops[i+1]
			for _, at := range []sim.Time{op.Call, op.Return} {
				if f.Network.At(at).IsFrozenAt(op.Client) != isFrozen {
					t.Errorf("%s: at %v, the client that asks to %s is on the wrong side", system, at, op.Text)
				}
			}
		}
	}
}

func TestFilmOfAScriptWithoutCallsHasTheReadsOfItsWorkload(t *testing.T) {
	f := watch(t, scenarios.Must("raft/kv/calm").WithFaults("1s crash n1 for 1s")).Film
	if !slices.ContainsFunc(f.Ops, (*film.Op).Reads) {
		t.Errorf("none of the %d operations is a read", len(f.Ops))
	}
}

func TestWriteWithoutAnAnswerShowsItsFate(t *testing.T) {
	const unheard, isolated = "cut leader -> c1 for 30s", "isolate leader for 8s"
	for _, tt := range []struct{ system, write, fault, want string }{
		{"raft/kv", "put x b", unheard, "? unknown (kept)"},
		{"zab/zk", "put x b", unheard, "? unknown (kept)"},
		{"raft/kv", "put x b", isolated, "? unknown (gone)"},
		{"zab/zk", "put x b", isolated, "? unknown (gone)"},
		{"raft/kv", "put x b lease 77", unheard, "? unknown"}, // it is committed, and then refused
	} {
		script := fmt.Sprintf("1s call put x a at leader; 2s call %s at leader by c1; 2s %s", tt.write, tt.fault)
		f := watch(t, scenarios.Must(tt.system+"/calm").WithFaults(script)).Film
		if got := f.Ops[1].Badge.At(f.End); got.State != tt.want {
			t.Errorf("%s, %s: the badge is %v, want %q", tt.system, script, got, tt.want)
		}
	}
}

func TestPlayStopsAtFaultsLeadersAndWrittenCalls(t *testing.T) {
	for _, tt := range []struct{ script, want string }{
		{"2s crash leader for 1s", "fault lead fault lead fault fault"},
		// The put takes a set and a create, and a read follows the recovery.
		{"2s call put k 1", "fault lead ask answer"},
	} {
		t.Run(tt.script, func(t *testing.T) {
			var stops []string
			for _, b := range watch(t, scenarios.Must("zab/zk/calm").WithFaults(tt.script)).Film.Beats {
				if b.Stop {
					stops = append(stops, string(b.Kind))
				}
			}
			if got := strings.Join(stops, " "); got != tt.want {
				t.Errorf("the stops are %s", got)
			}
		})
	}
}

func TestPlayStopsAtEachOperationOfAShortWorkload(t *testing.T) {
	for _, b := range watch(t, scenarios.Must("raft/kv/update-delete")).Film.Beats {
		if b.Kind == film.KindAnswer && !b.Stop {
			t.Errorf("no stop at %q", b.Text)
		}
	}
}

func TestFilmEndsBeforeTheProbes(t *testing.T) {
	f := watch(t, scenarios.Must("raft/kv/calm").WithFaults("1s call put x 1")).Film
	lesson.WantTexts(t, lesson.Picture(f, f.End.Sub(0)), []string{"has x = 1", "!probe", "!hash", "!read x"})
}

func TestNoLogHasAProbeInTheLastInstant(t *testing.T) {
	f := watch(t, scenarios.Must("raft/kv/calm").WithFaults("1s call put x 1")).Film
	for _, e := range f.Entries {
		if holders := f.Holders(e, f.End); strings.Contains(e.Text, "probe") && holders != nil {
			t.Errorf("%s is on %s", e, film.Names(holders...))
		}
	}
}

// On ZooKeeper, a put of a new key is a set and a create, and a get is a sync and a read.
func TestEachCallIsOneOperationOfTheFilm(t *testing.T) {
	f := watch(t, scenarios.Must("zab/zk/calm").WithFaults("1s call put x 1; 2s call get x")).Film
	var card []string
	for _, op := range f.Ops {
		card = append(card, op.Text+" "+op.Badge.At(f.End).State)
	}
	if want := []string{"write x = 1 ✓ committed", "sync and read x → 1"}; !slices.Equal(card, want) {
		t.Errorf("the client's card has %q, want %q", card, want)
	}
}

// A server's card lists the end of its log. A ZAB server gets entries again when it synchronizes with a new leader.
func TestNoLogOfAFilmHasAnEntryTwice(t *testing.T) {
	const script = "1s call put x 1; 2s isolate leader for 3s; 2s call put x 2 at leader; 4s call put x 3; " +
		"6s crash all losing 100%; 7s wipe n1; 7s restart all; 9s call put x 4"
	for _, system := range []string{"raft/kv", "zab/zk"} {
		f := watch(t, scenarios.Must(system+"/calm").WithFaults(script)).Film
		for i, track := range f.Servers {
			for _, c := range track {
				stamps := map[string]bool{}
				for k, id := range c.Is.Log {
					e := f.Entries[id]
					if e.Index != k+1 || system == "zab/zk" && stamps[e.Stamp] {
						t.Fatalf("%s: at %v, %s has %+v in place %d", system, c.At, film.Names(i), e, k+1)
					}
					stamps[e.Stamp] = true
				}
			}
		}
	}
}

func TestPackedFilmHasTheSameMessages(t *testing.T) {
	f := watch(t, scenarios.Must("raft/kv/calm").WithFaults("1s isolate leader")).Film
	packed := f.Packed()
	var messages []film.Message
	var sent sim.Time
	for _, flight := range packed.Flights {
		m := packed.Messages[flight[0]]
		sent += sim.Time(flight[1])
		m.Sent = sent
		m.End = sent + sim.Time(flight[2])
		messages = append(messages, m)
	}
	if !slices.Equal(messages, f.Messages) {
		t.Errorf("the %d flights differ from the %d messages", len(messages), len(f.Messages))
	}
}

func TestPackedFilmHasTheSameLogs(t *testing.T) {
	script := "1s isolate leader; 1s call put x 1 at leader; 4s call put x 2"
	f := watch(t, scenarios.Must("raft/kv/calm").WithFaults(script)).Film
	for i, track := range f.Packed().Servers {
		var log []int
		for k, c := range track {
			log = append(log[:c.Is.Kept], c.Is.Log...)
			if want := f.Servers[i][k].Is.Log; !slices.Equal(log, want) {
				t.Fatalf("at %v, %s has %v, want %v", c.At, film.Names(i), log, want)
			}
		}
	}
}

func TestWatchedLinkHasTheDigestOfThePage(t *testing.T) {
	for seed := range uint64(6) {
		x, digest, _ := lesson.RandomPlay(t, seed)
		c, err := x.Case()
		if err != nil {
			t.Fatal(err)
		}
		w, err := lesson.Watch(c, harness.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if w.Film.Digest != digest || !w.Film.Ops[0].Written {
			t.Errorf("play %d has the digest %s, want %s; first: %+v", seed, w.Film.Digest, digest, w.Film.Ops[0])
		}
	}
}

func TestFilmTakesNoWrongPasswordForAnExpiry(t *testing.T) {
	const wrong = "has sent a wrong password"
	s := scenarios.Must("zab/zk/crowd").WithServers(3)
	for seed := range uint64(30) {
		c := harness.DrawCase(s, seed, sim.NewSeeded(seed))
		if r, _ := c.Run(harness.Options{Story: true}); !strings.Contains(r.Story(), "c1 "+wrong) {
			continue
		}
		w, err := lesson.Watch(c, harness.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(w.Film.Beats, func(b film.Beat) bool { return strings.Contains(b.Text, wrong) }) {
			t.Errorf("seed %d: the timeline has a wrong password, but the film does not", seed)
		}
		return
	}
	t.Error("no timeline has a wrong password")
}
