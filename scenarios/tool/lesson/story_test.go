package lesson_test

import (
	"regexp"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool/lesson"
	"schism/scenarios/tool/lesson/internal/film"
	"schism/scenarios/tool/recording"
	"schism/sim"
)

// These are scripts that learners try first.
const (
	staleOnZAB = "1s call put x old; 1.5s call get /x at n1 by c2; 2s isolate n1; 2.01s call put x new by c1; " +
		"2.1s call get /x at n1 by c2"
	staleOnEtcd = "3s call put x old; 4s isolate n1; 9s call put x new; 10s call get x serializable at n1"
	lateCommit  = "1s call put x 0; 3s isolate leader; 3s call put x 1 at leader; 3.5s crash leader; 4s heal"
	overwritten = "1s call put x 0; 2s split n1 n5 | rest; 2s call put x 1 at n5; 6s call put x 2"
	powerLoss   = "1s call put x 1; 2s disk all sync 500ms; 2.1s call put x 2; 2.3s crash all losing 100%; " +
		"3s reset disk all; 3s restart all"
	threeValues = "3s call put x a; 4s call put x b; 5s call put x c; "
)

// wantTexts checks patterns on a text. One that begins with an exclamation mark must not match.
func wantTexts(t *testing.T, text string, patterns []string) {
	t.Helper()
	for _, pattern := range patterns {
		rest, isNegated := strings.CutPrefix(pattern, "!")
		if regexp.MustCompile(rest).MatchString(text) == isNegated {
			t.Errorf("want %q in:\n%s", pattern, text)
		}
	}
}

// stops returns the sentences that a film shows without "Messages", and its last verdict.
func stops(f *film.Film) (text string) {
	for _, b := range f.Beats {
		if b.Stop || b.Mark != "" || b.Kind == film.KindNote {
			text += b.Text + "\n"
		}
	}
	return text + f.Verdict.At(f.End).Text
}

