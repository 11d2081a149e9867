//go:build expensive

package systemtest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"schism/scenarios"
)

// TestWorkloadsCanBeEditedByHand respells the workload of a case, and then adds wrong lines to it.
func TestWorkloadsCanBeEditedByHand(t *testing.T) {
	for _, name := range []string{"raft/kv/calm", "zab/zk/calm", "etcd/bank"} {
		saved, err := scenarios.CaseOf(scenarios.Must(name), 1)
		if err != nil {
			t.Fatal(err)
		}
		workload := saved.Workload.String()
		before, after, _ := strings.Cut(string(saved.Text()), workload)
		run := func(workload string) (*scenarios.Report, error) {
			c, err := scenarios.ParseCase([]byte(before + workload + after))
			if err != nil {
				t.Fatal(err)
			}
			return c.Run(scenarios.Options{})
		}
		workload = regexp.MustCompile(`(?m)^(c\d+ [\d.]+)ms`).ReplaceAllString(workload, "$1 ms")
		workload = "# edited\n\n" + strings.ReplaceAll(workload, "\n", " # a comment\n")
		if r, err := run(workload); err != nil || r.Digest != saved.Digest {
			t.Errorf("%s: the respelled workload gives another run: %v", name, err)
		}
		want := fmt.Sprintf("line %d: workload: ", strings.Count(before+workload, "\n")+1)
		for _, wrong := range []string{"C1 5ms got x", "c2 soon get x", "c99 5ms get x"} {
			if _, err := run(workload + wrong + "\n"); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %q: got %v, want %q", name, wrong, err, want)
			}
		}
	}
}
