//go:build expensive && linux

package programs_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs"
)

// This file tests the processes that schism ends, and the servers that do not return.

func silent(conduct string) programs.Cluster {
	c := kv("")
	c.Server = programs.Program{Package: "./testdata/silent", Args: []string{conduct}}
	c.Settings = map[string][]string{"lag": {"0s"}, "yield": {"0"}}
	return c
}

const (
	failedWrite = "1s call put x 1; 2s disk n1 sync-error 100% for 1s; 2.5s call put x 2"
	lateCrash   = "1s call put x 1; 4s call put x 2; 40s crash n1 for 1s"
	slowWrite   = "1s call put x 1; 2s disk n1 sync 2s for 1s; 2.5s call put x 2; 10s call get x"
)

// silentLine returns a pattern for the line of testdata/silent with a mark.
func silentLine(t *testing.T, mark string) string {
	before, _, _ := strings.Cut(readFile(t, "testdata/silent/main.go"), "// line: "+mark+"\n")
	return fmt.Sprintf(`main.go:%d\b`, 1+strings.Count(before, "\n"))
}

func TestProcessIsJudgedBeforeSchismEndsIt(t *testing.T) {
	permits := func(p *programs.Program) { p.MayHalt = true }
	for _, tt := range []struct {
		conduct, faults string
		change          func(*programs.Program)
		// fails is set for hang:silent. Otherwise want is the notice, or "" for none.
		fails      bool
		mark, want string
	}{
		{"errors", failedWrite, nil, false, "", ""},
		{"exits", failedWrite, nil, false, "", ""},
		{"closes", failedWrite, nil, false, "", ""},
		{"hangs-up", failedWrite, nil, false, "", ""},
		{"retries", failedWrite, nil, false, "", ""},
		{"exits-later", failedWrite, nil, false, "", ""},
		{"errors", "1s stall disk n1; 2s call put x 1; 5s call get x; 20s crash n1 for 1s", nil, false, "", ""},
		{"naps", lateCrash, nil, false, "", ""},

		{"dozes", lateCrash, nil, true, "doze", ""},
		{"leaks", failedWrite, nil, true, "lock", "set Program.MayHalt"},
		{"leaks-for-writes", failedWrite, nil, true, "lock", "holds the lock"},
		{"leaks-for-y", strings.ReplaceAll(failedWrite, "put x", "put y"), nil, true, "lock", ""},
		{"locks-again", failedWrite, nil, true, "again", "deadlock"},
		{"leaks", failedWrite + "; 4s crash n1 for 1s", nil, true, "lock", ""},
		{"leaks-if-slow", slowWrite + "; 80s crash n1 for 1s", nil, true, "lock", ""},
		{"leaks-if-slow", slowWrite + "; 80s crash n1 losing 100% for 1s", permits, true, "lock", ""},
		{"leaks-if-slow", slowWrite + "; 80s provoke n1 sigterm", nil, true, "lock", ""},

		{"leaks", failedWrite, permits, false, "lock", "neither answered nor refused"},
		{"leaks", failedWrite, permits, false, "lock", "Program.MayHalt lets it halt"},
		{"sends", failedWrite, permits, false, "send", "Program.MayHalt lets it halt"},
		{"halts", failedWrite, permits, false, "halt", "Program.MayHalt lets it halt"},
		{"sends", failedWrite, nil, true, "send", "set Program.MayHalt;"},
		{"halts", failedWrite, nil, true, "halt", "set Program.MayHalt;"},
	} {
		t.Run(tt.conduct, func(t *testing.T) {
			c := silent(tt.conduct)
			if tt.change != nil {
				tt.change(&c.Server)
			}
			r := usual(t, c, "calm").WithFaults(tt.faults).Run(1, scenarios.Options{})
			text := strings.Join(r.Notices, "\n") + fmt.Sprint(r.Violations)
			if want := map[bool]string{false: scenarios.Clean, true: "hang:silent"}[tt.fails]; r.ID() != want {
				t.Fatalf("%s: got %s, want %s: %s %s", tt.faults, r.ID(), want, text, r.Reasons())
			}

			isSilent := huntreport.SummaryOf(r, 1, nil).Silent == 1
			hasPlace := tt.mark == "" || regexp.MustCompile(silentLine(t, tt.mark)).MatchString(text)
			if !hasPlace || !strings.Contains(text, tt.want) || isSilent != (!tt.fails && tt.want != "") {
				t.Errorf("%s: want the line %q and %q; counted: %v\n%s", tt.faults, tt.mark, tt.want, isSilent, text)
			}
		})
	}
}

