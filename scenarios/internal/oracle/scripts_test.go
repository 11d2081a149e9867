package oracle

import (
	"errors"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/scenarios/internal/oracle/internal/agreement"
	"schism/scenarios/internal/oracle/internal/script"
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

// knownCauses has a row for each script that differs. The rule accepts any notice for any difference, so without this
// table, a notice on TCP would excuse a new wrong answer.
var knownCauses = map[string]struct {
	// differences is their number in the first take, and notice a part of the notice that explains them.
	differences int
	notice      string
}{
	"z-split-major":       {1, "TCP backs off"},
	"e-split-minor":       {1, "TCP backs off"},
	"z-isolate":           {1, "TCP backs off"},
	"z-mute":              {1, "TCP backs off"},
	"z-link":              {1, "TCP backs off"},
	"z-long":              {4, "TCP backs off"},
	"e-long":              {4, "TCP backs off"},
	"z-deafen":            {2, "cannot hear them"},
	"z-empty-epoch":       {1, "first write of the new epoch"},
	"z-wipe":              {1, "first write of the new epoch"},
	"e-restart":           {1, "rejoined a quorum"},
	"e-learner-unhealthy": {1, "learner counts as a voter"},
	"e-wipe":              {3, "empty disk"},
	"e-wipe-one":          {2, "empty disk"},
	"z-grow-empty":        {1, "began with a list of one"},
	"z-grow-spares":       {1, "began with a list of one"},
}

// drawnCauses lists the notices that may explain a difference in a drawn script.
var drawnCauses = []string{"its leader lacks an entry that it has applied", "election between equal histories"}

func isDrawn(name string) bool { return strings.Contains(name, "-drawn-") }

func expectKnownCause(t *testing.T, name string, f agreement.Finding) {
	t.Helper()
	notices := strings.Join(f.Notices, "\n")
	isGiven := func(cause string) bool { return strings.Contains(notices, cause) }
	if isDrawn(name) {
		if !slices.ContainsFunc(drawnCauses, isGiven) {
			t.Errorf("drawnCauses explains none of %q; the notices are %q", f.Differences, f.Notices)
		}
		return
	}

	want := knownCauses[name]
	if len(f.Differences) != want.differences || !isGiven(want.notice) {
		t.Errorf("knownCauses has %+v, but the differences are %q, and the notices %q", want, f.Differences, f.Notices)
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
	page := readText(t, "../../../docs/guides/quorums.md")
	commands := regexp.MustCompile(`(?m)^schism run ((?:etcd|zookeeper)/.*)`).FindAllStringSubmatch(page, -1)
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
