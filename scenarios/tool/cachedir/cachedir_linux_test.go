package cachedir

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestAllPartsShareOneLimit(t *testing.T) {
	root := t.TempDir()
	path := func(name string) string { return filepath.Join(root, strings.ReplaceAll(name, "#", Hash(nil))) }
	for _, e := range []struct {
		name, inside string
		age          time.Duration
	}{
		{"programs/new-#", "", time.Hour},
		{"replays/run-#.logs", "n1.log", 2 * time.Hour},
		{"commands/test-#", "", 3 * time.Hour},
		{"commands/build-1", "running", 4 * time.Hour},
		{"programs/overlay-#", "os.go", 5 * time.Hour},
		{"programs/source-#", "", 2 * maxUnused},
		{"programs/stale-#", "", 2 * maxUnused},
		{"commands/foreign", "", 2 * maxUnused},
	} {
		file := filepath.Join(path(e.name), e.inside)
		err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o777), os.WriteFile(file, []byte{1}, 0o666),
			os.Chtimes(path(e.name), time.Time{}, time.Now().Add(-e.age)))
		if err != nil {
			t.Fatal(err)
		}
	}
	held, err := Hold(path("programs/new-#"))
	if err := errors.Join(err, os.Link(path("programs/new-#"), path("programs/latest-#"))); err != nil {
		t.Fatal(err)
	}
	expect := func(maxSize int64, want string) {
		t.Helper()
		trim(root, maxSize)
		names, _ := filepath.Glob(path("*/*"))
		for i := range names {
			names[i], _, _ = strings.Cut(filepath.Base(names[i]), "-")
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("room for %d files: got %q, want %q", maxSize, got, want)
		}
	}

	expect(100, "build foreign test latest new overlay source run")
	expect(2, "build foreign latest new overlay run")
	expect(0, "build foreign latest new overlay")
	held.Close()
	expect(0, "build foreign overlay")
}

func TestNewAndExistingPartsArePrivate(t *testing.T) {
	root := t.TempDir()
	t.Setenv("SCHISM_CACHE", root)
	if err := os.Mkdir(filepath.Join(root, string(Programs)), 0o755); err != nil {
		t.Fatal(err)
	}
	for _, part := range []Part{Programs, Commands} {
		dir, err := Open(part)
		if err != nil {
			t.Fatal(err)
		}
		if info, err := os.Stat(dir); err != nil || info.Mode().Perm() != 0o700 {
			t.Errorf("%s is not private: %v", part, err)
		}
	}
}

func TestErrorAboutTheFolderNamesTheVariable(t *testing.T) {
	t.Setenv("SCHISM_CACHE", filepath.Join(os.DevNull, "cache"))
	if _, err := Open(Programs); err == nil || !strings.Contains(err.Error(), "SCHISM_CACHE") {
		t.Errorf("got %v", err)
	}
}