func TestBothViewsAnswerTheQuestionOfAScript(t *testing.T) {
	type texts = []string
	for _, tt := range []struct {
		name, scenario, script string
		terminal, film         texts
	}{
		{"stale on ZAB", "zab/zk/calm", staleOnZAB,
			texts{"1 read was stale, which the system's claim allows: ZooKeeper", "!are linearizable",
				`t=2.1.*"get /x": old .*, which is stale`, `!t=1.5.*stale`},
			texts{"The stale read is allowed: ZooKeeper"}},
		{"stale on etcd", "etcd/defaults", staleOnEtcd, texts{"linearizability +valid: .*stale reads are exempt"},
			texts{"The stale read is allowed: a serializable read"}},
		{"another key", "etcd/defaults", "3s call put x a; 4s isolate n1; 7s call put y b; " +
			"9s call get x serializable at n1", texts{"!claim allows", "!exempt"}, texts{"!stale"}},
		{"a stale range", "etcd/defaults", staleOnEtcd + "; 11s call get x limit 1 serializable at n1",
			texts{"2 reads were stale"}, nil},
		{"equal texts", "etcd/defaults", "3s call put x 0; 4s hold c1 -> all; 4s call put x 1 by c1; 10s cut c2; " +
			"10s call put x 1 by c2; 11s release c1 -> all", texts{"!c2 has not learned"}, nil},
		{"a client crashes", "etcd/defaults", "3s call put x 0; 4s deafen n5; 4s call put x 1 at n5 by c1; " +
			"4.1s crash c1 for 1s; 9s heal", texts{"c1 crashes while it waits", `commits "put x 1"`}, nil},
		{"retries", "raft/kv/calm", "1s call put x 0; 2s cut all -> c1 for 5s; 2s call put x 1 at leader by c1", nil,
			texts{"commits “x = 1”", "!(?s)commits “x = 1”.*commits “x = 1”"}},
		{"lying disks", "raft/kv/calm", "0.5s disk all lying; 1s call put x 1; 2s crash all losing 100%", nil,
			texts{"“x = 1”. That entry was committed, and no log has it"}},
		{"a late expiry", "etcd/defaults", "3s call lease-grant lease 7 ttl 20; 4s call put y 1 lease 7", nil,
			texts{"has expired"}},
		{"late commit", "zookeeper/defaults", lateCommit, texts{`n4 commits "set /x 1" after all`, "!stale,"},
			texts{"n4 commits “x = 1”"}},
		{"overwritten", "raft/kv/calm", overwritten, texts{`"put x 1" has been removed from the logs of n1 and n5`},
			texts{"n1 removes “x = 1”", "n5 removes “x = 1”", "!commits “x = 2”"}},
		{"never decided", "raft/kv/calm",
			"1s call put x 0; 2s isolate leader; 2s call put x 1 at leader; 3s crash n5 forever",
			texts{`"put x 1" has not been committed`}, texts{"“x = 1” is still uncommitted"}},
		{"lost reply", "raft/kv/calm", "1s call put x 0; 2s cut all -> clients; 2s call put x 1 at leader",
			texts{`has committed "put x 1", but c1 has not learned that`}, texts{"commits “x = 1”"}},
		{"the same write twice", "raft/kv/calm", "1s call put x 1; 2s isolate leader; 2s call put x 1 at leader",
			texts{`n5 has "put x 1": 1 of 5`, `removed from the log of n5`}, texts{"n5 removes"}},
		{"watch", "etcd/defaults", "3s call watch x id 1 by c2; 6s call put x 1 by c1",
			texts{"is notified.*x=1", `!is notified.*probe`}, texts{"watch on x reports: 1", "!reports: probe"}},
		{"lease", "etcd/defaults", "3s call lease-grant lease 7 ttl 3; 4s call put lock c1 lease 7; 9s call get lock",
			texts{"proposes to revoke a lease"}, texts{"has expired"}},
		{"power loss", "raft/kv/calm", powerLoss, nil,
			texts{"n1 crashes. It loses power", "!survives", "!removes", "n1, n2, n3, n4 and n5 lose “x = 2”",
				"!(?s)That entry was not.*That entry was not"}},
		{"power loss without a restart", "raft/kv/calm", "1s call put x 1; 2s isolate n5; 2s disk n5 sync 2s; " +
			"2.01s call put x 2 at n5 by c1; 2.2s crash n5 losing 100%; 2.3s crash n5 forever; 4s heal; 5s call get x",
			texts{`t=2.200000s +crash n5 losing 100%\n +t=2.200000s +"put x 2" has been removed from the log of n5`,
				"!(?s)has been removed.*has been removed"}, texts{"n5 loses “x = 2”", "!still uncommitted"}},
		{"power loss on ZAB", "zab/zk/calm", "1s call put x 1 at n5 by c1; 2s isolate n5; 2s disk n5 sync 2s; " +
			"2.01s call put x 2 at n5 by c1; 2.2s crash n5 losing 100%; 2.3s crash n5 forever; 4s heal",
			texts{`t=2.200000s +"set /x 2" has been removed from the log of n5`}, texts{"n5 loses “x = 2”"}},
		{"a lost write is sent again", "raft/kv/calm", "1s call put x 1 by c1; 2s split n5 | rest; " +
			"2s disk n5 sync 2s; 2.01s call put x 2 by c1; 2.2s crash n5 losing 100%",
			texts{`gets the answer to "put x 2"`, "!has been removed"}, nil},
		{"refused in a minority", "raft/kv/calm", "1s call put x 1; 2s split n1 n2 | rest; 4s call put x 2 at n1",
			texts{"n1, which reaches 2 of 5 servers, refuses a write of c1: it is not the leader, and knows of none"},
			texts{"n1 refuses c1's request to write x = 2: it is not the leader, and knows of none. " +
				"n1 reaches 2 of 5 servers, and a commit needs 3.", "!may or may not"}},
		{"referred across a cut", "raft/kv/calm", "1s call put x 1; 2s split n1 n2 | rest; 2s call put x 2 at n1", nil,
			texts{"and refers to n5. n1 reaches 2 of 5 servers"}},
		{"refused by a follower", "raft/kv/calm", "1s call put x 1; 2s call put x 2 at n1; 3s call get x at n2", nil,
			texts{`n1 refuses c1's request to write x = 2: it is not the leader, and refers to n5.\n`,
				"n2 refuses c1's request to read x"}},
		{"refused until a timeout", "etcd/defaults", "3s call put x 1; 4s split n1 n2 | rest; 7s call put x 2 at n1",
			nil, texts{"may or may not take effect. n1 has refused it: it is not the leader"}},
		{"a lost reply is no refusal", "raft/kv/calm", "1s cut n5 -> c1; 1s call get x by c1", nil,
			texts{"ends without a result", "!refuse"}},
		{"no connection", "zab/zk/calm", "1s call put x 1; 2s split n1 n2 | rest; 4s call put x 2 at n1", nil,
			texts{"no server has accepted it. n1 has refused the connection: .* n1 reaches 2 of 5 servers"}},
		{"lying disks", "raft/kv/calm", lyingDisks, texts{`t=3.000000s +"put x 2" was committed, but no log has it`},
			texts{"no log has it any more"}},
		{"equal writes", "raft/kv/calm", "1s call put a 1 by c1; 1s call put a 1 by c2; 2s split n5 c1 | rest; " +
			"2s call put x 1 at n5 by c1; 2s call put x 1 at n4 by c2; 9s heal",
			texts{`"put x 1" has been removed from the log of n5`, "!not followed"}, nil},
		{"multi", "zab/zk/calm", "1s call get x at n5; 2s split n5 c1 | rest; " +
			"2s call multi {create /a 1; create /b 2} at n5 by c1; 9s heal",
			texts{`"multi .*" has been removed from the log of n5`}, nil},
		{"a stranger is no voter", "zookeeper/defaults", "5s crash n3; 6s restart n3 with members=n3; " +
			"10s split n1 n2 n3 | rest for 30s", texts{"!n3 reach .* a quorum",
			"t=10.*n1 and n2 reach 2 of 5 servers, which is no quorum .*; n3 has another member list",
			"t=10.*n3 reaches 1 of 1 voter, which is a quorum"}, nil},
		{"past read", "etcd/defaults", threeValues + "6s call get x rev 2", nil, texts{`x = a \(revision 2\)`}},
		{"past range", "etcd/defaults", threeValues + "6s call get x rev 2 limit 1", nil,
			texts{`the store is at revision 4`}},
		{"exists", "zab/zk/calm", "1s call exists /lock", nil, texts{"the znode does not exist", "!refuses"}},
		{"get on ZAB", "zab/zk/calm", "1s call get x", nil, texts{"c1 asks to sync and read x"}},
		{"quoted path", "zab/zk/calm", `1s call get "/my config"`, texts{"notice .*the quoted text is a key"}, nil},
		{"an expired session", "zookeeper/defaults", "1s call put x 0 by c1; 3s pause c1 for 40s; " +
			"45s call put x 1 by c1; 46s pause c1 for 40s; 88s call get x by c1", nil,
			texts{"write x = 1 fails with SessionExpired: it has no effect", "/x” fails with SessionExpired",
				"!no server has accepted it", "!ends without a result"}},
		{"no slash", "zab/zk/calm", "1s call create x 1", texts{"notice .*must begin with a slash"}, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			w := watch(t, scenarios.Must(tt.scenario).WithFaults(tt.script))
			wantTexts(t, w.Report.Story(), tt.terminal)
			wantTexts(t, stops(w.Film), tt.film)
		})
	}
}

