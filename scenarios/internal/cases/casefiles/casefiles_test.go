package casefiles

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestListLeavesOutHiddenAndOtherFiles(t *testing.T) {
	dir := t.TempDir()
	for name := range strings.FieldsSeq("b.TXTAR a.txtar .#a.txtar ._a.txtar #a.txtar# a.txtar~ notes.txt") {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	files, err := List(dir)
	got := strings.ReplaceAll(fmt.Sprint(files, err), dir+string(filepath.Separator), "")
	if got != "[a.txtar b.TXTAR] <nil>" {
		t.Error(got)
	}
}

func TestFilesInUTF16AreReadAndRecognized(t *testing.T) {
	const plain = "title\n-- case --\nseed 1\n"
	wide := "\xff\xfe" + strings.Join(strings.Split(plain, ""), "\x00") + "\x00"
	file := filepath.Join(t.TempDir(), "a.txt")
	if err := os.WriteFile(file, []byte(wide), 0o666); err != nil {
		t.Fatal(err)
	}

	if got, err := Read(file); err != nil || string(got) != plain {
		t.Errorf("got %q, %v", got, err)
	}
	if skipped := ListSkipped(filepath.Dir(file)); len(skipped) != 1 {
		t.Errorf("skipped %v, want the misnamed case", skipped)
	}
}
