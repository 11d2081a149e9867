package build

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"

	"schism/scenarios/tool/cachedir"
)

// reuse makes file another name of the latest binary in the cache, unless that is damaged. The go command reads only
// the start of a binary, and would take a truncated one for up to date. An intact one has a name with its hash.
func (b *Binary) reuse(latest, file string) {
	content, err := os.ReadFile(latest)
	if err != nil {
		return
	}
	if _, err := os.Stat(filepath.Join(filepath.Dir(latest), b.Name+"-"+cachedir.Hash(content))); err == nil {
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
	b.Hash = cachedir.Hash(content)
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
		b.lock, err = cachedir.Hold(b.File)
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
	file := filepath.Join(filepath.Dir(b.File), name+"-"+cachedir.Hash(content))
	return file, os.WriteFile(file, content, 0o666)
}
