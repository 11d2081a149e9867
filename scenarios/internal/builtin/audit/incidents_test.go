//go:build expensive

package audit

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/tool"
)

// told lists events of each incident's story on which its explanation relies, in order.
var told = map[string][]string{
	"cloudflare-2020": {
		"n3 leads term 1", "n1 leads term 2", "n3 starts an election for term 3", "n1 leads term 8",
		"n1 no longer leads", "n2 leads term 10",
		"operations took over 100ms", "VIOLATION few-reigns",
	},
	"github-2018": {
		"n5 leads", "{n1 n5} | {n2 n3 n4}", "1 short of a majority", "n4 leads",
		"n5 has not heard from a quorum, and no longer leads", "so the outcome is unknown",
		"n2 refuses a write of c1: it is not the leader", "recover", "n5 removes entries", "n1 removes entries",
		"safe: no acknowledged write is lost",
	},
	"roblox-2021": {
		"n5 leads", "slow leader", "no operation succeeds for 2.0 s", "recover",
		"n5 leads from 0.3 s to the end",
	},
	"patroni-2026": {
		"n1 leads", "stall disk n1", "n3 leads", "stall disk n2", "no operation succeeds for 7.",
		"n1 has waited", "n2 has waited", "safe: no acknowledged write is lost",
	},
	"old-data-2024": {
		"n1 leads term 1", "n1 and n2 have", "restore n1 disk as of 3s", "crash n2", "restart n1",
		"leads term 2", "n2 removes entries", "VIOLATION fresh-reads: get x -> [x=3.1]", "by c3",
		"older than, put x 3.7", "by c3",
	},
	"disk-full-2017": {
		"n1 leads", "n1 stops by itself", "no space left", "n3 leads", "restart n1", "n1 stops by itself",
	},
	"clock-2016": {
		"n1 leads", "jump leader by 1h", "c1 wants to keep its lease 101, which is gone",
		"VIOLATION lease-kept: lease-keep-alive", "ErrLeaseNotFound",
	},
	"consul-2023": {
		"crash n1", "n2 leads", "restart n1", "crash n2", "no operation succeeds for 5.", "recover",
		"n1 leads",
	},
	"zalando-2015": {
		"crash {n4 n5}", "n1 n2 n3 n5", "n1 n2 n3 n4 n5", "crash n1", "no operation succeeds for 7.",
	},
	"server-density-2016": {
		"n3 leads", "drag n1", "crash n2", "n3 has not heard from a quorum",
		"no operation succeeds for 8.",
	},
}

func TestIncidentsHappenAsTheyAreExplained(t *testing.T) {
	for i := range tool.Incidents {
		incident := &tool.Incidents[i]
		t.Run(incident.Name, func(t *testing.T) {
			story := incident.Story()
			if len(told[incident.Name]) == 0 {
				t.Error("nothing is checked")
			}
			events, legend, _ := strings.Cut(story, "\nnotation ")
			for _, short := range []string{`#\d`, `\(r\d`, `\d\^\d`, `\bs\d`, `\d:\d`, `leader\+`, `drag `} {
				if pattern := regexp.MustCompile(short); pattern.MatchString(events) && !pattern.MatchString(legend) {
					t.Errorf("%s is not explained:\n%s", short, story)
				}
			}
			rest := story
			for _, want := range told[incident.Name] {
				at := strings.Index(rest, want)
				if at < 0 {
					t.Fatalf("%q is missing, or not in order:\n%s", want, story)
				}
				rest = rest[at+len(want):]
			}
			if broken := len(incident.Run().Violations) > 0; broken != (incident.Shows != "") {
				t.Errorf("a guarantee is broken: %v, but Shows is %q", broken, incident.Shows)
			}
		})
	}
}

func TestIncidentsAreInTheCorpus(t *testing.T) {
	for i := range tool.Incidents {
		incident := &tool.Incidents[i]
		file := fmt.Sprintf("outage-%s-%d.txtar", incident.Name, incident.Seed)
		c, err := scenarios.ReadCase(filepath.Join("../../..", scenarios.CasesDir, file))
		if err != nil {
			t.Error(err)
			continue
		}
		if plan := incident.Scenario().Schedule(incident.Seed); c.Schedule.String() != plan.String() {
			t.Errorf("%s has the schedule\n%s\nwant\n%s", file, c.Schedule, plan)
		}
	}
}
