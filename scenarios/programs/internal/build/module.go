package build

import (
	"fmt"
	"os"
	"path/filepath"

	"schism/scenarios/tool/cachedir"
)

// WriteModule returns a directory in the cache that holds the given files, by their names.
func WriteModule(files map[string]string) (string, error) {
	cache, err := cachedir.Open(cachedir.Programs)
	if err != nil {
		return "", err
	}
	return writeFolder(cache, "module", files)
}

// SaveFolder writes files into a directory in the cache, where they stay for up to five days, and returns its
// path. The names of the files are relative paths with slashes.
func SaveFolder(name string, files map[string]string) (string, error) {
	cache, err := cachedir.Open(cachedir.Replays)
	if err != nil {
		return "", err
	}
	return writeFolder(cache, name, files)
}

// writeFolder names the directory after its content. It gets there by one rename, so others see all files or none.
func writeFolder(cache, name string, files map[string]string) (string, error) {
	work, err := os.MkdirTemp(cache, cachedir.Draft)
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(work)
	for name, content := range files {
		if !filepath.IsLocal(name) {
			return "", fmt.Errorf("the name %q leads out of its folder", name)
		}
		file := filepath.Join(work, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			return "", err
		}
		if err := os.WriteFile(file, []byte(content), 0o666); err != nil {
			return "", err
		}
	}
	dir := filepath.Join(cache, name+"-"+cachedir.Hash(fmt.Append(nil, files)))
	if err := os.Rename(work, dir); err != nil && !os.IsExist(err) {
		return "", err
	}
	cachedir.MarkUsed(dir)
	return dir, nil
}
