package scenarios

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/systemtest/toys"
)

func TestLongHuntsOfATableReportProgress(t *testing.T) {
	var out strings.Builder
	p := tableProgress{w: &out, test: "TestX", scenarios: 5}
	for i, seconds := range []time.Duration{4, 10, 15, 25, 60} {
		p.report(p.start.Add(seconds*time.Second), i+1, 20*(i+1))
	}
	const want = "schism: TestX: 40 runs, 4.0 runs/s, 2 of 5 scenarios\n" +
		"schism: TestX: 80 runs, 3.2 runs/s, 4 of 5 scenarios\n"
	if out.String() != want {
		t.Errorf("got\n%swant\n%s", &out, want)
	}
}

func TestMistakeInAVariableIsReportedOnceForATable(t *testing.T) {
	if os.Getenv("HUNT_EACH") != "" {
		HuntEach(t, Table{Must("raft/kv/calm"), Must("zab/zk/calm")}, WithSeeds(Seeds{First: 1, Last: 2}))
		return
	}
	for variable, want := range map[string]string{
		"SCHISM_SEED=x": "want a range", "SCHISM_CASE=absent.txtar": "absent.txtar", "SCHISM_SEEDS=7": "is one seed",
		"SCHISM_RUN=7": "did you mean SCHISM_RUNS?",
	} {
		cmd := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), "HUNT_EACH=1", variable)
		cmd.Dir = t.TempDir() // it has no saved cases to run
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState == nil {
			t.Skip(err)
		}
		if strings.Count(string(out), want) != 1 {
			t.Errorf("%s: want %q once in:\n%s", variable, want, out)
		}
	}
}

func TestSubtestsPrintTheStepsOfOneBugOnce(t *testing.T) {
	table := &tableHunt{saved: make(map[string]*ResultFailure)}
	for _, tt := range []struct{ scenario, violation, want string }{
		{"a", "bug", "\npicture  "},
		{"b", "bug", "\nsteps    see the similar failure of a\nreplay "},
		{"c", "other", "\npicture  "},
	} {
		s := toys.Dictated(tt.scenario, &tt.violation)
		f := &corpus.Failure{Report: s.Run(1, Options{}), Package: "p", Test: "T"}
		f.Keep(0, t.TempDir())
		if text := table.addFailure(s, f); f.File == "" || !strings.Contains(text, tt.want) {
			t.Errorf("%s: want %q in\n%s", tt.scenario, tt.want, text)
		}
	}
}

// The pages and logs of a case are private only if the case is in the temporary folder.
func TestHuntSavesInTheTemporaryFolderByDefault(t *testing.T) {
	if got := new(testHunt).artifacts(); got != os.TempDir() {
		t.Errorf("got %s, want %s", got, os.TempDir())
	}
}
