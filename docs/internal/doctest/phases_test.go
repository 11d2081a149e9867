//go:build expensive

package doctest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"testing"
	"time"

	"schism/cmd/schism/command"
	"schism/scenarios"
	"schism/scenarios/harness"
)

func TestAnswersOnAvailabilityAreInTheTable(t *testing.T) { testAnswersOnAvailability(t, 1) }

// testAnswersOnAvailability checks that the rows of the phases and the line "writes" give each answer of the guide that
// is about availability or time.
func testAnswersOnAvailability(t *testing.T, seeds int) {
	t.Chdir(manualDir)
	const s = time.Second
	type run = *harness.ReportJSON
	stops := func(r run, i int) bool {
		p := r.Phases[i]
		outlastsPhase := r.WriteGap.From < p.To && p.To <= r.WriteGap.To
		return *p.NoLeader == 10*s && p.Succeeded == 0 && outlastsPhase && r.WriteGap.NoLeader >= 10*s
	}
	failsOver := func(r run, least, most time.Duration) bool {
		p := r.Phases[1]
		return least < *p.NoLeader && *p.NoLeader < most && p.Succeeded > 0
	}

	commands := regexp.MustCompile(`(?m)^schism run .*`).FindAllString(read(t, "guides/quorums.md"), -1)
	for _, tt := range []struct {
		name   string
		number int
		// median is a time that the median outage exceeds. A single one begins only with a write, and so is 5 s too
		// short if all four clients are reading when the servers stop.
		median time.Duration
		holds  func(run) bool
	}{
		{"four servers", 1, 10 * s, func(r run) bool { return stops(r, 1) }},
		{"two sites", 2, 10 * s, func(r run) bool { return r.Phases[1].Succeeded > 0 && stops(r, 3) }},
		{"continents", 3, 0, func(r run) bool { return r.Phases[1].Median >= s/5 && failsOver(r, 2*s, 10*s) }},
		{"observers", 4, 10 * s, func(r run) bool { return stops(r, 1) }},
		{"groups", 5, 0, func(r run) bool {
			sides := r.Phases[1].Sides
			return len(sides[0].Servers) == 4 && sides[0].Acknowledged > 0 && sides[1].Acknowledged == 0
		}},
		{"failover", 6, 0, func(r run) bool { return failsOver(r, 9*s/10, 4*s) && r.WriteGap.From >= 4*s }},
		{"slow disk", 7, 0, func(r run) bool { return *r.Phases[1].NoLeader > 0 && r.WriteGap.Length > 9*s/10 }},
		{"second member", 12, 0, func(r run) bool { return *r.Phases[0].NoLeader > 60*s && r.WriteGap.IsFinal }},
		{"replacement", 13, 0, func(r run) bool { return r.Phases[1].Succeeded == 3 && r.Phases[1].Tried == 3 }},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var outages []time.Duration
			for seed := 1; seed <= seeds; seed++ {
				var out bytes.Buffer
				line := fmt.Sprint(commands[tt.number-1], " --json --seed ", seed)
				command.Run(scenarios.All, shellWords(line)[1:], &out, t.Output())

				var r harness.ReportJSON
				if err := json.Unmarshal(out.Bytes(), &r); err != nil {
					t.Fatal(err)
				}
				if !tt.holds(&r) {
					t.Errorf("seed %d:\n%s  %v", seed, r.Phases.Text(15), r.WriteGap)
				}
				outages = append(outages, r.WriteGap.Length)
			}

			slices.Sort(outages)
			if median := outages[(seeds-1)/2]; median <= tt.median {
				t.Errorf("the median outage is %v, want more than %v", median, tt.median)
			}
		})
	}
}

func TestComparisonOfSitesIsTrue(t *testing.T) {
	t.Chdir(manualDir)
	line := regexp.MustCompile(`(?m)^schism hunt etcd/defaults zookeeper.*`).FindString(read(t, "guides/quorums.md"))
	var out bytes.Buffer
	command.Run(scenarios.All, append(shellWords(line)[1:], "--json", "--seeds=1-2", "--artifacts="), &out, t.Output())

	var result struct {
		Rows map[string]struct {
			Worst struct {
				Length time.Duration `json:"length_ns"`
			}
		} `json:"write_gaps"`
	}
	if err := json.Unmarshal(out.Bytes(), &result); err != nil || len(result.Rows) != 6 {
		t.Fatalf("%v: %s", err, &out)
	}
	waitsForSyncLimit := regexp.MustCompile(`^zookeeper/.*(losing|split)`)
	for key, row := range result.Rows {
		least, most := time.Duration(0), 3*time.Second
		if waitsForSyncLimit.MatchString(key) {
			least, most = 10*time.Second, 14*time.Second
		}
		if row.Worst.Length < least || row.Worst.Length > most {
			t.Errorf("%s: the worst outage is %v", key, row.Worst.Length)
		}
	}
}
