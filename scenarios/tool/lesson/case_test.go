package lesson_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/tool/lesson"
	"schism/scenarios/tool/lesson/internal/film"
)

// TestSavedCaseHasTheWholeExperiment reads each case with a table that has no scenarios. The plays leave servers down
// and links cut, which is no violation.
func TestSavedCaseHasTheWholeExperiment(t *testing.T) {
	for seed := range uint64(24) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			x, digest, isCorrect := lesson.RandomPlay(t, seed)
			c, err := x.Case()
			if err != nil {
				t.Fatal(err)
			}
			saved, err := scenarios.Table{}.ParseCase(c.Text())
			if err == nil {
				err = saved.Settle()
			}
			if err != nil {
				t.Fatal(err)
			}

			if saved.Digest.String() != digest {
				t.Errorf("got the digest %s, and the page has %s:\n%s", saved.Digest, digest, c.Text())
			}
			if isCorrect && saved.Expect != scenarios.Clean {
				t.Errorf("a correct protocol has the violation %s:\n%s", saved.Expect, c.Text())
			}
		})
	}
}

// TestSavedCaseKeepsTheQuorums also shows that the checks count by them: with majorities, both runs would fail alike.
func TestSavedCaseKeepsTheQuorums(t *testing.T) {
	for _, tt := range []struct{ election, want string }{{"4", scenarios.Clean}, {"3", "raft-leader-completeness"}} {
		t.Run(tt.election, func(t *testing.T) {
			x := lesson.Experiment{Protocol: "raft", Servers: 5, Seed: 1, Seconds: 4, Classroom: true,
				Schedule: "2s split {n1 n5 c1} | {n2 n3 n4}", Work: [][]string{{"at 2s put color green"}},
				Switches: []string{"election-quorum=" + tt.election, "commit-quorum=2"}}
			c, err := x.Case()
			if err != nil {
				t.Fatal(err)
			}
			saved, err := scenarios.Table{}.ParseCase(c.Text())
			if err == nil {
				err = saved.Settle()
			}
			if err != nil {
				t.Fatal(err)
			}
			if saved.Expect != tt.want {
				t.Errorf("got %s, want %s:\n%s", saved.Expect, tt.want, c.Text())
			}
		})
	}
}

// TestNameOfASavedScenarioKeepsItsMeaning has a case as a file records it, and compares it with its link.
func TestNameOfASavedScenarioKeepsItsMeaning(t *testing.T) {
	const text = `-- case --
schema 2
scenario page/raft/v1/3-clients/7s/half-is-enough
seed 1
servers 4
probe false
setting faults.as-written false
-- workload --
c1 1s put z 1.1
c1 1283ms put z 1.2
c2 1s put y 2.1
c2 1378ms put x 2.2
-- schedule --
2.000001s split {n4 c1 c3} | {n1 n2 n3 c2}
2.000002s split {n1 n4 c1 c3} | {n2 n3 c2}
2.000002s mend {n4 c1 c3} -> {n1}
2.000002s mend {n1} -> {n4 c1 c3}
`
	file := filepath.Join(t.TempDir(), "split.txtar")
	if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	c, err := scenarios.ReadCase(file)
	if err == nil {
		err = c.Settle()
	}
	if err != nil {
		t.Fatal(err)
	}
	x := lesson.Experiment{Protocol: "raft", Servers: 4, Seed: 1, Seconds: 7, Switches: []string{"half-is-enough"},
		Schedule: c.Schedule.String(), Work: [][]string{c.Workload[0], c.Workload[1], nil}}
	r, err := x.Run()
	if err != nil {
		t.Fatal(err)
	}
	if got := c.Digest.String(); got != r.Digest {
		t.Errorf("got the digest %s, want %s", got, r.Digest)
	}
}

