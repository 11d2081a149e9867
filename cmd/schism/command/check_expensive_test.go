//go:build expensive

package command

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"schism/checker"
)

// TestCheckKnowsPorcupinesFiles judges the histories in porcupine's own module: 102 logs of Jepsen about etcd, and six
// histories of a store. The cluster of log 95 did not start, so that the log is empty.
func TestCheckKnowsPorcupinesFiles(t *testing.T) {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/anishathalye/porcupine").Output()
	if err != nil {
		t.Skip("the source of porcupine is not here")
	}
	data := filepath.Join(strings.TrimSpace(string(dir)), "test_data")
	var logs, stores []string
	want := make(map[string]checker.Verdict)
	for i := range 103 {
		file := filepath.Join(data, "jepsen", fmt.Sprintf("etcd_%03d.log", i))
		logs = append(logs, file)
		want[file] = checker.Invalid
		if slices.Contains(linearizableLogs, i) {
			want[file] = checker.Valid
		}
	}
	want[logs[95]] = checker.Unknown
	for _, clients := range []string{"c01", "c10", "c50"} {
		ok, bad := filepath.Join(data, "kv", clients+"-ok.txt"), filepath.Join(data, "kv", clients+"-bad.txt")
		stores = append(stores, ok, bad)
		want[ok] = checker.Valid
		want[bad] = checker.Invalid
	}
	expectVerdicts(t, append(logs, "--model", "cas-register"), want)
	expectVerdicts(t, append(stores, "--model", "kv"), want)
}
