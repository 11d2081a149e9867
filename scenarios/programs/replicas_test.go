//go:build expensive && linux

package programs_test

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/services"
	"schism/sim"
)

// replicas returns a cluster as init describes it, without any pattern for its log.
func replicas(mode string) programs.Cluster {
	return programs.Cluster{
		Server: programs.Program{Package: "./testdata/replicas",
			Args: []string{"-id={name}", "-servers={servers:{name}}", "-mode=" + mode}},
		Clients: programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key} {value}",
			Workload: services.Workload{Level: "linearizable"}},
	}
}

// promising returns a default scenario of a cluster that promises to serve without one server.
func promising(t *testing.T, c programs.Cluster, title string) *scenarios.Scenario {
	y := c.System(t)
	y.Availability.MayBeDown = 1
	return scenarios.Table(scenarios.Usual("example", y)).Must("example/" + title)
}

// correctReplicaSeeds is the number of seeds with which the correct replicas must pass.
var correctReplicaSeeds uint64 = 1

func TestFaultyReplicasAreFoundWithoutLogPatterns(t *testing.T) {
	for _, tt := range []struct{ mode, scenario, want string }{
		{"correct", "failover", "clean"},
		{"correct", "few-copies", "clean"},
		{"deadlock", "few-copies", "liveness-write"},
		{"read-only-after-restart", "blackout", "liveness-write"},
		{"own-copy-late", "few-copies", "linearizability"},
	} {
		s := promising(t, replicas(tt.mode), tt.scenario)
		got := "clean"
		last := uint64(3)
		if tt.want == "clean" {
			last = correctReplicaSeeds
		}
		for seed := uint64(1); seed <= last && got == "clean"; seed++ {
			got = s.Run(seed, scenarios.Options{}).ID()
		}
		if got != tt.want {
			t.Errorf("%s in %s: %s, want %s", tt.mode, tt.scenario, got, tt.want)
		}
	}
}

func TestSecondLeaderIsReadWithoutLogPatterns(t *testing.T) {
	c := raft("writes-on-leader")
	c.Server.Log = programs.Log{}
	s := promising(t, c, "failover")
	if r := s.Run(1, scenarios.Options{}); r.ID() != "linearizability" {
		t.Errorf("got %s, although only the first leader has the values", r.ID())
	}
}

func TestLocalReadsCompareTheServers(t *testing.T) {
	for _, tt := range []struct{ mode, request, want, reason string }{
		{"correct", "GET /local/{key} -> Value", "clean", ""},
		{"drops-writes", "GET /local/{key} -> Value", "convergence", `and n3 with ""`},
		{"correct", "GET /no/such/hash", "liveness-answer", "n1 shows no state for GET /no/such/hash: 404"},
		{"not-found", "GET /unused", "clean", ""}, // as for an emptied queue; a mistyped path is left to the trial
	} {
		c := replicas(tt.mode)
		c.LocalRead = tt.request
		s := usual(t, c, "calm")
		s.Network = sim.Link{} // the store repairs no copy that a late message has missed
		r := s.Run(1, scenarios.Options{})
		if r.ID() != tt.want || tt.reason != "" && !strings.Contains(r.Violations[0].Detail, tt.reason) {
			t.Errorf("%s with %s: %s %v, want %s", tt.mode, tt.request, r.ID(), r.Violations, tt.want)
		}
	}
}

func TestLocalReadsThatDifferFailACalmRunOfAPlainService(t *testing.T) {
	c := replicas("drops-writes")
	service := scenarios.KV(3)
	c.Clients = programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key} {value}", Service: &service}
	c.LocalRead = "GET /local/{key} -> Value"
	s := usual(t, c, "calm")
	if r := s.Run(1, scenarios.Options{}); r.ID() != "convergence" {
		t.Errorf("got %s: %s", r.ID(), r.Reasons())
	}
	s.System.Protocol.Deployment.Epilogue = 0
	if r := s.Run(1, scenarios.Options{}); r.ID() != "unknown" {
		t.Errorf("got %s without the epilogue, so this run does not need it", r.ID())
	}
}

