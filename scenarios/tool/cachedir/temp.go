package cachedir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

const (
	// tempName is the name of the folder of [OpenTemp], and maxTempNames bounds the search for one that is free.
	tempName     = "schism-private"
	maxTempNames = 1000
	// maxTempSize bounds that folder whenever it is opened, in bytes.
	maxTempSize = 512 << 20
)

// OpenTemp trims and returns the user's private folder in the temporary folder. It is for logs and pages, which the
// user must be able to open: a container shares its temporary folder with its host, but not its cache.
func OpenTemp() (string, error) {
	dir, err := claimTemp()
	if err != nil {
		return "", err
	}

	var all []entry
	found, _ := os.ReadDir(dir) // the next write reports the error
	for _, e := range found {
		if info, err := e.Info(); err == nil {
			all = append(all, entry{FileInfo: info, path: filepath.Join(dir, e.Name())})
		}
	}
	trimEntries(all, maxTempSize)
	return dir, nil
}

// claimTemp finds or creates the folder of OpenTemp. If another user has taken its name, it adds a number.
func claimTemp() (string, error) {
	own, err := newPrivateInfo()
	if err != nil {
		return "", err
	}

	first := filepath.Join(os.TempDir(), tempName)
	dir := first
	for n := 2; n <= maxTempNames; n++ {
		if err := os.Mkdir(dir, 0o700); !errors.Is(err, fs.ErrExist) {
			return dir, err
		}
		if info, err := os.Lstat(dir); err == nil && info.Mode() == own.Mode() && ownerOf(info) == ownerOf(own) {
			return dir, nil
		}
		dir = fmt.Sprint(first, "-", n)
	}
	return "", fmt.Errorf("%s and its numbered alternatives are not private", first)
}

// newPrivateInfo describes a new private folder. A file system that is shared with a container may show another mode
// and another owner than those that the process has asked for.
func newPrivateInfo() (fs.FileInfo, error) {
	if err := os.MkdirAll(os.TempDir(), 0o777); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "schism-probe-")
	if err != nil {
		return nil, err
	}
	defer os.Remove(dir)
	return os.Lstat(dir)
}
