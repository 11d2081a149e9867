//go:build linux

package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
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

func TestPageAndHeadlineCoverAllBugs(t *testing.T) {
	read := func(file string) string {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	table := read(page)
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