func TestFilmDropsAnUnsyncedWriteAtThePowerLoss(t *testing.T) {
	f := watch(t, scenarios.Must("raft/kv/calm").WithFaults(powerLoss)).Film
	for _, e := range f.Entries {
		if e.Text != "x = 2" {
			continue
		}
		if before, after := f.Holders(e, 2299e6), f.Holders(e, 2300e6); before == nil || after != nil {
			t.Errorf("the write is on %v before the power loss, and on %v after it", before, after)
		}
		return
	}
	t.Error("the film lacks the write")
}

const lyingDisks = "1s call put x 1; 1.5s disk all lying; 2s call put x 2; 3s crash all losing 100%; 4s restart all; " +
	"6s call get x"

func TestStoppedServersShowTheDataThatTheirDisksHaveKept(t *testing.T) {
	f := watch(t, scenarios.Must("raft/kv/calm").WithServers(3).WithFaults(lyingDisks)).Film
	for i, track := range f.Stores {
		before, after := track.At(2900e6), track.At(3500e6)
		if before.Copy != "x = 2" || after.Copy != "x = 1" || len(after.Rows) != 1 {
			t.Errorf("%s has %+v before the power loss, and %+v after it", film.Names(i), before, after)
		}
	}
}

func TestRunPastAViolationIsExplainedByTheUsersCalls(t *testing.T) {
	for _, tt := range []struct {
		name     string
		scenario *scenarios.Scenario
	}{
		{"a lease read", scenarios.Must("raft/kv/calm").WithServers(3).WithSetting("lease-reads", "true").WithFaults(
			"1s call put x old; 2s isolate n1; 2s drift n1 -90%; 3s call put x new; 3.5s call get x at n1")},
		{"a wiped disk", scenarios.Must("etcd/defaults").WithServers(3).WithFaults("3s crash n3; 7s call put x 1; " +
			"8s crash {n1 n2}; 8s wipe n2; 9s restart n2; 11s restart n3; 17s call get x")},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := tt.scenario.Run(1, harness.Options{Story: true, PastViolations: true})
			if r.ID() != "fresh-reads" || r.Causes() == nil {
				t.Errorf("the run begins with %s, and has the causes %v", r.ID(), r.Causes())
			}

			c := harness.DrawCase(tt.scenario, 1, sim.NewSeeded(1))
			report, err := recording.Report(c, harness.Options{PastViolations: true})
			if err != nil {
				t.Fatal(err)
			}
			if len(report.Cause) == 0 || len(report.Needed) == 0 || report.Digest != r.Digest.String() {
				t.Errorf("the report has the digest %s, the steps %v and the events %v", report.Digest, report.Cause,
					report.Needed)
			}
		})
	}
}

