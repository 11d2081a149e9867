//go:build expensive

package systemtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
)

// withSettings applies words such as "tick=200ms" to s, and returns the text of a panic as the refusal.
func withSettings(s *scenarios.Scenario, words string) (_ *scenarios.Scenario, refusal string) {
	defer func() {
		if r := recover(); r != nil {
			refusal = fmt.Sprint(r)
		}
	}()
	for word := range strings.FieldsSeq(words) {
		name, value, _ := strings.Cut(word, "=")
		s = s.WithSetting(name, value)
	}
	return s, ""
}

// withOwnSettings returns a scenario that reads settings in all the ways of a user's system, and shows them in notices.
func withOwnSettings() *scenarios.Scenario {
	s := *scenarios.Must("raft/kv/calm")
	setup := s.System.Setup
	s.System.Setup = func(r *scenarios.Run) scenarios.System {
		r.Notice("race is " + harness.Opt(r, "race", "off", nil))
		r.Notice("mode is " + scenarios.Pick(r, "mode", "safe", "fast"))
		r.Notice(fmt.Sprint("wait is ", scenarios.Pick(r, "wait", time.Second, time.Minute)))
		return setup(r)
	}
	return &s
}

func withSplit(name string) *scenarios.Scenario {
	return scenarios.Must(name).WithFaults("2s split leader+1 | rest for 10s")
}

func TestSavedExperimentWithAnIgnoredSettingHasANotice(t *testing.T) {
	t.Parallel()
	r := runCaseText(t, "-- case --\nschema 3\nscenario raft/kv/canary\nwith-faults 2s crash n1\n"+
		"with-setting commit-quorum 5\nseed 1\nservers 5\nsetting commit-quorum 5\n"+
		"-- workload --\nc1 1s put x 1.1\n-- schedule --\n")
	if !strings.Contains(r.Story(), "the run ignores the setting commit-quorum") {
		t.Error(r.Story())
	}
}

func TestSavedEnsembleBecomesTheMembers(t *testing.T) {
	t.Parallel()
	for ensemble, want := range map[string]string{"majority": "all", "weights": "weights"} {
		r := runCaseText(t, fmt.Sprintf("-- case --\nschema 3\nscenario zab/zk/swarm\nwith-setting ensemble %s\n"+
			"seed 1\nservers 5\nsetting ensemble %[1]s\n-- workload --\nc1 1s create /x 1\n-- schedule --\n", ensemble))
		isWanted := func(s scenarios.Setting) bool { return s.Name == "members" && s.Value == want }
		chosen := harness.ChangesOf(r.Scenario).Settings
		if !slices.ContainsFunc(r.Settings, isWanted) || r.Unread != nil || !chosen.Has("members") {
			t.Errorf("%s: the run has %v, and ignores %v; chosen: %v", ensemble, r.Settings, r.Unread, chosen)
		}
	}
}

func TestRandomScenariosRunWithAUsersMembers(t *testing.T) {
	t.Parallel()
	const weights = "members=n1:g1:w3,n2:g1:w1,n3:g1:w1,n4:g1:w1,n5:g1:w1"
	for _, tt := range []struct{ name, settings string }{
		{"zab/zk/swarm", weights},
		{"zab/zk/core", weights},
		{"zab/zk/rare", "members=n1,n2,n3,n4:observer"},
		{"zab/zk/reconfig", "members=n1,n2,n3,n4"},
		{"raft/kv/core", "members=n1,n2,n3"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			runner := harness.NewRunner(tuned(tt.name, 5, tt.settings))
			_, list, _ := strings.Cut(tt.settings, "=")
			isListed := func(s scenarios.Setting) bool { return s.Name == "members" && s.Value == list }
			for seed := uint64(1); seed <= 6; seed++ {
				r := runner.Run(seed, scenarios.Options{})
				if r.Verdict != checker.Valid || !slices.ContainsFunc(r.Settings, isListed) {
					t.Errorf("seed %d: %s %s, with %v", seed, r.ID(), r.Reasons(), r.Settings)
				}
			}
		})
	}
}

