package build

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"schism/scenarios/tool/cachedir"
)

func TestBinaryStaysInTheCacheUntilItIsClosed(t *testing.T) {
	t.Setenv("SCHISM_CACHE", t.TempDir())
	cache, err := cachedir.Open(cachedir.Programs)
	if err != nil {
		t.Fatal(err)
	}
	storeStale := func() *Binary {
		b := &Binary{Name: "server"}
		file := filepath.Join(t.TempDir(), "program")
		err := errors.Join(os.WriteFile(file, []byte("runtime.simPassOn"), 0o666), b.store(file, cache))
		if err := errors.Join(err, os.Chtimes(b.File, time.Time{}, time.Now().AddDate(-1, 0, 0))); err != nil {
			t.Fatal(err)
		}
		return b
	}
	expectEntries := func(want int) {
		t.Helper()
		_, err := cachedir.Open(cachedir.Programs)
		if left, _ := os.ReadDir(cache); err != nil || len(left) != want {
			t.Errorf("got %v, %v, want %d entries", left, err, want)
		}
	}

	held := storeStale()
	storeStale().Close() // a second build of the same binary must leave the first one's lock
	expectEntries(1)
	held.Close()
	expectEntries(0)
}
