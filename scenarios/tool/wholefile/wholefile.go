// Package wholefile writes files that people keep. Whatever ends the process in the middle, a file is the old one or
// the new one, never half of either.
//
// The new text is written beside the file, as ".NAME.schism-PROCESS-NUMBER.tmp", and then takes its name. A process
// that is killed in between leaves that file behind; the next write to the directory removes it.
//
// This package serves schism's other packages, and is not stable API.
package wholefile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// maxLinks bounds the symbolic links that lead to a file.
const maxLinks = 40

// Replace makes data the content of the file name, which need not exist yet. An existing file keeps its mode, a
// symbolic link stays one, and a read-only file is refused. What is no regular file, such as a pipe or a terminal, is
// written to as it is.
func Replace(name string, data []byte) error {
	f, err := resolve(name)
	if err != nil {
		return err
	}
	if f.device {
		return writeTo(f.path, data)
	}
	for range attempts {
		if err = f.replace(data); !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	if err != nil {
		return refused(name, err)
	}
	return nil
}

// attempts is how often a write is tried whose temporary file disappears: a process that does not see this one, from
// another container, has taken it for a leftover.
const attempts = 3

// replace writes a regular file.
func (f *found) replace(data []byte) error {
	temp, err := writeBeside(f.path, data, 0o666)
	if err != nil {
		return err
	}
	if f.info != nil {
		err = os.Chmod(temp, f.info.Mode().Perm())
	}
	if err == nil {
		err = os.Rename(temp, f.path)
	}
	if err != nil {
		os.Remove(temp)
	}
	return err
}

// Check returns the error with which Replace would refuse the file name now, if any. It changes nothing.
func Check(name string) error {
	f, err := resolve(name)
	if err != nil || f.device {
		return err
	}
	return CheckBeside(f.path)
}

// IsStream reports whether Replace would append to name, as to a pipe or a terminal.
func IsStream(name string) bool {
	f, err := resolve(name)
	return err == nil && f.device
}

// CheckBeside returns the error with which Create would refuse to write into the directory of the file name, which must
// exist. It changes nothing.
func CheckBeside(name string) error {
	temp, err := writeBeside(name, nil, 0o666)
	if err != nil {
		return refused(name, err)
	}
	return os.Remove(temp)
}

// Create writes data to a new file in the directory dir, which it makes if need be, and returns the file's name: stem
// and extension, or with a number in between if that is taken, "case-2.txtar". No file is replaced. If one of these
// names has the same data already, that is the file. In a shared directory, only the user can read a new file.
func Create(dir, stem, extension string, data []byte) (string, error) {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", err
	}
	name := filepath.Join(dir, stem+extension)
	mode := os.FileMode(0o666)
	if IsShared(dir) {
		mode = 0o600
	}
	temp, err := writeBeside(name, data, mode)
	if err != nil {
		return "", refused(name, err)
	}
	defer os.Remove(temp)
	for n := 2; ; n++ {
		err := takeName(temp, name)
		if !errors.Is(err, fs.ErrExist) {
			return name, err
		}
		if has, err := os.ReadFile(name); err == nil && string(has) == string(data) {
			return name, nil
		}
		name = filepath.Join(dir, fmt.Sprintf("%s-%d%s", stem, n, extension))
	}
}

// IsShared reports whether dir is the temporary folder, in which all users have files.
func IsShared(dir string) bool {
	dir, dirErr := filepath.Abs(dir)
	temp, tempErr := filepath.Abs(os.TempDir())
	return dirErr == nil && tempErr == nil && dir == temp
}

// takeName gives the file temp the name, unless that is taken: then the error is an fs.ErrExist.
func takeName(temp, name string) error {
	err := os.Link(temp, name)
	if err == nil || errors.Is(err, fs.ErrExist) {
		return err
	}
	// The file system has no hard links: two processes that want one name at the same instant can get it both.
	if _, err := os.Lstat(name); !errors.Is(err, fs.ErrNotExist) {
		return fs.ErrExist
	}
	return os.Rename(temp, name)
}

// found is where a name leads.
type found struct {
	// path is the file behind all symbolic links.
	path string
	// info is nil if there is no file yet.
	info fs.FileInfo
	// device says that the file must be written as it is: a pipe, a terminal, or an open file that /dev names.
	device bool
}

// resolve follows the symbolic links of name. It fails if the file must not be written.
func resolve(name string) (*found, error) {
	f := &found{path: name}
	for range maxLinks {
		if opened(f.path) {
			f.device = true
			return f, nil
		}
		to, err := os.Readlink(f.path)
		if err != nil {
			break // it is no link
		}
		if !filepath.IsAbs(to) {
			to = filepath.Join(filepath.Dir(f.path), to)
		}
		f.path = to
	}
	info, err := os.Stat(f.path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return f, nil
	case err != nil:
		return nil, err
	case info.IsDir():
		return nil, fmt.Errorf("%s: is a directory", name)
	case info.Mode().Perm()&0o222 == 0:
		return nil, fmt.Errorf("%s: is read-only", name)
	}
	f.info, f.device = info, !info.Mode().IsRegular()
	if f.device {
		return f, nil
	}
	file, err := os.OpenFile(f.path, os.O_WRONLY, 0) // may this process write it?
	if err != nil {
		return nil, refused(name, err)
	}
	return f, file.Close()
}

// opened reports whether path names a file that a process has open, such as /dev/stdout: the file behind it must stay.
func opened(path string) bool {
	return strings.HasPrefix(path, "/dev/fd/") || strings.HasPrefix(path, "/proc/") || path == "/dev/stdout" ||
		path == "/dev/stderr"
}

// writeTo writes data to something that exists and cannot be replaced.
func writeTo(name string, data []byte) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Close())
}

// refused returns the error that the file name cannot be written, without the names of others.
func refused(name string, err error) error {
	if path := (*fs.PathError)(nil); errors.As(err, &path) {
		err = path.Err
	} else if link := (*os.LinkError)(nil); errors.As(err, &link) {
		err = link.Err
	}
	return fmt.Errorf("%s: cannot be written: %w", name, err)
}

// maxStem is the length of the longest Stem, in bytes.
const maxStem = 100

// Stem returns text as part of a file's name: what is no letter, digit, dot or dash becomes a dash. It returns at
// most 100 bytes.
func Stem(text string) string {
	text = text[:min(len(text), maxStem)]
	return strings.Map(func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z', r >= '0' && r <= '9', r == '.', r == '-':
			return r
		}
		return '-'
	}, text)
}
