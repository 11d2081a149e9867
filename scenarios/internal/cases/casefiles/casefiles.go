// Package casefiles lists and reads the files of saved cases, for scenarios of machines, whole programs and schism test
// alike. Package casetext parses their text.
package casefiles

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/checker/textfile"
	"schism/scenarios/internal/cases/casetext"
	"schism/scenarios/internal/process/testcache"
)

// Extension ends the name of a case, in upper or lower case.
const Extension = ".txtar"

// Read returns the text of a case's file, as [textfile.Decode] does. It does not rely on the file's size, which is 0
// for a device or a pipe.
func Read(name string) ([]byte, error) {
	if err := testcache.DependOn(name); err != nil {
		return nil, err
	}
	if info, err := os.Stat(name); err == nil && info.Size() > casetext.MaxBytes {
		return nil, fmt.Errorf("%s: %d bytes, more than %d", name, info.Size(), casetext.MaxBytes)
	}

	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()

	data, err := io.ReadAll(io.LimitReader(f, casetext.MaxBytes+1))
	if len(data) > casetext.MaxBytes {
		return nil, fmt.Errorf("%s: more than %d bytes", name, casetext.MaxBytes)
	}
	return textfile.Decode(data), err
}

// List returns the case files in a directory, sorted by name. It does not enter subdirectories.
func List(dir string) ([]string, error) {
	if err := testcache.DependOn(dir); err != nil {
		return nil, err
	}

	entries, err := os.ReadDir(filepath.Clean(dir))
	var files []string
	for _, e := range entries {
		if !IsHidden(e.Name()) && strings.EqualFold(filepath.Ext(e.Name()), Extension) {
			files = append(files, filepath.Join(dir, e.Name()))
		}
	}
	return files, err
}

// ListBelow returns the case files in the subdirectories of dir, which List leaves out.
func ListBelow(dir string) (files []string) {
	for _, sub := range subdirectories(dir) {
		below, _ := List(sub) // it may be a link to a file
		files = append(files, below...)
	}
	return files
}

// subdirectories returns the directories and the links below dir. It skips hidden directories, and those that it cannot
// read.
func subdirectories(dir string) (all []string) {
	_ = fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil || name == "." || e.Type().IsRegular():
			return nil
		case e.IsDir() && IsHidden(e.Name()):
			return fs.SkipDir
		}
		all = append(all, filepath.Join(dir, name))
		return nil
	})
	return all
}

// Skipped is a case that [List] leaves out.
type Skipped struct {
	File string
	// Reason is a clause, such as "it is in a subdirectory".
	Reason string
}

// ListSkipped returns the cases in and below dir that List leaves out.
func ListSkipped(dir string) (all []Skipped) {
	for _, file := range ListBelow(dir) {
		all = append(all, Skipped{file, InSubdirectory})
	}
	for _, d := range append([]string{dir}, subdirectories(dir)...) {
		for _, file := range listMisnamed(d) {
			all = append(all, Skipped{file, "its name does not end in " + Extension + "; rename it"})
		}
	}
	return all
}

// InSubdirectory is the Reason of a result of [ListBelow].
const InSubdirectory = "it is in a subdirectory"

// listMisnamed returns the files in dir that look like cases, but that List leaves out for their names, such as
// "a.txtar.txt". It ignores the backups of listed cases, such as "a.txtar~" beside "a.txtar", and documents that quote
// a case.
func listMisnamed(dir string) (files []string) {
	listed, _ := List(dir) // without the directory, there are no entries either
	entries, _ := os.ReadDir(filepath.Clean(dir))
	for _, e := range entries {
		file := filepath.Join(dir, e.Name())
		isCovered := slices.ContainsFunc(listed, func(other string) bool { return strings.HasPrefix(file, other) })
		isDocument := slices.Contains([]string{".md", ".html"}, strings.ToLower(filepath.Ext(file)))
		if !isCovered && !isDocument && !IsHidden(e.Name()) && beginsLikeCase(file) {
			files = append(files, file)
		}
	}
	return files
}

// beginsLikeCase reports whether a regular file has the section "case" near its beginning.
func beginsLikeCase(file string) bool {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return false
	}
	f, err := os.Open(file)
	if err != nil {
		return false
	}
	defer f.Close()

	const longestComment = 1 << 14
	head, _ := io.ReadAll(io.LimitReader(f, longestComment))
	return strings.Contains("\n"+casetext.Plain(string(textfile.Decode(head))), "\n-- case --\n")
}

// IsHidden reports whether a file with the given name belongs to an editor or to the system, as do ".#a.txtar" and
// "#a.txtar#" of Emacs, and "._a.txtar" of macOS.
func IsHidden(name string) bool {
	return strings.HasPrefix(name, ".") || strings.HasPrefix(name, "#") && strings.HasSuffix(name, "#")
}