func TestStepsOfAWrongAnswerShowTheLossOfItsWrite(t *testing.T) {
	const stale = "1s call put x old; 1.5s disk n3 sync 400ms; 1.6s call put x older; 1.8s crash n3 losing 100%; " +
		"1.9s restart n3; 1.9s reset disk n3; 3s isolate n1; 3s drift n1 -90%; 4s call put x new; 4.5s call get x at n1"
	for _, tt := range []struct {
		name, script string
		want         []string
	}{
		{"lying disks", lyingDisks, []string{`power loss .* loses 4 \(put x 2\)`}},
		{"a wiped disk", "0.5s crash n3; 2s call put x 1; 3s crash {n1 n2}; 3s wipe n2; " +
			"4s restart {n2 n3}; 7s call get x", []string{"fault: wipe n2", `n2: .*loses .*put x 1`}},
		{"a harmless loss", stale, []string{"!loses"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := scenarios.Must("raft/kv/calm").WithServers(3).WithSetting("lease-reads", "true").WithFaults(tt.script)
			var steps string
			for _, step := range s.Run(1, harness.Options{Story: true, PastViolations: true}).Causes().Cause {
				steps += step.Text + "\n"
			}
			wantTexts(t, steps, append(tt.want, "answers c1: get x"))
		})
	}
}

func TestBothViewsShowTheCommitThatEndsARun(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithSetting("half-is-enough", "true").WithFaults(
		"1s call put a 1 by c1; 2s split n1 n5 c1 | rest; 2.1s call put x 1 by c1")
	w, err := lesson.Watch(harness.DrawCase(s, 1, sim.NewSeeded(1)), harness.Options{Story: true})
	if err != nil {
		t.Fatal(err)
	}
	wantTexts(t, w.Report.Story(), []string{`n5 has committed "put x 1", but c1 has not`, "!has not been committed"})
	wantTexts(t, stops(w.Film), []string{"n5 commits “x = 1”", "!still uncommitted"})
}

func TestHalfIsEnoughShowsTheHarm(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithSetting("half-is-enough", "true").WithFaults(
		"2s split n1 n5 c1 | n2 n3 n4 c2; 4s call put x 1 by c1; 4s call put x 2 by c2")
	r := watch(t, s).Report
	wantTexts(t, r.Story(), []string{"!has not heard from a quorum"})
	if r.ID() != "revision-order" {
		t.Errorf("the report begins with %s", r.ID())
	}
	checking := watch(t, s.WithSetting("no-check-quorum", "false")).Report
	wantTexts(t, checking.Story(), []string{"not heard from a quorum"})
}

