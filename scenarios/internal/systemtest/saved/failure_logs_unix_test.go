//go:build expensive && unix

package saved

import (
	"bytes"
	"io/fs"
	"path/filepath"
	"slices"
	"testing"

	"schism/scenarios"
	"schism/scenarios/internal/failure/corpus"
)

func TestTemporaryFilesArePrivateAndDoNotPileUp(t *testing.T) {
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	var rounds [2][]string
	for i := range rounds {
		f := &corpus.Failure{Report: scenarios.Must("raft/kv/canary").Run(1, scenarios.Options{})}
		f.Keep(0, temp)
		saved := &scenarios.CorpusCase{File: f.File, Case: must(scenarios.ReadCase(f.File))}
		logged := map[string]*bytes.Buffer{"n1.log": bytes.NewBufferString("PASSWORD=marmalade")}
		logs, err := saved.Review().WriteLogs(&scenarios.Report{Attachments: logged})
		if err != nil || logs == "" || f.Picture == "" ||
			corpus.SaveIndex(&scenarios.Result{Title: "TestStore"}, temp) != nil {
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
