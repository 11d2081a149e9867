//go:build linux

package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/sim"
)

func TestRowsAreReplacedOrAppended(t *testing.T) {
	const text = "title\n| a |\n| b |\n\n| c |"
	for key, want := range map[string]string{
		"a": "title\n| new |\n| b |\n\n| c |", "c": "title\n| a |\n| b |\n| new |\n\n| c |",
	} {
		if got := withRow(text, key, "| new |"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOnlyAnEarlyRestartPointsToTheDefragmentation(t *testing.T) {
	at := func(seconds int) sim.Time { return sim.Time(time.Duration(seconds) * time.Second) }
	for _, tt := range []struct {
		server, restart, violation int
		want                       bool
	}{
		{1, 6, 10, true},
		{2, 6, 10, false}, // another member restarts
		{1, 8, 10, false},
		{1, 7, 6, false}, // the restart comes after the violation
	} {
		r := &scenarios.Report{Result: new(sim.Result)}
		r.Violations = append(r.Violations, &sim.Violation{At: at(tt.violation)})
		r.Reached = []sim.Reached{
			{Mark: defragments, Node: sim.Server(1), At: at(5)},
			{Mark: hasVoters, Node: sim.Server(tt.server), At: at(tt.restart)},
		}
		if got := restartsAfterDefragmentation(r); got != tt.want {
			t.Errorf("%+v: got %t", tt, got)
		}
	}
}

func TestPageAndHeadlineCoverAllBugs(t *testing.T) {
	read := func(file string) string {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	table, _, _ := strings.Cut(read(page), "## Real bugs in other projects") // which has rows for the same systems
	for _, b := range bugs {
		if want := b.release + " | " + b.link(); !strings.Contains(table, want) {
			t.Errorf("the page lacks %s", want)
		}
	}
	share := func(system string) string {
		found, all := 0, 0
		for row := range strings.Lines(table) {
			if strings.HasPrefix(row, "| "+system+" ") {
				found, all = found+strings.Count(row, "| **found**"), all+1
			}
		}
		return fmt.Sprintf("%d of %d in %s", found, all, system)
	}
	headline := share("etcd") + ", " + share("hashicorp/raft")
	if !strings.Contains(read("../../../README.md"), headline) {
		t.Errorf("README.md lacks %q", headline)
	}
}
