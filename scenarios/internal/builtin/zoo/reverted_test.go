//go:build expensive

package zoo

import (
	"cmp"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"schism/cmd/schism/mutation"
)

// reverts lists cases of the corpus with edits that revert their fixes. Each edit is an old and a new text, in which
// REVERTED is the condition that this fix is reverted.
var reverts = []struct {
	name, file string
	edits      [][2]string
}{
	{"etcd-crowd-105448", "checker/availability_lag.go",
		[][2]string{{"in.Received(); p != 0", "in.Received(); p != 0 && !REVERTED"}}},
	{"raft-kv-core-109518", "checker/obligation.go",
		[][2]string{{"	until = min(v.Now(), ", `if REVERTED && o.id == "liveness-leader" { t.Timely = t.Healthy }
			until = min(v.Now(), `}}},
	{"raft-kv-swarm-101033", "checker/availability_monitor.go", [][2]string{
		{"healthyLeader() bool {", "healthyLeader() bool { if REVERTED { return s.leader != 0 };"},
		{"serving() ServerSet {", "serving() ServerSet { if REVERTED { return s.core.servers };"}}},
	{"raft-kv-swarm-106255", "scenarios/internal/builtin/raftkv/system.go",
		[][2]string{{"a.Answer.Usual += k.heartbeat", "if !REVERTED { a.Answer.Usual += k.heartbeat }"}}},
}

func revertNumber(i int) string { return strconv.Itoa(len(slips) + len(breaches) + 1 + i) }

// addReverts adds the reverted fixes to the sources.
func addReverts(t *testing.T, sources map[string]string) {
	for i, r := range reverts {
		text := cmp.Or(sources[r.file], readSource(t, r.file))
		for _, edit := range r.edits {
			if !strings.Contains(text, edit[0]) {
				t.Fatalf("%s has no %q", r.file, edit[0])
			}
			text = strings.Replace(text, edit[0], edit[1], 1)
		}
		sources[r.file] = strings.ReplaceAll(text, "REVERTED", "mutated("+revertNumber(i)+")")
	}
}

// TestCasesFailWithoutTheirFixes checks that cases of false alarms still reach the situation for which they were saved.
func TestCasesFailWithoutTheirFixes(t *testing.T) {
	binary := buildPlanted(t, t.TempDir())
	for i, r := range reverts {
		replay := exec.Command(binary, "../../../testdata/cases/"+r.name+".txtar")
		replay.Env = append(os.Environ(), mutation.Switch+"="+revertNumber(i))
		if out, err := replay.CombinedOutput(); err != nil || !strings.HasPrefix(string(out), "regression: ") {
			t.Errorf("%s does not fail without its fix: %v\n%s", r.name, err, out)
		}
	}
}
