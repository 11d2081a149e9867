// Package raised finds the violation IDs in the source of a package, so that its tests can require an example of each
// without a list of their own. Only tests import it.
package raised

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"schism/checker/reference"
)

// Except returns the IDs of package reference that are quoted in the Go files of dir, and are not in shown. It ignores
// test files and subdirectories. A directory without any ID is an error, since every test would pass with it.
func Except(dir fs.FS, shown []string) ([]string, error) {
	names, err := fs.Glob(dir, "*.go")
	if err != nil {
		return nil, fmt.Errorf("listing the source: %w", err)
	}

	var source []byte
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := fs.ReadFile(dir, name)
		if err != nil {
			return nil, fmt.Errorf("reading the source: %w", err)
		}
		source = append(source, text...)
	}

	ids := slices.DeleteFunc(reference.IDs(), func(id string) bool {
		return !bytes.Contains(source, []byte(strconv.Quote(id)))
	})
	if len(ids) == 0 {
		return nil, errors.New("the source has no violation ID")
	}
	return slices.DeleteFunc(ids, func(id string) bool { return slices.Contains(shown, id) }), nil
}
