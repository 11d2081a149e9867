package systemtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/sim"
	"schism/zab/zkapi"
)

// pausedHolder lets the session of c1 expire during a pause that ends at 43s.
const pausedHolder = "1s call create /data 0; 2s call create /lock a ephemeral by c1; 3s pause c1 for 40s; "

// isExpiredCall reports whether a client has failed an operation because its session has expired.
func isExpiredCall(op sim.Op) bool {
	out, _ := op.Output.(*zkapi.Output)
	return op.Outcome == sim.Failed && out != nil && out.Code == zkapi.SessionExpired
}

func TestClientReportsItsExpiredSessionOnce(t *testing.T) {
	const zooKeeper = "zookeeper/defaults"
	const learns = `c1 learns that its session has expired: any watches and ephemeral znodes end with it`
	fails := func(operation string) string {
		return `(?s)` + learns + `.*c1 gives up "` + operation + `" after "SessionExpired"`
	}
	for _, tt := range []struct {
		name, scenario, settings, script string
		failures                         int
		want                             []string
	}{
		{"an open call", zooKeeper, "", pausedHolder + "43s call set /data a by c1; 45s call set /data b by c1", 1,
			[]string{`t=43\.\d+s +` + learns, fails("set /data a"), `"set /data b": ok version 1`}},
		{"a later call", zooKeeper, "", pausedHolder + "50s call get /data by c1; 50s call get /lock by c1", 1,
			[]string{fails("get /data"), `"get /lock": NoNode`}},
		{"a pinned call", zooKeeper, "",
			pausedHolder + "43s call get /data at n2 by c1; 45s call get /lock at n2 by c1", 1,
			[]string{fails("get /data"), `"get /lock": NoNode \(\S+ n2\)`}},
		{"a put", zooKeeper, "", pausedHolder + "45s call put x 1 by c1; 46s call get x by c1", 1,
			[]string{fails("set /x 1"), `"get /x": NoNode`, `!create /x`}},
		{"a put that the pause interrupts", zooKeeper, "",
			"1s call get /y by c1; 2s call put x 1 by c1; 2.001s pause c1 for 40s; 50s call get /y by c1", 1,
			[]string{`"(set|create) /x 1" after [^\n]*may or may not`, fails("get /y")}},
		{"a write that was sent", zooKeeper, "",
			"1s call create /x 0 by c1; 2s call set /x 1 by c1; 2.001s isolate c1 for 40s; 50s call set /x 2 by c1", 1,
			[]string{`"set /x 1" after [^\n]*may or may not`, fails("set /x 2"), `"get /x": 1 `}},
		{"a watch", zooKeeper, "",
			"1s call create /x 0; 3s call get /x watch by c1; 4s isolate c1 for 40s; 50s call set /x 2 by c2", 0,
			[]string{`t=44\.\d+s +` + learns, `!is notified`}},
		{"two expiries", zooKeeper, "",
			pausedHolder + "45s call get /a by c1; 46s pause c1 for 40s; 90s call get /b by c1", 2, nil},
		{"another client", zooKeeper, "", pausedHolder + "45s call set /data a by c2", 0, []string{learns}},
		{"a closed session", zooKeeper, "", "1s call close-session by c1; 2s call put x 1 by c1", 0,
			[]string{"!learns"}},
		{"a workload with steady writes", zooKeeper, "", "3s pause c1 for 40s", 0, []string{learns}},
		{"the setting", zooKeeper, "expiry-fails-call=false", pausedHolder + "43s call set /data a by c1", 0,
			[]string{learns, `"set /data a": ok`}},
		{"another scenario", "zab/zk/calm", "", pausedHolder + "43s call set /data a by c1", 0,
			[]string{learns, `"set /data a": ok`}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := tuned(tt.scenario, 3, tt.settings).WithFaults(tt.script)
			r := wantValidStory(t, s, tt.want...)
			failed := slices.DeleteFunc(slices.Clone(r.History), func(op sim.Op) bool { return !isExpiredCall(op) })
			if len(failed) != tt.failures {
				t.Errorf("%d operations have failed with SessionExpired, want %d:\n%s", len(failed), tt.failures,
					r.Story())
			}

			saved := must(scenarios.ParseCase(must(scenarios.CaseOf(s, 1)).Text()))
			if must(saved.Run(scenarios.Options{})).Digest != r.Digest {
				t.Error("the saved case has another run")
			}
		})
	}
}

// The bug of such a case may need the write that would now fail.
func TestEarlierCaseContinuesItsCallInANewSession(t *testing.T) {
	s := tuned("zookeeper/defaults", 3, "").WithFaults(pausedHolder + "43s call set /data a by c1")
	earlier := strings.Replace(string(must(scenarios.CaseOf(s, 1)).Text()), "setting expiry-fails-call true\n", "", 1)

	r := must(must(scenarios.ParseCase([]byte(earlier))).Run(scenarios.Options{Story: true}))
	if r.Verdict != checker.Valid || slices.ContainsFunc(r.History, isExpiredCall) {
		t.Errorf("want a valid run without SessionExpired:\n%s", r.Story())
	}
}

func TestHandwrittenCaseReportsAnExpiredSession(t *testing.T) {
	script := strings.ReplaceAll(pausedHolder+"43s call set /data a by c1", "; ", "\n")
	text := "-- case --\nschema 3\nscenario zookeeper/defaults\nseed 1\n-- schedule --\n" + script + "\n"

	r := must(must(scenarios.ParseCase([]byte(text))).Run(scenarios.Options{Story: true}))
	if !slices.ContainsFunc(r.History, isExpiredCall) {
		t.Errorf("no call has failed:\n%s", r.Story())
	}
}

func TestStepReportsAnExpiredSession(t *testing.T) {
	c := steps.Start(t, tuned("zookeeper/defaults", 3, ""))
	c1 := c.By(sim.Client(1))
	expire := func() {
		c.Fault("pause c1 for 40s")
		c.Sleep(41 * time.Second)
	}
	c.Must(c1.Put("x", "1"))

	expire()
	const want = "put x 2 by c1: SessionExpired"
	if err := c1.Put("x", "2"); fmt.Sprint(err) != want {
		t.Errorf("the error is %v, want %s", err, want)
	}
	c.Must(c1.Put("y", "1"))

	expire()
	c1.Want("x", "1")
}

func TestWrongPasswordIsNoExpiry(t *testing.T) {
	s := scenarios.Must("zab/zk/crowd")
	for seed := range uint64(30) {
		if strings.Contains(s.Run(seed, scenarios.Options{Story: true}).Story(), "has sent a wrong password") {
			return
		}
	}
	t.Error("no timeline has a wrong password")
}

func TestGuessStandsOnTheLineWithTheRole(t *testing.T) {
	const split = "2s split 2|2 for 5s; "
	for _, tt := range []struct{ name, script, want string }{
		{"a call", "4s call put x 1 at leader", `c\d asks n1: put x 1; no leader is known, so the role is a guess`},
		{"a role in an operation", "4s call move-leader node leader", `move-leader node n1; no leader (is|was) known`},
		{"a call that waits", "3s pause c1 for 6s; 4s call put x 1 at leader by c1",
			`t=9\.0+s +c1 asks n1: put x 1; no leader was known at 4s, so`},
		{"a fault", "3s call put x 1; 4s pause leader for 1s", `pause leader for 1s \(n1\); no leader is known`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			story := wantValidStory(t, tunedCalm("raft/kv", 4, "").WithFaults(split+tt.script), tt.want).Story()
			if strings.Count(story, "the role is a guess") != 1 {
				t.Errorf("want one remark on a guess:\n%s", story)
			}
		})
	}
}
