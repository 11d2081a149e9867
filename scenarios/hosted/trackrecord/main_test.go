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
	const head = "title\n| a |\n\n" + tableHead
	const text = head + "\n| a |\n| b |\n\n| c |"
	for key, want := range map[string]string{
		"| a": head + "\n| new |\n| b |\n\n| c |",
		"| c": head + "\n| a |\n| b |\n| new |\n\n| c |",
	} {
		if got, err := withRow(text, key, "| new |"); got != want || err != nil {
			t.Errorf("got %q and %v, want %q", got, err, want)
		}
	}

	if _, err := withRow("title\n| a |", "| a", "| new |"); err == nil {
		t.Error("a page without the table gives no error")
	}
}

func TestEachRowOfThePageCanBeRenewed(t *testing.T) {
	text := read(t, page)
	for _, b := range bugs {
		renewed, err := withRow(text, b.link(), "| new |")
		if err != nil || strings.Contains(renewed, b.release+" | "+b.link()) {
			t.Errorf("the old row of %d remains; the error is %v", b.issue, err)
		}
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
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
	table, _, _ := strings.Cut(read(t, page), "## Real bugs in other projects") // which has rows for the same systems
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
	if !strings.Contains(read(t, "../../../README.md"), headline) {
		t.Errorf("README.md lacks %q", headline)
	}
}