func TestRunOfThePageSaysWhatItLeavesOut(t *testing.T) {
	all, _, err := lesson.ParseLink("v=2&protocol=zab&servers=3&at=0&seconds=3&work=at+2s+put+x+1&switch=lease-reads")
	if err != nil {
		t.Fatal(err)
	}
	c, err := all[0].Case()
	if err != nil {
		t.Fatal(err)
	}
	c.Workload = append(c.Workload, []string{"at 1s put x 2"})
	r, err := c.Run(scenarios.Options{Story: true})
	if err != nil {
		t.Fatal(err)
	}

	for _, want := range []string{"not checked", "lease-reads is Raft's", "c2 is the storage"} {
		if !strings.Contains(r.Story(), want) {
			t.Errorf("the story lacks %q:\n%s", want, r.Story())
		}
	}
	_, err = scenarios.Table{}.Find(c.Scenario.Name)
	if err == nil || !strings.Contains(err.Error(), "teaching page") {
		t.Errorf("the name of the scenario has the error %v", err)
	}
}

func TestRunOfALinkSaysThatOnlyThePageJudgesAReadAfterSync(t *testing.T) {
	for work, want := range map[string]bool{"at+2s+get+x+synced": true, "at+2s+get+x": false} {
		all, _, err := lesson.ParseLink("v=2&protocol=zab&servers=3&at=0&seconds=3&work=" + work)
		if err != nil {
			t.Fatal(err)
		}
		c, err := all[0].Case()
		if err != nil {
			t.Fatal(err)
		}
		r, err := c.Run(scenarios.Options{Story: true})
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(r.Story(), "the page also judges whether a read after sync is fresh") != want {
			t.Errorf("%s has the story:\n%s", work, r.Story())
		}
	}
}

// runOfLink returns the report of the command that the page shares for a link, and the page's last verdict.
func runOfLink(t *testing.T, link string) (*scenarios.Report, film.Verdict) {
	t.Helper()
	all, _, err := lesson.ParseLink("v=2&servers=5&at=0&seconds=5&" + link)
	if err != nil {
		t.Fatal(err)
	}
	c, err := all[0].Case()
	if err != nil {
		t.Fatal(err)
	}
	r, err := c.Run(scenarios.Options{Story: true})
	if err != nil {
		t.Fatal(err)
	}

	request, err := json.Marshal(all[0])
	if err != nil {
		t.Fatal(err)
	}
	played, err := lesson.Play(request)
	if err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(played)
	if err != nil {
		t.Fatal(err)
	}
	var page struct{ Film *film.Film }
	if err := json.Unmarshal(text, &page); err != nil {
		t.Fatal(err)
	}
	return r, page.Film.Verdict.At(page.Film.End)
}

func TestRunOfALinkMarksAStaleRead(t *testing.T) {
	r, _ := runOfLink(t, "protocol=zab&schedule=2s split {n1 c1} | rest&"+
		"work=at 1s put color blue%0Aat 1.5s get color%0Aat 2.2s get color&work=at 2s put color green")
	wantTexts(t, r.Story(), []string{`t=2.2.*"get /color": blue .*, which is stale`, "!t=1.5.*stale",
		"1 read was stale, which the system's claim allows"})
}

// TestPagePromisesNoMoreThanItsCommandFinds has runs that break a rule of the protocol, and do no harm.
func TestPagePromisesNoMoreThanItsCommandFinds(t *testing.T) {
	const minority = "&schedule=1s crash {n1 n2 n3}&work=at 3s put color green"
	for _, tt := range []struct {
		name, link string
		isValid    bool
	}{
		{"all rules", "protocol=raft" + minority, true},
		{"safe quorums", "protocol=raft&switch=election-quorum=4&switch=commit-quorum=2" + minority, true},
		{"half on Raft", "protocol=raft&switch=half-is-enough" + minority, false},
		{"half on ZAB", "protocol=zab&switch=half-is-enough" + minority, false},
		{"a switch of Raft on ZAB", "protocol=zab&switch=commit-old-terms" + minority, true},
		{"a lease", "protocol=raft&switch=lease-reads" + minority, true},
		{"a lease on a slow clock", "protocol=raft&switch=lease-reads&work=at 1s put color green&" +
			"schedule=2s isolate n5%0A2s drift n5 -90%25", true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r, verdict := runOfLink(t, tt.link)
			isPromised := strings.HasPrefix(verdict.Title, "✓")
			if verdict.Broken || isPromised != tt.isValid || (r.ID() == scenarios.Clean) != tt.isValid {
				t.Errorf("the page says %q, and the command has the result %s", verdict.Title, r.ID())
			}
		})
	}
}
