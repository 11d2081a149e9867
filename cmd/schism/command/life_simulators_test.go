//go:build expensive

package command_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/scenarios/harness"
)

// This file tests the cases that another simulator has saved.

// restamp returns the edit that makes a case one of the simulator with the given number, which has had another run.
func restamp(simulator int) fileEdit {
	return fileEdit{`(?ms)^simulator \d+$(.*?)^digest \w+$`,
		fmt.Sprintf("simulator %d${1}digest 0123456789abcdef", simulator)}
}

// newOlderStory is newStory for the cases of an earlier simulator. open/bug.txtar is a copy of the failure.
func newOlderStory(t *testing.T, bug int, moreFaults string) *story {
	s := newStory(t, machineStore, bug, moreFaults)
	s.expect(machineStore.bugs[bug].name, "save DIR/bug.txtar -o DIR/open/", 0, "bug.txtar")
	edit := restamp(harness.Simulator - 1)
	for _, name := range []string{"bug.txtar", "open/bug.txtar", "cases/bug.txtar"} {
		s.edit(name, edit.pattern, edit.replacement)
	}
	return s
}

func (s *story) read(name string) string {
	text, err := os.ReadFile(filepath.Join(s.dir, name))
	if err != nil {
		s.Fatal(err)
	}
	return string(text)
}

const (
	ofEarlierSchism = "it was saved by an earlier schism, which may be why its run differs$"
	notReproduced   = "no verdict: not reproduced since schism changed; that does not show a fix"
)

func TestPassingCaseOfAnotherSimulatorIsJudgedByItsVerdict(t *testing.T) {
	s := newOlderStory(t, 0, "")
	s.expect("", "replay DIR/cases --strict", 0, "passed: .*"+ofEarlierSchism)
	s.expect("", "ci store/calm --strict"+storyFlags, 0, "has saved 1 case whose run now differs")
	s.expect("unsynced", "replay DIR/cases --strict", 1, "linearizability is back; "+ofEarlierSchism)
	s.expect("renamed", "replay DIR/cases --strict", 3, "weakened: ")

	s.expect("", "save store/calm -o DIR/calm.txtar", 0, "clean")
	s.edit("calm.txtar", "^digest .*", "digest 0123456789abcdef")
	s.expect("", "replay DIR/calm.txtar", 4, ": stale: ")
	later := restamp(harness.Simulator + 1)
	s.edit("calm.txtar", later.pattern, later.replacement)
	s.expect("", "replay DIR/calm.txtar --strict", 0, "passed: it was saved by a later schism")
	s.expect("", "run DIR/calm.txtar", 0, "it was saved by a later schism")
}

func TestFailureOfAnotherSimulatorIsNeverFixed(t *testing.T) {
	s := newOlderStory(t, 1, "")
	ci := "ci store/calm" + strings.Replace(storyFlags, "DIR/cases", "DIR/open", 1)
	s.expect("forgets", "replay DIR/bug.txtar", 1, "still fails: linearizability; "+ofEarlierSchism)
	s.expect("forgets", "run DIR/bug.txtar", 1, ofEarlierSchism)
	s.expect("forgets", "explain DIR/bug.txtar --prefixes 2 --runs 2", 1, ofEarlierSchism)
	s.expect("forgets", ci, 1, "still fails: linearizability")

	s.expect("", "replay DIR/bug.txtar", 3, notReproduced, "^save .* --guards linearizability$")
	s.expect("", "run DIR/bug.txtar", 3, "no verdict: its run lacks linearizability")
	s.expect("", ci, 3, "no verdict: bug\n *not reproduced since schism changed")

	s.edit("bug.txtar", "^expect .*", "expect other")
	s.expect("forgets", "replay DIR/bug.txtar", 1, "fails differently: linearizability instead of other; ")

	// Without its fault, only the original run of the case still fails.
	s.edit("open/bug.txtar", "^-- schedule --\n.*provoke.*", "-- schedule --")
	s.expect("forgets", "replay DIR/open/bug.txtar", 1, "still fails: linearizability, in a variant of the case; ")
	s.expect("forgets", ci, 1, "still fails: linearizability, in a variant")
	s.expect("forgets", "save DIR/open -o DIR/open", 3, "is not saved")
	s.edit("open/bug.txtar", "^expect .*", "expect other")
	s.expect("forgets", ci, 1, "fails differently: linearizability instead of other, in a variant")
}

