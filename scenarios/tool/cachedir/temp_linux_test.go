package cachedir

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestTempFolderAvoidsNamesThatAreNotPrivate(t *testing.T) {
	target := t.TempDir()
	t.Setenv("TMPDIR", t.TempDir())
	first := filepath.Join(os.TempDir(), tempName)
	err := errors.Join(os.Mkdir(first, 0o755), os.Chmod(first, 0o755), os.Chmod(target, 0o700),
		os.Symlink(target, first+"-2"))
	if err != nil {
		t.Fatal(err)
	}

	for range 2 {
		if dir, err := OpenTemp(); dir != first+"-3" {
			t.Errorf("got the folder %q and the error %v", dir, err)
		}
	}
}

func TestTempFolderKeepsOnlyItsLatestEntries(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	dir, err := OpenTemp()
	if err != nil {
		t.Fatal(err)
	}
	add := func(name string, size int64, age time.Duration) {
		logs := filepath.Join(dir, name)
		file := filepath.Join(logs, "n1.log")
		err := errors.Join(os.Mkdir(logs, 0o777), os.WriteFile(file, nil, 0o666), os.Truncate(file, size),
			os.Chtimes(logs, time.Time{}, time.Now().Add(-age)))
		if err != nil {
			t.Fatal(err)
		}
	}

	add("new.logs", maxTempSize/2, time.Minute)
	for name, age := range map[string]time.Duration{"stale.logs": maxUnused + time.Hour, "build-1.logs": time.Hour} {
		size := int64(maxTempSize/2 + 1)
		if age > maxUnused {
			size = 1
		}
		add(name, size, age)
		_, err := OpenTemp()
		if left, _ := os.ReadDir(dir); err != nil || len(left) != 1 || left[0].Name() != "new.logs" {
			t.Errorf("with %s, the folder has %v, and the error is %v", name, left, err)
		}
	}
}
