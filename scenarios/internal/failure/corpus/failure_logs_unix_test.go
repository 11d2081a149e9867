//go:build unix

package corpus

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"schism/scenarios/harness"
)

func loggedRun(text string) *harness.Report {
	return &harness.Report{Attachments: map[string]*bytes.Buffer{"n1.log": bytes.NewBufferString(text)}}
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
		if got, err := writeAttachments(loggedRun(step.text), step.file); got != step.want {
			t.Errorf("%+v: got %q and the error %v", step, got, err)
		}
	}
}

func TestOnlyThePrivateFolderGetsRecordings(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	t.Chdir(t.TempDir())
	r := loggedRun("one")
	r.Attachments["n1-1.steps"] = bytes.NewBufferString("input")
	for _, tt := range []struct {
		name, file string
		want       bool
	}{
		{"artifacts", "a.txtar", false},
		{"testdata", "testdata/cases/b.txtar", true},
		{"temporary folder", filepath.Join(os.TempDir(), "c.txtar"), true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir, err := writeAttachments(r, tt.file)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := os.Stat(filepath.Join(dir, "n1-1.steps")); (err == nil) != tt.want {
				t.Errorf("got the error %v, want a recording: %v", err, tt.want)
			}
		})
	}
}
