package result

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"schism/scenarios/tool/wholefile"
	"schism/sim/printable"
)

// SavePage writes the page as index.html into the directory dir, which it makes if need be, and returns its name. It
// replaces only the page of an earlier hunt with the same title, and for an experiment with the same Call. If a user's
// own file or another page has the name, the page becomes index-2.html, and so on.
func (r *Result) SavePage(dir string) (string, error) {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", err
	}
	file, exists, err := r.pageFile(dir)
	switch {
	case err != nil:
		return "", err
	case exists:
		return file, wholefile.Replace(file, []byte(r.Page(dir)))
	}
	return wholefile.Create(dir, "index", ".html", []byte(r.Page(dir)))
}

// HasPage reports whether dir has the page of an earlier hunt with the same title.
func (r *Result) HasPage(dir string) bool {
	_, exists, _ := r.pageFile(dir)
	return exists
}

// pageFile looks in dir for the page of an earlier hunt with the same title.
func (r *Result) pageFile(dir string) (file string, exists bool, err error) {
	want := string(r.pageStart())
	file = filepath.Join(dir, "index.html")
	for n := 2; ; n++ {
		f, err := os.Open(file)
		if errors.Is(err, fs.ErrNotExist) {
			return "", false, nil
		}
		if err != nil {
			return "", false, err
		}
		start, _ := io.ReadAll(io.LimitReader(f, int64(len(want)))) // a file that cannot be read is not such a page
		f.Close()
		if string(start) == want {
			return file, true, nil
		}
		file = filepath.Join(dir, fmt.Sprintf("index-%d.html", n))
	}
}

// Record is a finding that a call of ci has recorded in a folder of artifacts. File is its case.
type Record struct{ File, Scenario, ID string }

// openLines returns a remark for the header of the page, and a line for each of r.Open. Several calls may share a
// folder, and the one that ends last may have passed.
func (r *Result) openLines() (remarks, lines []string) {
	if len(r.Open) == 0 {
		return nil, nil
	}
	for _, record := range r.Open {
		lines = append(lines, fmt.Sprintf("%s: %s in %s", record.File, record.ID, record.Scenario))
	}
	remark := "the calls of ci have left " + printable.Count(len(lines), "open finding") + " in this folder"
	return []string{remark}, lines
}
