package build

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/overlay"
	"schism/scenarios/tool/cachedir"
)

// The names in the folder of an overlay, beside its sources.
const overlayList, rootLink, sumFile = "overlay.json", "goroot", "checksum"

// cachedOverlay returns the argument for -overlay. Computing the files costs more than a build that has nothing to do,
// so they are kept in the cache. They get there from work by one rename, so a concurrent build sees all or none.
func (t *toolchain) cachedOverlay(cache, work string, mode overlay.Mode) (string, error) {
	root := t.GOROOT
	src := os.DirFS(filepath.Join(root, "src"))
	key := fmt.Appendln(overlay.Identity(src, mode), root, t.GOMODCACHE, cache)
	dir := filepath.Join(cache, "overlay-"+cachedir.Hash(key))
	// The go command refuses to overlay files in the module cache, where downloaded toolchains are.
	needsLink := t.GOMODCACHE != "" && strings.HasPrefix(root, t.GOMODCACHE)
	if needsLink {
		t.GOROOT = filepath.Join(dir, rootLink)
	}
	list := filepath.Join(dir, overlayList)
	if _, err := os.Stat(dir); err == nil {
		if sum, _ := os.ReadFile(filepath.Join(dir, sumFile)); string(sum) == checksum(dir) {
			cachedir.MarkUsed(dir)
			return list, nil
		}
		cachedir.RemoveFolder(dir) // a cleaner or a partial restore of the cache has damaged it
	}
	files, err := overlay.Files(src, mode)
	if err != nil {
		return "", fmt.Errorf("%w: the standard library of %s has unknown changes (%v); select another release with "+
			"GOTOOLCHAIN", errors.ErrUnsupported, t.GOVERSION, err)
	}
	draft := filepath.Join(work, "overlay")
	if err := t.writeOverlay(files, draft, dir); err != nil {
		return "", err
	}
	if needsLink {
		if err := os.Symlink(root, filepath.Join(draft, rootLink)); err != nil {
			return "", err
		}
	}
	if err := os.WriteFile(filepath.Join(draft, sumFile), []byte(checksum(draft)), 0o666); err != nil {
		return "", err
	}
	if err := os.Rename(draft, dir); !os.IsExist(err) { // a concurrent build may have been faster
		return list, err
	}
	return list, nil
}

// ownOverlay is the overlay of one build, which changes more than the standard library.
type ownOverlay struct {
	// Replace is the field of the file for -overlay.
	Replace map[string]string
	// dir is the folder for the added files, and written counts them.
	dir     string
	written int
}

// write replaces the content of a file, and returns the name of the file that has the new content.
func (o *ownOverlay) write(file, content string) (string, error) {
	o.written++
	o.Replace[file] = filepath.Join(o.dir, fmt.Sprint(o.written, "-", filepath.Base(file)))
	return o.Replace[file], os.WriteFile(o.Replace[file], []byte(content), 0o666)
}

// extendOverlay returns an argument for -overlay that has the files of list, and those that s needs beside them. It
// writes into work, which is a folder in the cache.
func (t *toolchain) extendOverlay(list string, s Source, packages []listed, work string) (string, error) {
	if s.hush == nil && !s.Race {
		return list, nil
	}
	text, err := os.ReadFile(list)
	if err != nil {
		return "", err
	}
	o := &ownOverlay{dir: work}
	if err := json.Unmarshal(text, o); err != nil {
		return "", fmt.Errorf("%s: %w", list, err)
	}

	if s.hush != nil {
		if err := s.hush.addTo(o); err != nil {
			return "", err
		}
	}
	if s.Race {
		if err := t.hideCgo(o, s, packages, filepath.Dir(work)); err != nil {
			return "", err
		}
	}

	extended := filepath.Join(work, overlayList)
	text, _ = json.Marshal(o)
	return extended, os.WriteFile(extended, text, 0o666)
}

// checksum returns a sum of the names and contents in the folder of an overlay, apart from sumFile.
func checksum(dir string) string {
	sum := crc32.NewIEEE()
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if e.Name() == sumFile {
			continue
		}
		content, _ := os.ReadFile(filepath.Join(dir, e.Name())) // rootLink has none
		fmt.Fprintln(sum, e.Name(), len(content))
		sum.Write(content)
	}
	return fmt.Sprintf("%08x", sum.Sum32())
}

// writeOverlay writes the files and their list into the new folder draft, for use after a move to final.
func (t *toolchain) writeOverlay(files map[string]string, draft, final string) error {
	if err := os.Mkdir(draft, 0o777); err != nil {
		return err
	}
	replace := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		base := strings.ReplaceAll(name, "/", "-")
		if err := os.WriteFile(filepath.Join(draft, base), []byte(files[name]), 0o666); err != nil {
			return err
		}
		replace[filepath.Join(t.GOROOT, "src", name)] = filepath.Join(final, base)
	}
	list, _ := json.Marshal(map[string]any{"Replace": replace})
	return os.WriteFile(filepath.Join(draft, overlayList), list, 0o666)
}