func TestTableAndFilmCountTheSameTimeWithoutALeader(t *testing.T) {
	w := watch(t, scenarios.Must("zab/zk/calm").WithServers(4).WithFaults(
		"2s links leader -> all loss 100% for 2s; 3s clog follower -> all for 1s; 5s cut leader -> follower for 4s"))
	for _, p := range w.Report.JSON().Phases {
		from, to := sim.Time(p.From), min(sim.Time(p.To), w.Film.End)
		var shown sim.Time
		for k, n := range w.Film.Network {
			end := to
			if k+1 < len(w.Film.Network) {
				end = min(to, w.Film.Network[k+1].At)
			}
			if len(n.Is.Leaders) == 0 {
				shown += max(0, end-max(from, n.At))
			}
		}
		if shown.Sub(0) != *p.NoLeader {
			t.Errorf("from %v, the film has %v without a leader, and the table %v", p.From, shown, *p.NoLeader)
		}
	}
}

func TestBothViewsMarkAViolationOnceBothAnswersExist(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithSetting("election-quorum", "3").WithSetting("commit-quorum", "2")
	w := watch(t, s.WithFaults("1s call put x 1; 2s split n5 n1 c1 | n2 n3 n4 c2; 3s call put x 2 by c1; "+
		"4s call put x 3 by c2"))
	slow := w.Film.Ops[1]
	if fast := w.Film.Ops[2]; w.Report.ID() != "revision-order" || slow.Return <= fast.Return {
		t.Fatalf("the earlier call does not get the later answer:\n%s", w.Report.Story())
	}

	if v := w.Report.Violations[0]; v.At != slow.Return || v.Node != sim.Client(1) {
		t.Errorf("the report has the violation at %v of %v, want %v of c1", v.At, v.Node, slow.Return)
	}
	if w.Film.Verdict.At(slow.Return-1).Broken || !w.Film.Verdict.At(slow.Return).Broken {
		t.Errorf("the film has the verdicts %v, want a violation from %v", w.Film.Verdict, slow.Return)
	}
}

// TestCaseOfAWhatIfRepeatsItsRun takes the steps of a report's engine, and then those of the subcommand replay.
func TestCaseOfAWhatIfRepeatsItsRun(t *testing.T) {
	const leaseRead = "1s call put x old; 2s isolate n1; 2s drift n1 -90%; 3s call put x new; 3.5s call get x at n1"
	leases := scenarios.Must("raft/kv/calm").WithServers(3).WithSetting("lease-reads", "true").WithFaults(leaseRead)
	for _, tt := range []struct {
		name     string
		scenario *scenarios.Scenario
		isPast   bool
		added    string
	}{
		{"past a violation", leases, true, "3.2s crash n3"},
		{"the same faults", leases, true, ""},
		{"up to a violation", leases, false, "3.2s crash n3"},
		{"after the end", leases, true, "40s crash n2 for 3s"},
		{"a drawn workload", scenarios.Must("zab/zk/calm").WithServers(3), true, "1s isolate n1"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, err := scenarios.CaseOf(tt.scenario, 1)
			if err != nil {
				t.Fatal(err)
			}
			shown, c := reportAndCase(t, c, harness.Options{PastViolations: tt.isPast})
			if err := harness.Reschedule(c, strings.Join(append(shown.Schedule, tt.added), "\n")); err != nil {
				t.Fatal(err)
			}
			whatIf, saved := reportAndCase(t, c, harness.Options{})

			r, err := saved.Run(harness.Options{})
			if err != nil {
				t.Fatal(err)
			}
			if r.Digest.String() != whatIf.Digest || saved.Digest != r.Digest || saved.Expect != r.ID() {
				t.Errorf("the page has the digest %s, and the replay %s with %s:\n%s", whatIf.Digest, r.Digest, r.ID(),
					whatIf.Case)
			}
		})
	}
}

// reportAndCase returns the recording of a report, and the case that it includes.
func reportAndCase(t *testing.T, c *harness.Case, o harness.Options) (*recording.Recording, *harness.Case) {
	t.Helper()
	r, err := recording.Report(c, o)
	if err != nil {
		t.Fatal(err)
	}
	included, err := scenarios.ParseCase([]byte(r.Case))
	if err != nil {
		t.Fatal(err)
	}
	return r, included
}