func TestTrialChecksLocalReadsAndThePromise(t *testing.T) {
	wrongPath, apart := replicas("correct"), replicas("correct")
	wrongPath.LocalRead = "GET /no/such/hash"
	apart.Server.Args = []string{"-id={name}", "-servers={name}"}
	for want, c := range map[string]programs.Cluster{ // order: the cases are independent
		"Check Cluster.LocalRead": wrongPath, "Not all servers take part": apart,
	} {
		err := scenarios.Table{promising(t, c, "far-behind")}.Try(io.Discard)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestTrialRefusesLocalReadsThatIgnoreTheWrites(t *testing.T) {
	for _, tt := range []struct {
		request   string
		isRefused bool
	}{
		{"GET /no/such/hash", true},
		{"GET /no/such/{key}", true},
		{"GET /echo/{key}", true},
		{"GET /local/{key} -> Vaule", true},
		{"GET /local/{key} -> Value", false},
		{"GET /local/x -> Value", false},
		{"GET /late/{key}", false},
	} {
		c := replicas("not-found")
		c.LocalRead = tt.request
		s := usual(t, c, "calm")
		s.Network = sim.Link{}
		err := scenarios.Table{s}.Try(io.Discard)
		want := strconv.Quote(tt.request) + " shows the same 1m0s after the clients' writes"
		if tt.isRefused != (err != nil) || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v", tt.request, err)
		}
	}
}

func TestTrialRefusesLocalReadsThatNeedAPeer(t *testing.T) {
	for request, want := range map[string]string{ // order: the cases are independent
		"GET /{key}":                      "only while it reaches its peers",
		"GET /proxied/{key}":              "only while it reaches its peers",
		"GET /busy/{key} -> Value":        "^<nil> false$",
		"GET /proxied/{key}?fallback=own": "^<nil> true$",
	} {
		c := replicas("correct")
		c.LocalRead = request
		s := usual(t, c, "calm")
		s.Network = sim.Link{}
		err := scenarios.Table{s}.Try(io.Discard)
		contains(t, fmt.Sprint(err, s.System.Protocol.Deployment.Unproven() != nil), want)
	}
}

func TestTrialOfOneServerDoesNotVouchForACluster(t *testing.T) {
	c := replicas("correct")
	c.LocalRead = "GET /{key}"
	c.Sizes = []int{3, 1}
	s := usual(t, c, "calm")
	if err := (scenarios.Table{s.WithServers(1)}).Try(io.Discard); err != nil {
		t.Fatal(err)
	}
	contains(t, fmt.Sprint(scenarios.Table{s.WithServers(3)}.Try(io.Discard)), "only while it reaches its peers")
}

// The trial cannot repeat operations that have a text of their own, and must not show the judge its control run.
func TestTrialWarnsOfLocalReadsThatItCannotExamine(t *testing.T) {
	service := scenarios.KV(3)
	parse := service.Parse
	service.Format = func(op scenarios.KVOp) string { return fmt.Sprint("do ", op) }
	service.Parse = func(text string) (scenarios.KVOp, error) {
		op, hasPrefix := strings.CutPrefix(text, "do ")
		if !hasPrefix {
			return scenarios.KVOp{}, errors.New("want do")
		}
		return parse(op)
	}
	service.Judge = func(history []sim.Op, _ checker.Budget) []checker.Report {
		if len(history) == 0 {
			t.Error("the judge has got an empty history")
		}
		return []checker.Report{checker.Passed("anything", len(history))}
	}

	c := replicas("correct")
	c.Clients = programs.HTTP{Port: 8080, Get: "GET /{key}", Put: "PUT /{key} {value}", Service: &service}
	c.LocalRead = "GET /echo/{key}"
	var warnings strings.Builder
	s := usual(t, c, "calm")
	if err := (scenarios.Table{s}).Try(&warnings); err != nil {
		t.Fatal(err)
	}
	contains(t, warnings.String(), `they\s+leave\s+no\s+change`)

	const unproven = "equal states on all servers: the trial run could not tell"
	contains(t, fmt.Sprint(s.Run(1, scenarios.Options{}).ChecksOff), unproven)
	passing, err := scenarios.CaseOf(s, 1)
	if err != nil {
		t.Fatal(err)
	}
	r, err := (&scenarios.CorpusCase{Case: passing}).Check(t.Context(), false)
	if err != nil {
		t.Fatal(err)
	}
	contains(t, r.Summary(), "not tested: "+unproven)
}

func TestEveryLineHasATrialRun(t *testing.T) {
	apart := replicas("correct")
	apart.Server.Args = []string{"-id={name}", "-servers={name}"}
	var warnings strings.Builder
	err := scenarios.Table{promising(t, apart, "calm").WithFaults("1s..2s crash n1 for 1s")}.Try(&warnings)
	if err == nil || !strings.Contains(err.Error(), "Not all servers take part") {
		t.Errorf("got %v, with the warnings %q", err, &warnings)
	}
}

func TestDivergentRunWaitsNeitherForFinalReadsNorForLocalReads(t *testing.T) {
	c := replicas("drops-writes")
	c.Clients = programs.HTTP{Port: 8080, Get: "GET /local/{key} -> Value", Put: "PUT /{key} {value}",
		Workload: services.Workload{Level: "eventual"}}
	c.LocalRead = "GET /local/{key} -> Value"
	r := usual(t, c, "calm").Run(1, scenarios.Options{})
	if len(r.Violations) != 2 || r.Violations[1].ID != "convergence" || r.Violations[1].At > sim.Time(5*time.Minute) {
		t.Errorf("want both differences within five minutes, not %v", r.Violations)
	}
}
