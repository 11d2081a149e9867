//go:build linux

package main

import (
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/internal/hunt/huntreport"
)

func TestFindNeedsAValidTwinAndEndsWithinTheLimit(t *testing.T) {
	builtIn := func(name string) scenarios.Table {
		s := *scenarios.Table(scenarios.All).Must(name)
		s.Name = "init/test"
		return scenarios.Table{&s}
	}
	failing, valid := builtIn("raft/kv/canary"), builtIn("raft/kv/split-2-3")
	found := []huntreport.Finding{{Scenario: "init/test", Seed: 1, ID: "agreement"}}
	for _, tt := range []struct {
		name         string
		findings     []huntreport.Finding
		control      scenarios.Table
		limit        time.Duration
		isFound      bool
		runs, alarms int
	}{
		{"find", found, valid, 3 * time.Second, true, 1, 0},
		{"late find", found, valid, time.Second / 2, false, 0, 0},
		{"miss", nil, valid, 3 * time.Second, false, 3, 0},
		{"alarm", found, failing, 2 * time.Second, false, 2, 1},
	} {
		t.Run(tt.name, func(t *testing.T) {
			h := hunt{job: job{Limit: tt.limit}, target: exampleKV.control(), control: tt.control}
			p := progress{CPU: time.Second, Runs: 1, Findings: tt.findings}
			for h.proceed(p) {
				p.CPU += time.Second
				p.Runs++
			}
			if h.err != nil {
				t.Fatal(h.err)
			}
			if (h.Find != "") != tt.isFound || h.Runs != tt.runs || len(h.Alarms) != tt.alarms ||
				h.CPU != time.Duration(tt.runs)*time.Second {
				t.Errorf("got %+v", h.outcome)
			}
		})
	}
}
