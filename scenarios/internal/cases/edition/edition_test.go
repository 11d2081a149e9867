package edition

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestOnlyLaterEditionsHaveChanges(t *testing.T) {
	seen := map[Change]bool{}
	for _, row := range Table {
		c := row.Change
		if c.In(0) || c.In(1) || !c.In(Latest) || seen[c] {
			t.Errorf("%s must stand in the table once, for an edition from 2 to %d", c, Latest)
		}
		seen[c] = true
	}
	if want := fmt.Sprintf("Edition: %d ", Latest); !strings.Contains(Notice, want) {
		t.Errorf("the notice %q lacks %q", Notice, want)
	}
}

func TestUnknownEditionsAreRefused(t *testing.T) {
	for edition, want := range map[int]string{-1: "not -1", 0: "<nil>", 1: "<nil>", Latest: "<nil>",
		Latest + 1: "needs a newer schism"} {
		if got := fmt.Sprint(Check(edition)); !strings.HasSuffix(got, want) {
			t.Errorf("edition %d: got %s, want %s", edition, got, want)
		}
	}
}

func TestManualListsTheChanges(t *testing.T) {
	const page = "../../../../docs/guides/upgrading.md"
	table := "| edition | what changes | before | from that edition on |\n|---|---|---|---|\n"
	for _, row := range Table {
		table += fmt.Sprintf("| %d | %s | %s | %s |\n", row.Since, row.Area, row.Before, row.After)
	}
	data, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	text := string(data)
	at := regexp.MustCompile(`(?s)<!-- changes of the editions -->\n(.*)<!-- end of the changes -->`).
		FindStringSubmatchIndex(text)
	switch {
	case at == nil:
		t.Fatal("the page has no comments between which the table stands")
	case text[at[2]:at[3]] == table:
	case os.Getenv("UPDATE_DOCS") != "":
		if err := os.WriteFile(page, []byte(text[:at[2]]+table+text[at[3]:]), 0o644); err != nil {
			t.Fatal(err)
		}
	default:
		t.Errorf("%s is out of date; UPDATE_DOCS=1 corrects it. Want:\n%s", page, table)
	}
}
