// Package casefiles lists and reads the files of saved cases, for scenarios of machines, whole programs and schism test
// alike. People keep these files in Git and edit them, so it undoes what editors do to a text, and refuses the result
// of a merge that has not been completed. It does not know what a case contains.
package casefiles

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/rogpeppe/go-internal/txtar"

	"schism/checker/textfile"
	"schism/scenarios/internal/process/testcache"
)

// Extension ends the name of a case, in upper or lower case.
const Extension = ".txtar"

// MaxBytes is the size of the longest case.
const MaxBytes = 256 << 20

// Read returns the content of a case's file. It does not rely on the file's size, which is 0 for a device or a pipe.
func Read(name string) ([]byte, error) {
	if err := testcache.DependOn(name); err != nil {
		return nil, err
	}
	if info, err := os.Stat(name); err == nil && info.Size() > MaxBytes {
		return nil, fmt.Errorf("%s: %d bytes, more than %d", name, info.Size(), MaxBytes)
	}

	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()

	data, err := io.ReadAll(io.LimitReader(f, MaxBytes+1))
	if len(data) > MaxBytes {
		return nil, fmt.Errorf("%s: more than %d bytes", name, MaxBytes)
	}
	return data, err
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
	return strings.Contains("\n"+Text(head), "\n-- case --\n")
}

// IsHidden reports whether a file with the given name belongs to an editor or to the system, as do ".#a.txtar" and
// "#a.txtar#" of Emacs, and "._a.txtar" of macOS.
func IsHidden(name string) bool {
	return strings.HasPrefix(name, ".") || strings.HasPrefix(name, "#") && strings.HasSuffix(name, "#")
}

// LineError is a mistake in a line of a case.
type LineError struct {
	// Line counts from 1.
	Line   int
	Reason string
}

// Error returns the line and the reason.
func (e *LineError) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Reason) }

// Parse reads the archive of a case, whatever editor has saved it. The result is in UTF-8 without a byte-order mark,
// has \n at the ends of lines, and has as many lines as data. An error is a [*LineError].
//
// If respell is not nil, it gets each line, and returns the line that takes its place.
func Parse(data []byte, respell func(line string) string) (*txtar.Archive, error) {
	lines := strings.Split(Text(data), "\n")
	conflict := 0
	for i, line := range lines {
		switch trimmed := strings.TrimRight(line, " \t"); {
		case strings.HasPrefix(line, "<<<<<<<"):
			conflict = i + 1
		case strings.HasPrefix(line, ">>>>>>>") && conflict > 0:
			return nil, &LineError{conflict, "a merge has left a conflict here"}
		case trimmed == "-- --": // the library would panic
			return nil, &LineError{i + 1, "a file of the archive has no name"}
		case strings.HasPrefix(trimmed, "-- ") && strings.HasSuffix(trimmed, " --"):
			lines[i] = trimmed
		}
		if respell != nil {
			lines[i] = respell(lines[i])
		}
	}
	return txtar.Parse([]byte(strings.Join(lines, "\n"))), nil
}

// Prose returns free text, such as a story, as the content of a file in an archive. Such text quotes values, logs and
// panics. If [Parse] could take one of its lines for the start of a file or for a conflict, that line gets a backslash
// before it. Prose leaves its own results unchanged, so a case that is read and saved again stays the same.
func Prose(text string) []byte {
	var b bytes.Buffer
	for line := range strings.Lines(withNewlines(text)) {
		// A caller of Parse may accept any white space in and around the line that starts a file.
		words := strings.Fields(line)
		startsFile := len(words) >= 2 && words[0] == "--" && words[len(words)-1] == "--"
		if startsFile || strings.HasPrefix(line, "<<<<<<<") || strings.HasPrefix(line, ">>>>>>>") {
			b.WriteByte('\\')
		}
		b.WriteString(line)
	}
	return b.Bytes()
}

// Text returns the content of a text file in UTF-8, without a byte-order mark, and with \n at the ends of lines.
func Text(data []byte) string { return withNewlines(string(textfile.Decode(data))) }

// WithEncoding returns err, the error of parsing data, with a remark on the encoding if that is a likely cause. Such a
// file is not refused for its encoding alone, since the damage may lie in a comment.
func WithEncoding(err error, data []byte) error {
	if text := textfile.Decode(data); utf8.Valid(text) && bytes.IndexByte(text, 0) < 0 {
		return err
	}
	return fmt.Errorf("%w; the encoding of the file is not UTF-8, so save it as UTF-8", err)
}

// withNewlines returns text with \n at the ends of all lines.
func withNewlines(text string) string {
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
}

// Lines yields the lines of a part of a case with their numbers, which count from 1. It trims each line, and skips
// empty ones and comments.
func Lines(text string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		number := 0
		for line := range strings.Lines(text) {
			number++
			line = strings.TrimSpace(line)
			if line != "" && line[0] != '#' && !yield(number, line) {
				return
			}
		}
	}
}