func TestWrongSettingIsRefused(t *testing.T) {
	t.Parallel()
	calm := scenarios.Must("raft/kv/calm")
	for _, tt := range []struct {
		s              *scenarios.Scenario
		settings, want string
	}{
		{calm, "pre-vote=false", "no-check-quorum, no-pre-vote, "},
		{calm, "tick=200ms", "there is no setting"},
		{calm, "no-pre-vote=true all-settings=false", "there is no setting"},
		{calm, "no-pre-vote=1", "want true or false"},
		{calm, "election-timeout=1h", "want 150ms to 10s"},
		{calm, "election-timeout=", "want a value such as 300ms"},
		{calm, "heartbeat=200ms", "want at most a third"},
		{calm, "snapshot-every=0", "want a number from 1"},
		{scenarios.Must("etcd/lease-reads"), "lease-reads=false", "always true"},
		{scenarios.Must("zab/zk/swarm"), "ensemble=weights", "there is no setting"},
		{scenarios.Must("zab/zk/swarm"), "members=some", "want members such as n1"},
		{scenarios.Must("zab/zk/canary"), "members=n1,n2,n3", "the planted bug"},
		{withSplit("raft/kv/split-brain"), "election-quorum=4 commit-quorum=2", "the planted bug"},
		{withSplit("raft/kv/canary"), "commit-quorum=5", "the planted bug"},
		{withSplit("raft/kv/split-brain"), "no-check-quorum=false", "always true"},
		{scenarios.Must("raft/kv/swarm"), "frequent-snapshots=true snapshot-every=30", "cannot be combined"},
		{withOwnSettings(), "mode=quick", "want one of fast, safe"},
		{withOwnSettings(), "mode=1", "want one of fast, safe"},
		{withOwnSettings(), "wait=5", "want a value such as 1s"},
	} {
		if _, got := withSettings(tt.s, tt.settings); !strings.Contains(got, tt.want) {
			t.Errorf("%s: got %q, want %q", tt.settings, got, tt.want)
		}
	}
}

func TestSettingLeavesTheOtherDrawsOfASeed(t *testing.T) {
	t.Parallel()
	own := withOwnSettings()
	swarm := scenarios.Must("raft/kv/swarm")
	for seed := range uint64(6) {
		mode := own.Run(seed, scenarios.Options{}).Notices[1]
		got := own.WithSetting("wait", "1500ms").WithSetting("race", "on").Run(seed, scenarios.Options{}).Notices
		if want := []string{"race is on", mode, "wait is 1.5s"}; !slices.Equal(got, want) {
			t.Errorf("seed %d: got %q, want %q", seed, got, want)
		}

		same := swarm.WithSetting("election-timeout", "300ms")
		if same.Run(seed, scenarios.Options{}).Digest != swarm.Run(seed, scenarios.Options{}).Digest {
			t.Errorf("seed %d: the default value has changed the run", seed)
		}
	}
}

func TestTimeoutDelaysTheFailoverOfARunAndItsCase(t *testing.T) {
	t.Parallel()
	for i, setting := range []string{"election-timeout=2s", "tick=300ms"} {
		const faults = "6s isolate leader; 20s heal"
		calm := scenarios.Must(calmScenarios[i])
		slow, _ := withSettings(calm, setting)
		slow = slow.WithServers(3).WithFaults(faults)
		r := slow.Run(1, scenarios.Options{Story: true})
		if r.Verdict != checker.Valid || writesBetween(r, 6*time.Second, 7500*time.Millisecond, 1, 2, 3, 4) ||
			r.Digest == calm.WithServers(3).WithFaults(faults).Run(1, scenarios.Options{}).Digest {
			t.Errorf("want a valid run with a slow failover:\n%s", r.Story())
		}

		saved, err := scenarios.CaseOf(slow, 1)
		if err != nil {
			t.Fatal(err)
		}
		if again := runCaseText(t, string(saved.Text())); again.Digest != r.Digest {
			t.Errorf("the case has another run:\n%s", saved.Text())
		}
	}
}

