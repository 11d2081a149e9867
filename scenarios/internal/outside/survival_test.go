//go:build expensive

package outside

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

var survival = flag.Bool("schism.survival", false, "measure how many regression cases survive harmless changes")

// leaseSwitches are edits of the lease guest: bugs and harmless changes, each behind a switch.
var leaseSwitches = [][2]string{
	{"const leaseMax =", "var On map[string]bool\n\nconst leaseMax ="},
	{"&& !s.late {", `&& !On["a leader outlives its lease"] {`},
	{"n := (len(s.acks) - 1) / 2", `n := (len(s.acks) - 1) / 2
		if On["a minority is a quorum"] && n > 0 { n++ }`},
	{"if m.state.newer(&s.next) {",
		`if m.state.newer(&s.next) && (from == s.id || !On["a leader keeps its own state"]) {`},
	{"out.Sync(0)\n\tout.SendSafe(", `send := out.Send
		if !On["writes are not synced"] { out.Sync(0); send = out.SendSafe }
		send(`},
	{"case !r.Op.Put:", `case !r.Op.Put && On["reads see uncommitted writes"]:
		out.Send(r.Client, r.Answer(s.next.Data[r.Op.Key]))
	case !r.Op.Put:`},

	{"s.claim(now, out)\n\tout.SetTimer(0, s.lease/4, s.lease/4)", `s.claim(now, out)
		beat := s.lease / 4
		if On["heartbeat"] { beat = s.lease / 5 }
		out.SetTimer(0, beat, beat)`},
	{"200*time.Millisecond, leaseMax)", `200*time.Millisecond, leaseMax)
		if On["timeout"] { lease = lease * 112 / 100 }`},
	{"case sim.Start:", `case sim.Start:
		for _, n := range s.servers {
			if On["message"] { out.Send(n, &message{kind: "Hello", reign: 1}) }
		}`},
}

// TestRegressionCasesSurviveHarmlessChanges runs testdata/survival_test.go in a copy of the etcd guest, beside a copy
// of the lease guest with switches.
func TestRegressionCasesSurviveHarmlessChanges(t *testing.T) {
	if !*survival {
		t.Skip("takes three minutes: make survival")
	}
	dir := t.TempDir()
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for to, from := range map[string]string{".": "../../hosted/etcdraft", "lease": "../../testdata/guests/lease"} {
		if err := os.CopyFS(filepath.Join(dir, to), os.DirFS(from)); err != nil {
			t.Fatal(err)
		}
	}
	copyEdited(t, "testdata/survival_test.go", filepath.Join(dir, "survival_test.go"))
	copyEdited(t, "../../testdata/guests/lease/lease.go", filepath.Join(dir, "lease/lease.go"), leaseSwitches...)
	copyEdited(t, "../../hosted/etcdraft/go.mod", filepath.Join(dir, "go.mod"), [2]string{"../../..", `"` + root + `"`})
	c := exec.Command("go", "test", "-vet=off", "-timeout=0", "-v", "-run", "^TestSurvival$", ".")
	c.Dir, c.Env = dir, append(os.Environ(), "GOWORK=off", "GOFLAGS=", "GOGC=400", "TMPDIR="+t.TempDir())
	out, err := c.CombinedOutput()
	if t.Logf("%s", out); err != nil || !strings.Contains(string(out), "--- PASS: TestSurvival") {
		t.Fatalf("the test has not passed: %v", err)
	}
}

// copyEdited copies a file, and replaces the first text of each edit, which must occur once, by the second.
func copyEdited(t *testing.T, from, to string, edits ...[2]string) {
	t.Helper()
	data, err := os.ReadFile(from)
	if err != nil {
		t.Fatal(err)
	}
	text := string(data)
	for _, e := range edits {
		if n := strings.Count(text, e[0]); n != 1 {
			t.Fatalf("%s has %q %d times", from, e[0], n)
		}
		text = strings.Replace(text, e[0], e[1], 1)
	}
	if err := os.WriteFile(to, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}
