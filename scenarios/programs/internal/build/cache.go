package build

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

const (
	// maxUnused is the time after which an unused entry is removed from the cache, as in Go's build cache.
	maxUnused = 5 * 24 * time.Hour
	// maxUnusedSource replaces maxUnused for an earlier source, which no build can restore.
	maxUnusedSource = 30 * 24 * time.Hour
	// maxCacheSize bounds the binaries, sources and recordings in the cache before each build, in bytes.
	maxCacheSize = 4 << 30
)

// cacheEntry matches the names that this package creates in the cache.
var cacheEntry = regexp.MustCompile(`^build-\d+$|-[0-9a-f]{12}$`)

func hash(b []byte) string { return fmt.Sprintf("%.6x", sha256.Sum256(b)) }

// openCache returns the directory for binaries, and trims it.
func openCache() (string, error) {
	dir := os.Getenv("SCHISM_CACHE")
	if dir == "" {
		base, err := os.UserCacheDir()
		if err != nil {
			return "", fmt.Errorf("%w; set SCHISM_CACHE to a directory for binaries", err)
		}
		dir = filepath.Join(base, "schism")
	}
	dir, err := filepath.Abs(filepath.Join(dir, "programs"))
	if err != nil {
		return "", err
	}
	trim(dir, maxCacheSize)
	return dir, os.MkdirAll(dir, 0o777)
}

// trim removes the entries that were not used for maxUnused, and the least recently used files beyond maxSize bytes.
// It spares the binaries that any process still uses, since a hunt starts its binary again and again.
func trim(dir string, maxSize int64) {
	var all []fs.FileInfo
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if info, err := e.Info(); err == nil && cacheEntry.MatchString(e.Name()) {
			all = append(all, info)
		}
	}
	slices.SortFunc(all, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	var size int64
	for i, info := range all {
		if !info.IsDir() && (i == 0 || !os.SameFile(info, all[i-1])) { // the latest binary of a package has two names
			size += info.Size()
		}
		name := filepath.Join(dir, info.Name())
		limit := maxUnused
		if strings.HasPrefix(info.Name(), sourcePrefix) {
			limit = maxUnusedSource
		}
		switch isStale := time.Since(info.ModTime()) > limit; {
		case info.IsDir() && isStale:
			removeFolder(name)
		case !info.IsDir() && (isStale || size > maxSize):
			removeUnlessHeld(name)
		}
	}
}

// removeFolder renames a folder first, so that no build finds a part of it.
func removeFolder(name string) {
	doomed := filepath.Join(filepath.Dir(name), "removed-"+hash([]byte(name)))
	_ = os.Rename(name, doomed)
	_ = os.RemoveAll(doomed)
}

func removeUnlessHeld(name string) {
	f, err := os.Open(name)
	if err != nil {
		return
	}
	defer f.Close()
	if tryLockExclusive(f) && hasName(f, name) {
		_ = os.Remove(name)
	}
}

// hold marks a file as used, and keeps trim from removing it until the result is closed.
func hold(name string) (*os.File, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	lockShared(f)
	if !hasName(f, name) {
		f.Close()
		return nil, fmt.Errorf("%s was removed from the cache", name)
	}
	markUsed(name)
	return f, nil
}

// hasName reports whether the name still refers to f. Another process may have removed it before f was locked.
func hasName(f *os.File, name string) bool {
	opened, _ := f.Stat()
	named, _ := os.Stat(name)
	return os.SameFile(opened, named)
}

func markUsed(name string) { _ = os.Chtimes(name, time.Time{}, time.Now()) }

// reuse makes file another name of the latest binary in the cache, unless that is damaged. The go command reads only
// the start of a binary, and would take a truncated one for up to date. An intact one has a name with its hash.
func (b *Binary) reuse(latest, file string) {
	content, err := os.ReadFile(latest)
	if err != nil {
		return
	}
	if _, err := os.Stat(filepath.Join(filepath.Dir(latest), b.Name+"-"+hash(content))); err == nil {
		_ = os.Link(latest, file)
	}
}

// isDamaged reports whether the file with the given name exists, and differs from file, which has the given content.
func isDamaged(name, file string, content []byte) bool {
	stored, err := os.Stat(name)
	built, _ := os.Stat(file)
	if err != nil || os.SameFile(stored, built) {
		return false
	}
	found, _ := os.ReadFile(name)
	return !bytes.Equal(found, content)
}

// store checks a new binary, and gives it a name in the cache that depends on its content.
func (b *Binary) store(file, cache string) error {
	content, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	// Without the hooks, the program would run on the real machine.
	if !bytes.Contains(content, []byte("runtime.simPassOn")) {
		return errors.New("the go command has ignored the overlay; check GOFLAGS and GOROOT")
	}
	b.Hash = hash(content)
	b.File = filepath.Join(cache, b.Name+"-"+b.Hash)
	if isDamaged(b.File, file, content) {
		_ = os.Remove(b.File)
	}
	const tries = 3 // another process may remove the file before it is held
	for range tries {
		// A rename would replace a file that another process holds. It is only for file systems without links.
		if err := os.Link(file, b.File); err != nil && !os.IsExist(err) {
			_ = os.Rename(file, b.File)
		}
		b.lock, err = hold(b.File)
		if err == nil {
			break
		}
	}
	return err
}

// Close lets the cache remove b when it needs the space. So does the end of the process.
func (b *Binary) Close() { b.lock.Close() }

// Save writes a file into the cache beside b, where it stays for up to five days, and returns its path.
func (b *Binary) Save(name string, content []byte) (string, error) {
	file := filepath.Join(filepath.Dir(b.File), name+"-"+hash(content))
	return file, os.WriteFile(file, content, 0o666)
}

// replaceEntry writes a file of the cache, of which a concurrent reader sees all or nothing. Only the user can read it.
// The package wholefile would add an initializer to client programs, and so change the runs of their older cases.
func replaceEntry(name string, content []byte) error {
	draft, err := os.CreateTemp(filepath.Dir(name), "build-")
	if err != nil {
		return err
	}
	defer os.Remove(draft.Name())

	_, err = draft.Write(content)
	if err := errors.Join(err, draft.Close()); err != nil {
		return err
	}
	return os.Rename(draft.Name(), name)
}
