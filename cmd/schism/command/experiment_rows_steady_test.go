package command

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"schism/scenarios"
)

func TestSettingAppliesToTheScenariosThatHaveIt(t *testing.T) {
	hunt := "hunt raft/kv/calm zab/zk/calm --servers=3 --seeds=1 --set no-pre-vote=true --json --shard=1/1 --set "
	code, object, stderr := Execute(t.Context(), scenarios.All, strings.Fields(hunt+"tick=200ms")...)
	if code != 0 || !strings.Contains(object, `"runs":2,`) || !strings.Contains(stderr, "tick does not exist in") {
		t.Errorf("exit code %d: %s", code, stderr)
	}
	code, _, stderr = Execute(t.Context(), scenarios.All, "merge", writeFileIn(t, "shard.json", object))
	if code != 0 {
		t.Errorf("merge: exit code %d: %s", code, stderr)
	}
	code, _, stderr = Execute(t.Context(), scenarios.All, strings.Fields(hunt+"tock=1s")...)
	if code != 2 || !strings.Contains(stderr, `there is no setting "tock"`) {
		t.Errorf("exit code %d: %s", code, stderr)
	}
}

func TestHuntAndItsPageHaveEveryRow(t *testing.T) {
	dir := t.TempDir()
	_, out, _ := Execute(t.Context(), scenarios.All, "hunt", "raft/kv/calm", "--servers=3", "--seeds=1-2",
		"--artifacts", dir, "--faults=2s crash leader for 1s", "--faults=1s crash n1; 2s call put x 1",
		"--faults=2s call get x",
		"--faults=1s crash {n1 n2} forever", "--faults=2s crash {n2 n3} forever")
	for _, want := range []string{`for 1s\] +\d`, `put x 1\] \* +\d`, `get x\] \* +0s +0s `, `\n\* only the script's`} {
		if !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("want %s in\n%s", want, out)
		}
	}

	page, _ := os.ReadFile(filepath.Join(dir, "index.html"))
	for _, want := range []string{"longest time between two answered writes", "put x 1] *</td><td>",
		"{n1 n2} forever] and raft/kv/calm [2s crash"} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	if strings.Count(string(page), `"total">2 of 2 runs without a verdict, see finding 1`) != 2 {
		t.Errorf("the rows without a verdict are not called so:\n%s", page)
	}
}
