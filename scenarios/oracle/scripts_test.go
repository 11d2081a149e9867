package oracle

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/scenarios/oracle/internal/agreement"
	"schism/scenarios/oracle/internal/script"
)

const ownScripts = "testdata/scripts.txt"

var scriptsFile = flag.String("schism.scripts", ownScripts, "the `file` of recorded scripts to play to the models")

func readText(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(string(text), "\r\n", "\n")
}

func readScripts(t *testing.T, file string) []script.Script {
	t.Helper()
	all, err := script.ParseFile(readText(t, file))
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func readRecording(t *testing.T, file string, s script.Script) script.Recording {
	t.Helper()
	r, err := s.Recording(readText(t, script.RecordingFile(file, s.Name)))
	if err != nil {
		t.Fatalf("%v; run: make record SCRIPTS=%s", err, s.Name)
	}
	return r
}

// examine plays both takes to the model. With -v, it prints both sides.
func examine(t *testing.T, s script.Script, r script.Recording) (findings [2]agreement.Finding) {
	t.Helper()
	for i, take := range r.Takes {
		run, err := agreement.Play(s, take)
		if err != nil {
			t.Fatal(err)
		}
		f := agreement.Examine(s, take, run)
		findings[i] = f

		t.Logf("take %d: %s", i+1, run.Command)
		if testing.Verbose() {
			t.Logf("%s, harm %+v\n%v", r.Release, f.Harm, take)
			t.Logf("model, %v %s\n%v%s", f.Verdict, run.Report.ID(), run.Events,
				strings.Join(slices.Concat(f.Differences, f.Notices), "\n"))
		}
	}
	return findings
}

func TestRecordedScripts(t *testing.T) {
	all := readScripts(t, *scriptsFile)
	counts := map[agreement.Standing]int{}
	var releases []string
	for _, s := range all {
		t.Run(s.Name, func(t *testing.T) {
			r := readRecording(t, *scriptsFile, s)
			standing, err := agreement.Judge(examine(t, s, r))
			t.Log(s.Name, standing)
			if err != nil {
				t.Error(err)
			}
			counts[standing]++
			releases = append(releases, r.Release)
		})
	}

	played := len(releases)
	slices.Sort(releases)
	summary := fmt.Sprintf("Of %d scripts recorded on %s, the models agree with both real runs in %d, "+
		"with one of them in %d, and with neither in %d.", played, strings.Join(slices.Compact(releases), " and "),
		counts[agreement.Agrees], counts[agreement.Varies], counts[agreement.Differs])
	t.Log(summary)

	const page = "../../docs/contributing/testing.md"
	manual := strings.Join(strings.Fields(readText(t, page)), " ")
	if played == len(all) && *scriptsFile == ownScripts && !strings.Contains(manual, summary) {
		t.Errorf("%s lacks that sentence", page)
	}
}

func TestEachRecordingHasAPlayableScript(t *testing.T) {
	files, _ := filepath.Glob(script.RecordingFile(ownScripts, "*"))
	for _, s := range readScripts(t, ownScripts) {
		if _, err := s.Lines(); err != nil {
			t.Errorf("%s: %v", s.Name, err)
		}
		files = slices.DeleteFunc(files, func(f string) bool { return filepath.Base(f) == s.Name+".txt" })
	}
	if len(files) > 0 {
		t.Errorf("these recordings have no script: %v", files)
	}
}

func TestCommandsOnQuorumsAreRecordedOrUnplayable(t *testing.T) {
	all := readScripts(t, ownScripts)
	page := readText(t, "../../docs/guides/quorums.md")
	commands := regexp.MustCompile(`(?m)^schism run (.*)`).FindAllStringSubmatch(page, -1)
	if len(commands) == 0 {
		t.Fatal("the page has no commands")
	}

	for _, m := range commands {
		s, err := script.Parse(m[1])
		if err == nil {
			_, err = s.Lines()
		}
		switch {
		case errors.Is(err, script.ErrUnplayable):
			t.Log(err)
		case err != nil:
			t.Errorf("%s: %v", m[0], err)
		case !slices.ContainsFunc(all, func(other script.Script) bool { return other.String() == s.String() }):
			t.Errorf("add this command to %s, and run make record SCRIPTS=-missing:\n%s", ownScripts, m[1])
		}
	}
}