func TestFailureWithItsDigestButAnotherResultIsNotFixed(t *testing.T) {
	s := newStory(t, machineStore, 1, "")
	s.edit("cases/bug.txtar", "^expect .*", "expect linearizability")
	s.expect("", "replay DIR/cases", 4, "no longer fails")
	s.edit("cases/bug.txtar", "^simulator .*", "simulator 0")
	s.expect("", "replay DIR/cases", 3, notReproduced)
}

func TestSaveOnlyRefreshesACaseOfAnotherSimulator(t *testing.T) {
	s := newOlderStory(t, 0, "")
	lasting := regexp.MustCompile(`(?m)^(expect|guards|needs|assumes|#) .*$|^-- original/(?s:.*)`)
	for name, words := range map[string]string{"bug.txtar": "unsynced", "cases/bug.txtar": ""} {
		s.edit(name, "^assumes .*", "# no run has that mark\nneeds mark unreached")
		before := lasting.FindAllString(s.read(name), -1)
		code := map[string]int{"cases/bug.txtar": 3}[name] // that mark weakens the regression case
		s.expect(words, "save DIR/"+name+" -o DIR/fresh.txtar", code, "fresh.txtar: ")
		fresh := s.read("fresh.txtar")
		after := lasting.FindAllString(fresh, -1)
		slices.Sort(before)
		slices.Sort(after)
		hasStamp := strings.Contains(fresh, fmt.Sprintf("\nsimulator %d\n", harness.Simulator))
		if !slices.Equal(before, after) || !hasStamp {
			t.Errorf("%s has the lines %q, and becomes\n%s", name, before, fresh)
		}
		if words != "" {
			s.expect(words, "replay DIR/fresh.txtar", 1, "exactly as saved")
		}
		os.Remove(filepath.Join(s.dir, "fresh.txtar"))
	}

	failure, regression := s.read("bug.txtar"), s.read("cases/bug.txtar")
	if err := os.WriteFile(filepath.Join(s.dir, "other.txtar"), []byte(regression), 0o644); err != nil {
		t.Fatal(err)
	}
	s.expect("", "save DIR/bug.txtar -o DIR/bug.txtar", 3,
		"is not saved.*"+notReproduced+".* --guards linearizability$")
	s.expect("unsynced", "save DIR/cases -o DIR/cases", 3, "is not saved.*linearizability is back")
	s.expect("", "save DIR/bug.txtar DIR/other.txtar -o DIR --guards exit:x", 2, "only one case file")
	if s.read("bug.txtar") != failure || s.read("cases/bug.txtar") != regression {
		t.Error("a case with another result has been changed")
	}
	s.expect("", "save DIR/bug.txtar -o DIR/bug.txtar --guards linearizability", 0, "guards against linearizability$")
	s.expect("", "replay DIR/bug.txtar --strict", 0, "passed: .*guards against linearizability$")
}

func TestEarlierFailureOfAnotherSimulator(t *testing.T) {
	setUpLives(t)
	s := newShop(t, t, revision{"forgets": true, "amnesia": true})
	file := s.find()
	s.must(restamp(harness.Simulator - 1).apply(file))

	for _, tt := range []struct {
		name string
		now  revision
		code int
		want string
	}{
		{"fixed or hidden", revision{"amnesia": true}, 3, ": " + notReproduced},
		{"excluded", revision{"forgets": true}, 0, ": excluded: "},
		{"known", revision{"forgets": true, "amnesia": true, "known": true}, 0, ": is a known finding now"},
		{"open", s.now, 1, ": still fails: linearizability; it was saved by an earlier schism"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			code, text := s.ci(s.orders, tt.now, 1)
			if got := conclusionOn(file, text); code != tt.code || !strings.HasPrefix(got, tt.want) {
				t.Errorf("got the exit code %d and the conclusion %q", code, got)
			}
		})
	}
}
