//go:build unix

package corpus_test

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"schism/scenarios"
	"schism/scenarios/internal/failure/corpus"
)

func loggedRun(text string) *scenarios.Report {
	return &scenarios.Report{Attachments: map[string]*bytes.Buffer{"n1.log": bytes.NewBufferString(text)}}
}

func TestTemporaryFilesArePrivateAndDoNotPileUp(t *testing.T) {
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	var rounds [2][]string
	for i := range rounds {
		f := &scenarios.Failure{Report: scenarios.Must("raft/kv/canary").Run(1, scenarios.Options{})}
		f.Keep(0, temp)
		saved := &scenarios.CorpusCase{File: f.File, Case: corpus.KeptCase(f)}
		logs, err := saved.Review().WriteLogs(loggedRun("PASSWORD=marmalade"))
		if err != nil || logs == "" || f.Picture == "" ||
			scenarios.SaveIndex(&scenarios.Result{Title: "TestStore"}, temp) != nil {
			t.Fatalf("a file is missing: %v\n%s", err, f)
		}

		_ = filepath.Walk(temp, func(path string, info fs.FileInfo, _ error) error {
			if filepath.Dir(path) == temp && info.Mode().Perm()&0o077 != 0 {
				t.Errorf("other users can read %s", path)
			}
			rounds[i] = append(rounds[i], path)
			return nil
		})
	}

	if !slices.Equal(rounds[0], rounds[1]) {
		t.Errorf("the same failure leaves %q, and then %q", rounds[0], rounds[1])
	}
}

func TestOnlyEqualRunsShareTheirLogs(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	t.Chdir(t.TempDir())
	for _, step := range []struct{ file, text, want string }{
		{"a.txtar", "one", "a.logs"},
		{"a.txtar", "two", "a.2.logs"},
		{"a.txtar", "one", "a.logs"},
		{"testdata/cases/a.txtar", "one", filepath.Join(os.TempDir(), "schism-private", "a.logs")},
	} {
		if got, err := corpus.WriteAttachments(loggedRun(step.text), step.file); got != step.want {
			t.Errorf("%+v: got %q and the error %v", step, got, err)
		}
	}
}
