package command

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/tool/recording"
)

// Scripts after which correct servers lose a write, or have a split-brain.
const (
	wipedCopy    = "1s crash n3; 3s call put x 1; 5s crash {n1 n2}; 5s wipe n2; 6s restart {n2 n3}; 9s call get x"
	lastSurvivor = "2s crash n1; 4s call put x 1; 6s crash {n2 n3} forever; 7s restart n1 with members=n1; " +
		"9s call get x"
	forcedSides  = "2s split n1 n2 c1 | n3 n4 n5 c2; 2s crash {n1 n2}; 3s restart {n1 n2} with members=n1,n2"
	forcedWrites = "1s call put x 1; " + forcedSides + "; 9s call put x 2 at n1 by c1; 12s call delete x at n3 by c2"
)

// printedWith returns the output of a command line on the built-in scenarios. faults is the value of --faults, or "".
func printedWith(line, faults string) string {
	args := strings.Fields(line)
	if faults != "" {
		args = append(args, "--faults", faults)
	}

	var out strings.Builder
	Run(scenarios.All, args, &out, &out)
	return out.String()
}

func TestShowHasTheTextsOfRun(t *testing.T) {
	for _, test := range []struct{ name, args, faults, want string }{
		{"observers", "zab/zk/calm --set members=n1,n2,n3,n4:observer,n5:observer", "2s crash {n1 n2} for 10s",
			"n4:observer"},
		{"a split", "raft/kv/calm", "2s split 2|3 for 3s", "confirmed by porcupine"},
		{"no verdict", "raft/kv/calm --servers 2 --set members=n1",
			"0s crash n2 forever; 2s call member-add node n2; 6s call put x 1", "verdict UNKNOWN"},
		{"no verdict with drawn operations", "zab/zk/calm", "2s crash majority forever", "verdict UNKNOWN"},
		{"a broken invariant", "raft/kv/calm --servers 3", wipedCopy, `does not claim to tolerate "wipe n2"`},
		{"past it", "raft/kv/calm --servers 3 --past-violations", wipedCopy, "not found"},
		{"a known cause", "zookeeper/defaults", forcedWrites, "split-brain +invalid"},
		{"a missed bug", "etcd/unsafe-lock", "", "misses the bug"},
	} {
		t.Run(test.name, func(t *testing.T) {
			story := printedWith("run "+test.args, test.faults)
			shown := printedWith("show --format json -o - "+test.args, test.faults)
			var film recording.Recording
			if err := json.Unmarshal([]byte(shown), &film); err != nil {
				t.Fatalf("%v in %.300s", err, shown)
			}

			compareWithStory(t, &film, story)
			if text := fmt.Sprint(film.Overview); !regexp.MustCompile(test.want).MatchString(text) {
				t.Errorf("want %s in %s", test.want, text)
			}

			// The engine of the page repeats the run in this way.
			kept, err := scenarios.ParseCase([]byte(film.Case))
			if err != nil {
				t.Fatal(err)
			}
			again, err := kept.Run(scenarios.Options{})
			if err != nil || again.Digest.String() != film.Digest {
				t.Errorf("the case has another run, or the error %v", err)
			}
		})
	}
}

// compareWithStory checks that a recording has the overview and the timeline of the terminal's story.
func compareWithStory(t *testing.T, film *recording.Recording, story string) {
	t.Helper()
	o := film.Overview
	parts := []string{o.Heading + "\n" + o.Title + "\n", "\n\n" + o.Summary + "\n" + o.Verdict + "\n"}
	for _, m := range film.Timeline {
		parts = append(parts, m.Text)
	}
	for _, part := range parts {
		if !strings.Contains(story, part) {
			t.Errorf("show has\n%s\nbut run prints\n%s", part, story)
		}
	}
	if len(film.Needed)+len(film.Timeline) == 0 {
		t.Error("the recording has no timeline")
	}

	var remarks []string
	for _, match := range regexp.MustCompile(`(?m)^(?:setting|notice) +(.*)`).FindAllStringSubmatch(story, -1) {
		remarks = append(remarks, match[1])
	}
	if got := append(o.Settings, o.Notices...); fmt.Sprint(got) != fmt.Sprint(remarks) {
		t.Errorf("show has %q, but run prints %q", got, remarks)
	}
}

func TestFailureWithAKnownCauseIsShort(t *testing.T) {
	const (
		restart = `\d\. at \S+ fault: restart [^\n]* with members=`
		answer  = `\d\. at \S+ n\d answers c\d: `
	)
	for _, test := range []struct{ name, args, faults, want string }{
		{"written calls", "zookeeper/defaults", forcedWrites,
			`2 of 2 voters.*answer to "set /x 2.*answer to "delete.*` +
				restart + ".*" + answer + "set /x 2.*" + answer + "delete /x"},
		{"drawn operations on Raft", "raft/kv/calm", forcedSides, restart + ".*" + answer},
		{"drawn operations on ZAB", "zab/zk/calm", forcedSides, restart + ".*" + answer},
		{"a lost write", "raft/kv/calm --servers 3", lastSurvivor,
			`"get x": not found.*` + answer + "put x 1.*" + restart},
	} {
		t.Run(test.name, func(t *testing.T) {
			short := printedWith("run "+test.args, test.faults)
			hasOneOfEach := strings.Count(short, "VIOLATION") == 1 && !strings.Contains(short, "\nevents ")
			if strings.Count(short, "\n") > 50 || !hasOneOfEach {
				t.Errorf("want one timeline and one violation in 50 lines:\n%s", short)
			}
			if !regexp.MustCompile("(?s)" + test.want).MatchString(short) {
				t.Errorf("want %s in\n%s", test.want, short)
			}

			whole := printedWith("run --details "+test.args, test.faults)
			violations := regexp.MustCompile(`VIOLATION (\S+):`).FindAllStringSubmatch(whole, -1)
			if len(violations) < 2 || !strings.Contains(whole, "\nevents ") {
				t.Errorf("want the events and further violations in\n%s", whole)
			}
			for _, match := range violations {
				if !strings.Contains(short, match[1]) {
					t.Errorf("the short story does not name %s", match[1])
				}
			}
		})
	}
}
