//go:build expensive && linux

package programs_test

import (
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/services"
)

// correct returns one server with a variant of testdata/correct.
func correct(mode string) programs.Cluster {
	clients := programs.HTTP{Port: 8080, Requests: map[string]string{
		"read": `GET /get?key={key} -> /^OK ?(\S*)/`, "write": "POST /put?key={key}&value={value} -> /^OK/"}}
	switch mode {
	case "positions-from-1":
		clients.Requests = map[string]string{"read": "GET /list", "append": "POST /append?value={value} -> length"}
	case "reentrant-lock":
		clients.Requests = map[string]string{"acquire": "POST /acquire?value={client} -> ok",
			"release": "POST /release?value={client} -> ok"}
	}
	return programs.Cluster{Server: programs.Program{Package: "./testdata/correct", Args: []string{mode}},
		Clients: clients, Sizes: []int{1}}
}

// Where a setting selects a harsher disk, the variant must fail with it. That shows that the runs reach the
// situation, and the same seed must then pass by default.
func TestCorrectServersRaiseNoAlarm(t *testing.T) {
	for _, tt := range []struct{ mode, harsher string }{
		{"no-checksum", "disk.power-loss posix"},
		{"rename-then-truncate", "disk.power-loss posix"},
		{"rename-then-truncate", "strict-sync true"},
		{"error-with-200", ""},
		{"some-accepted", ""},
		{"early-hints", ""},
		{"positions-from-1", ""},
		{"reentrant-lock", ""},
	} {
		t.Run(tt.mode, func(t *testing.T) {
			c := correct(tt.mode)
			if warnings, err := try(t, c); err != nil || warnings != "" {
				t.Fatal(warnings, err)
			}
			s := usual(t, c, "crash-storm")
			seeds := seedsUpTo(max(1, *seeds/2))
			if name, value, ok := strings.Cut(tt.harsher, " "); ok {
				c.Settings = map[string][]string{name: {value}}
				seeds = append(seeds, failureOf(t, usual(t, c, "crash-storm"), 0).Seed)
			}
			for _, seed := range seeds {
				if r := s.Run(seed, scenarios.Options{}); r.Verdict != checker.Valid {
					t.Errorf("seed %d: %v %s", seed, r.Violations, r.Reasons())
				}
			}
		})
	}
}

func TestTrialExplainsNoncommittalStatuses(t *testing.T) {
	for mode, want := range map[string]string{"accepted": `Successes: "202 OK"`, "found": `Successes: "302`} {
		if _, err := try(t, correct(mode)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %s in: %v", want, err)
		}
	}
	c := correct("found")
	c.Clients = programs.HTTP{Port: 8080, Get: `GET /get?key={key} -> /^OK ?(\S*)/`,
		Put: "POST /put?key={key}&value={value}", Replies: programs.Replies{Done: "^302"}}
	if warnings, err := try(t, c); err != nil || warnings != "" {
		t.Fatal(warnings, err)
	}
	if r := usual(t, c, "crash-storm").Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
		t.Error(r.Violations, r.Reasons())
	}
}

func TestStoryNamesTheServerOfEachCall(t *testing.T) {
	story := usual(t, correct("control"), "calm").Run(1, scenarios.Options{Story: true, EveryOperation: true}).Story()
	if !strings.Contains(story, " asks n1: ") || strings.Contains(story, " calls: ") {
		t.Error(story)
	}
}

// deposed returns three servers with a variant of testdata/deposed.
func deposed(mode, level string) programs.Cluster {
	return programs.Cluster{
		Server: programs.Program{Package: "./testdata/deposed", Args: []string{mode}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key}?{value}", Refused: []int{503},
			Workload: services.Workload{Level: level}},
	}
}

func TestFinalReadsWaitForALongBoundWithABaseline(t *testing.T) {
	s := usual(t, deposed("stale", "eventual"), "calm")
	r := s.Run(1, scenarios.Options{})
	if r.ID() != "level:eventual" || !strings.Contains(r.Violations[0].Detail, "lacks the acknowledged write") {
		t.Errorf("by default: %v", r.Violations)
	}
	s.System.Bounds.Converge = 3 * time.Minute
	r = s.Run(1, scenarios.Options{})
	if r.Verdict != checker.Valid {
		t.Error(r.Violations, r.Reasons())
	}
}

func TestLongLagsExcuseOnlyALoneError(t *testing.T) {
	for _, tt := range []struct{ mode, lag, want string }{
		{"once", "100ms", "clean"},
		{"once", "5ms", "liveness-answer"},
		{"always", "100ms", "liveness-answer"},
		{"silent", "100ms", "liveness-answer"},
	} {
		c := deposed(tt.mode, "linearizable")
		c.Settings = map[string][]string{"lag": {tt.lag}, "client.replies": {"strict"}} // others would move on
		r := usual(t, c, "calm").Run(1, scenarios.Options{})
		if r.ID() != tt.want {
			t.Errorf("%+v: %v %s", tt, r.Violations, r.Reasons())
		}
	}
}
