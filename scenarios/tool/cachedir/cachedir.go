// Package cachedir manages the folder for the files that schism keeps without being asked. Only the user can read
// them, and all but the engines share one limit on their size. It is for schism's own packages only.
package cachedir

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Part is a folder of the cache. The name of each entry in it must end with a hyphen and a [Hash], which an extension
// may follow, or be that of a temporary file with the pattern [Draft]. Entries with other names are never removed.
type Part string

// The parts of the cache.
const (
	// Programs holds the simulated programs and their sources.
	Programs Part = "programs"
	// Commands holds the binaries to which the installed command passes its calls.
	Commands Part = "commands"
	// Replays holds the logs and files of the failing runs of existing tests.
	Replays Part = "replays"
	// Engines holds the programs that run in pages, one file for each folder with schism's source. Only their number is
	// bounded, and they do not expire, since a binary whose source is gone cannot build its engine again.
	Engines Part = "engines"
)

const (
	// Draft is the pattern for temporary files and folders in the cache.
	Draft = "build-"
	// SourcePrefix begins the names of the entries about earlier sources.
	SourcePrefix = "source-"
)

const (
	// maxUnused is the time after which an unused entry is removed from the cache, as in Go's build cache.
	maxUnused = 5 * 24 * time.Hour
	// maxUnusedSource replaces maxUnused for an earlier source, which no build can restore.
	maxUnusedSource = 30 * 24 * time.Hour
	// maxCacheSize bounds the sum of all parts but Engines whenever a part is opened, in bytes.
	maxCacheSize = 4 << 30
	// maxEngines bounds the entries of Engines at the same moments.
	maxEngines = 8
)

// entryName matches the names of entries, without an extension.
var entryName = regexp.MustCompile(`^build-\d+$|-[0-9a-f]{12}$`)

// Hash returns the 12 hexadecimal digits that stand for b in the name of an entry.
func Hash(b []byte) string { return fmt.Sprintf("%.6x", sha256.Sum256(b)) }

// Open trims the whole cache, and returns the absolute path of a part.
func Open(part Part) (string, error) {
	dir, err := Path(part)
	if err != nil {
		return "", err
	}
	trim(filepath.Dir(dir), maxCacheSize)

	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", withRemedy(err)
	}
	// The folder holds private files, and may have existed with another mode. Some file systems have no modes.
	_ = os.Chmod(dir, 0o700)
	return dir, nil
}

// Path returns the absolute path of a part, which may not exist. A caller that adds entries must use [Open].
func Path(part Part) (string, error) {
	root := os.Getenv("SCHISM_CACHE")
	if root == "" {
		base, err := os.UserCacheDir()
		if err != nil {
			return "", withRemedy(err)
		}
		root = filepath.Join(base, "schism")
	}
	return filepath.Abs(filepath.Join(root, string(part)))
}

// withRemedy adds the way to choose another folder to an error about the folder of the cache.
func withRemedy(err error) error {
	return fmt.Errorf("%w; set SCHISM_CACHE to a writable directory for binaries", err)
}

// entry is a file or a folder in a part of the cache. In the folder of [OpenTemp], it has no part.
type entry struct {
	fs.FileInfo
	part Part
	path string
}

// entries returns the entries of the cache in root.
func entries(root string) (all []entry) {
	for _, part := range []Part{Programs, Commands, Replays, Engines} {
		dir := filepath.Join(root, string(part))
		found, _ := os.ReadDir(dir)
		for _, e := range found {
			if info, err := e.Info(); err == nil && isEntry(e.Name()) {
				all = append(all, entry{info, part, filepath.Join(dir, e.Name())})
			}
		}
	}
	return all
}

func isEntry(name string) bool {
	return entryName.MatchString(name) || entryName.MatchString(strings.TrimSuffix(name, filepath.Ext(name)))
}

// isBounded reports whether e counts against the limit on the size. A draft or a folder of sources does not: it is
// short-lived or small, and a running build or hunt may need it.
func (e entry) isBounded() bool {
	return !e.IsDir() || e.part == "" || e.part == Replays && !strings.HasPrefix(e.Name(), Draft)
}

func (e entry) isStale() bool {
	if e.part == Programs && strings.HasPrefix(e.Name(), SourcePrefix) {
		return time.Since(e.ModTime()) > maxUnusedSource
	}
	return time.Since(e.ModTime()) > maxUnused
}

// totalSize returns the size of a file, or of all files in a folder.
func (e entry) totalSize() (size int64) {
	if !e.IsDir() {
		return e.Size()
	}
	_ = filepath.Walk(e.path, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() {
			size += info.Size()
		}
		return nil
	})
	return size
}

// trim removes the stale entries, and the least recently used ones beyond maxSize bytes. It spares the binaries that
// any process holds, since a hunt starts its binary again and again.
func trim(root string, maxSize int64) { trimEntries(entries(root), maxSize) }

// trimEntries is trim for the given entries.
func trimEntries(all []entry, maxSize int64) {
	slices.SortFunc(all, func(a, b entry) int { return b.ModTime().Compare(a.ModTime()) })
	var size int64
	engines := 0
	for i, e := range all {
		if e.part == Engines {
			engines++
			if engines > maxEngines {
				removeUnlessHeld(e.path)
			}
			continue
		}

		isCounted := i > 0 && os.SameFile(e.FileInfo, all[i-1].FileInfo) // a package's latest binary has two names
		if e.isBounded() && !isCounted {
			size += e.totalSize()
		}

		mustGo := e.isStale() || e.isBounded() && size > maxSize
		if mustGo && e.IsDir() {
			RemoveFolder(e.path)
		} else if mustGo {
			removeUnlessHeld(e.path)
		}
	}
}

// RemoveFolder removes a folder of the cache. It renames the folder first, so that no build finds a part of it.
func RemoveFolder(name string) {
	doomed := filepath.Join(filepath.Dir(name), "removed-"+Hash([]byte(name)))
	_ = os.Rename(name, doomed)
	_ = os.RemoveAll(doomed)
}

// Hold marks a file as used, and keeps it in the cache until the result is closed.
func Hold(name string) (*os.File, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	lockShared(f)
	if !hasName(f, name) {
		f.Close()
		return nil, fmt.Errorf("%s was removed from the cache", name)
	}
	MarkUsed(name)
	return f, nil
}

// hasName reports whether the name still refers to f. Another process may have removed it before f was locked.
func hasName(f *os.File, name string) bool {
	opened, _ := f.Stat()
	named, _ := os.Stat(name)
	return os.SameFile(opened, named)
}

// MarkUsed makes an entry the last one to be removed.
func MarkUsed(name string) { _ = os.Chtimes(name, time.Time{}, time.Now()) }