func TestCaseOfASilentServer(t *testing.T) {
	s := usual(t, silent("leaks"), "full-disk")
	seed := uint64(1)
	for ; s.Run(seed, scenarios.Options{}).ID() != "hang:silent"; seed++ {
		if seed == 8 {
			t.Fatal("full-disk misses the leak")
		}
	}
	c, err := scenarios.CaseOf(s, seed)
	if err != nil {
		t.Fatal(err)
	}

	parsed, err := scenarios.Table{s}.ParseCase(c.Text())
	if err != nil {
		t.Fatal(err)
	}
	if r := mustRun(t, parsed); r.ID() != "hang:silent" || r.Digest != c.Digest {
		t.Errorf("got %s with the digest %v, want hang:silent with %v", r.ID(), r.Digest, c.Digest)
	}
}

func TestStallShowsWhatTheServerKeepsLogging(t *testing.T) {
	r := usual(t, silent("stalls"), "calm").Run(1, scenarios.Options{})
	detail := fmt.Sprint(r.Violations)
	if !regexp.MustCompile(`n1 keeps logging, .*has too few votes`).MatchString(detail) {
		t.Error(detail)
	}
}

// claimSeeds is the number of runs of the correct server with each claim. The build tag nightly raises it.
var claimSeeds uint64 = 1

// Each claim holds for the correct server, and fails for one that breaks just that.
func TestEachClaimOfAvailabilityWithAWholeProgram(t *testing.T) {
	timing := checker.Timing{Election: 2 * time.Second, RoundTrip: 200 * time.Millisecond, Retry: time.Second}
	hasty := checker.Allowance{Usual: time.Microsecond}
	needsAll := editedPlainRaft(t, "raft.go", "return servers/2 + 1", "return servers")
	for _, tt := range []struct {
		name, scenario, faults string
		claim                  checker.Availability
		// The claim fails for broken, or else if it is tight.
		broken *programs.Cluster
		tight  checker.Availability
	}{
		{name: "MayBeDown", scenario: "crash-storm", claim: checker.Availability{MayBeDown: 1}, broken: &needsAll},
		{name: "BareQuorum", scenario: "bare-quorum", claim: checker.Availability{BareQuorum: true}, broken: &needsAll},
		{name: "crash forever", scenario: "calm", faults: "2s crash n1 forever losing 100%", broken: &needsAll},
		{name: "Leader", scenario: "calm", faults: "2s crash leader for 9s",
			claim: checker.Availability{Leader: timing.Availability().Leader},
			tight: checker.Availability{Leader: hasty}},
		{name: "Answer", scenario: "calm", claim: checker.Availability{Answer: timing.Availability().Answer},
			tight: checker.Availability{Answer: hasty}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			failures := func(c programs.Cluster, claim checker.Availability, seeds uint64) (ids []string) {
				c.Raft = nil
				c.Sizes = []int{3}
				c.Settings = map[string][]string{"lag": {"0s"}}
				y := c.System(t)
				y.Availability = claim
				y.TimeScale = 1
				s := scenarios.Table(scenarios.Usual("example", y)).Must("example/" + tt.scenario)
				if tt.faults != "" {
					s = s.WithFaults(tt.faults)
				}
				for seed := range seeds {
					if r := s.Run(seed+1, scenarios.Options{}); r.Verdict != checker.Valid {
						ids = append(ids, r.ID()+" "+r.Reasons())
					}
				}
				return ids
			}

			if ids := failures(plainRaft(), tt.claim, claimSeeds); ids != nil {
				t.Errorf("the correct server has %v", ids)
			}
			wrong, claim := plainRaft(), tt.tight
			if tt.broken != nil {
				wrong, claim = *tt.broken, tt.claim
			}
			ids := failures(wrong, claim, 1)
			if len(ids) != 1 || !programio.IsAboutProgress(ids[0]) {
				t.Errorf("a broken claim has %v", ids)
			}
		})
	}
}

// The servers of whole programs show no logs, so this claim must not pass unchecked.
func TestLagOfAWholeProgramHasNoVerdict(t *testing.T) {
	y := plainRaft().System(t)
	y.Availability.Lag = time.Second
	r := scenarios.Table(scenarios.Usual("example", y)).Must("example/calm").Run(1, scenarios.Options{})
	if r.Verdict != checker.Unknown || !strings.Contains(r.Reasons(), "Availability.Lag cannot be checked") {
		t.Error(r.Verdict, r.Reasons())
	}
}
