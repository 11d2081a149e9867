//go:build expensive && linux

package programs_test

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
)

func TestHealthyRaftSurvivesTheEventsOfItsLife(t *testing.T) {
	c := raft("")
	c.Server.Log.Leads = "" // the measurement and the count of elections must not need them
	c.Server.Log.Follows = ""
	y := c.System(t)
	y.Availability.MayBeDown = 1
	all := scenarios.Table(scenarios.Usual("raft", y))
	var table scenarios.Table
	titles := []string{"split-2-3", "long-outage", "rolling-restart", "hung-disk", "full-disk", "every-line"}
	for _, title := range titles {
		table = append(table, all.Must("raft/"+title))
	}
	report := scenarios.HuntAll(t.Context(), table, scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 2},
		NoRepeat: true})
	if report.Verdict() != checker.Valid {
		t.Errorf("%v: %v", report.Verdict(), report.Findings)
	}
	contains(t, workAndGaps(report), `time scale 1: after the loss of a server, the next write succeeded within \d+ms`,
		`[1-9] of \d long isolations? of the leader led to an election`, `crashed at 3 of \d lines`)
	if r := all.Must("raft/rolling-restart").Run(1, scenarios.Options{}); r.Restarts < 3 {
		t.Errorf("the rolling restart has restarted %d of 3 servers", r.Restarts)
	}
	t.Log(workAndGaps(report))
}

func TestFullDiskCutsWritesShort(t *testing.T) {
	for args, want := range map[string]string{
		"-journal -bug=short-write": "exit:main.openJournal",
		"-journal":                  "",
		"-needs-space":              "",
	} {
		c := exitingStore(strings.Fields(args)...)
		h := huntSeeds(t, usual(t, c, "full-disk"), 4)
		got := ""
		if f := h.First(); f != nil {
			got = f.ID
		}
		if got != want || want == "" && h.Verdict() != checker.Valid {
			t.Errorf("%s: %v with %v, want %q", args, h.Verdict(), h.Findings, want)
		}
	}
}
