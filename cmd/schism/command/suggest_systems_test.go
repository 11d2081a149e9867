package command

import (
	"io"
	"strings"
	"testing"

	"schism/scenarios"
)

// errorOfLine runs a command line on a table, and returns the text of its error, or "".
func errorOfLine(table scenarios.Table, line string) string {
	root := newProgram(table, "schism").newRoot()
	root.SetArgs(strings.Fields(line))
	root.SetOut(io.Discard)
	if err := root.Execute(); err != nil {
		return err.Error()
	}
	return ""
}

func TestNameOfASystemLeadsToACommandThatWorks(t *testing.T) {
	tests := []struct{ line, advised string }{
		{"run raft", "run raft/kv/calm"},
		{"run zab", "run zab/zk/calm"},
		{"run etcd", "run etcd/defaults"},
		{"run etcd/calm", "run etcd/defaults"},
		{"run zookeeper", "run zookeeper/defaults"},
		{"run ZooKeeper", "run zookeeper/defaults"},
		{"compare raft zab", "run compare/split-2-3"},
		{"compare etcd zookeeper calm", "run compare/calm"},
	}
	for _, test := range tests {
		t.Run(test.line, func(t *testing.T) {
			if got := errorOfLine(scenarios.All, test.line); !strings.HasSuffix(got, " "+test.advised) {
				t.Errorf("got %q, want the advice %q", got, test.advised)
			}
			if got := errorOfLine(scenarios.All, test.advised); got != "" {
				t.Errorf("the advised command fails: %s", got)
			}
			if got := errorOfLine(cells(), test.line); got == "" || strings.Contains(got, "use:") {
				t.Errorf("with a user's table, got %q, want an error without that advice", got)
			}
		})
	}
}