func runCaseText(t *testing.T, text string) *scenarios.Report {
	t.Helper()
	c, err := scenarios.ParseCase([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	r, err := c.Run(scenarios.Options{Story: true})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestCaseAppliesASettingOrNamesIt(t *testing.T) {
	t.Parallel()
	const text = "-- case --\nschema 2\nscenario raft/kv/calm\nseed 1\nservers 3\n%s\n" +
		"-- workload --\nc1 1s put x 1.1\nc1 4s put x 1.2\nc2 8s put x 2.1\n" +
		"-- schedule --\n2s deafen leader\n12s heal\n"
	const setting = "setting no-check-quorum true\n"
	const digest = "fdcdb5a390019728" // from a release that ignored the setting
	for _, tt := range []struct{ head, notice string }{
		{setting, ""},
		{setting + "setting all-settings true\ndigest " + digest, ""},
		{setting + "digest " + digest, ""},
		{"setting no-chek-quorum true", `ignores the setting "no-chek-quorum true", which the scenario does not have`},
	} {
		r := runCaseText(t, fmt.Sprintf(text, tt.head))
		isIgnored := tt.notice != ""
		if r.Verdict != checker.Valid || writesBetween(r, 3*time.Second, 12*time.Second, 1, 2) != isIgnored ||
			(r.Digest.String() == digest) != isIgnored || (r.Unread != nil) != isIgnored ||
			!strings.Contains(r.Story(), tt.notice) {
			t.Errorf("%s: want the notice %q:\n%s", tt.head, tt.notice, r.Story())
		}
	}
}

func TestChecksFollowTheSettings(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, settings, notice string
		want                   checker.Verdict
	}{
		{"raft/kv/lost-leaders", "election-timeout=2s heartbeat=200ms", "", checker.Valid},
		{"zab/zk/lost-leaders", "tick=300ms", "", checker.Valid},
		{"raft/kv/one-way", "no-check-quorum=true", "", checker.Valid},
		{"raft/kv/rejoin", "no-pre-vote=true", "", checker.Valid},
		{"raft/kv/isolate-leader", "lease-reads=true", "", checker.Valid},
		{"raft/kv/calm", "lease-reads=true no-check-quorum=true", "has no effect", checker.Valid},
		{"raft/kv/core", "no-pre-vote=true", "progress is not judged", checker.Valid},
		{"etcd/member-remove", "no-pre-vote=true no-check-quorum=true", "a removed server", checker.Valid},
		// In this run, a leader appends a forwarded write and resigns in one step.
		{"etcd/member-corners", "forwarding=true lease-checkpoints=true small-segments=true unconfirmed-leases=true",
			"", checker.Valid},
		{"etcd/linearizable-reads", "lease-reads=true", "only if no clock stops", checker.Invalid},
		{"raft/kv/split-2-3", "half-is-enough=true", "breaks a rule", checker.Invalid},
		{"zab/zk/split-2-3", "half-is-enough=true", "breaks a rule", checker.Invalid},
	} {
		s, refusal := withSettings(scenarios.Must(tt.name), tt.settings)
		if refusal != "" {
			t.Fatal(refusal)
		}
		r := s.Run(1, scenarios.Options{Story: true})
		notices := strings.Join(r.Notices, "\n")
		hasMissed := slices.ContainsFunc(r.Obligations, func(o checker.Obligations) bool { return o.Missed > 0 })
		if r.Verdict != tt.want || hasMissed || !strings.Contains(notices, tt.notice) {
			t.Errorf("want %v, no missed deadline, and the notice %q:\n%s", tt.want, tt.notice, r.Story())
		}
	}
}
