package farm

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"

	"schism/cmd/farm/internal/child"
	"schism/cmd/farm/internal/ledger"
	"schism/cmd/farm/internal/queue"
	"schism/scenarios"
	"schism/scenarios/tool"
	"schism/scenarios/tool/wholefile"
)

// storedCase is a finding that has files in the object store. Dir is their directory, if they were downloaded.
type storedCase struct {
	Finding tool.Finding `json:"finding"`
	Dir     string       `json:"directory,omitempty"`
}

// failure returns the description of a downloaded case, with the paths that its files have now. It returns nil if there
// is none, as in the archives of earlier releases and of runs that have no case.
func (c storedCase) failure() *scenarios.ResultFailure {
	if c.Dir == "" {
		return nil
	}
	var f scenarios.ResultFailure
	data, err := os.ReadFile(filepath.Join(c.Dir, child.FailureFile))
	if err != nil || json.Unmarshal(data, &f) != nil {
		return nil
	}
	f.Case = filepath.ToSlash(filepath.Join(c.Dir, path.Base(f.Case)))
	if f.Page != "" {
		f.Page = filepath.ToSlash(filepath.Join(c.Dir, path.Base(f.Page)))
	}
	return &f
}

// download returns the cases of a hunt. Unless dir is "", it downloads each into a directory of its own in dir.
func download(ctx context.Context, conn *queue.Conn, l *ledger.Ledger, dir string) ([]storedCase, error) {
	cases := []storedCase{}
	var errs []error
	for _, c := range l.Cases {
		if c.Object == "" { // its task was given up
			continue
		}
		stored := storedCase{Finding: c.Finding}
		if dir != "" {
			// The name of the object separates the cases of different hunts.
			to := filepath.Join(dir, fmt.Sprintf("%s-%.6s",
				wholefile.Stem(c.Finding.Scenario+"-"+c.Finding.ID), wholefile.Stem(c.Object)))
			if err := unpack(ctx, conn, c.Object, to); err != nil {
				errs = append(errs, fmt.Errorf("downloading %s: %w", to, err))
			} else {
				stored.Dir = to
			}
		}
		cases = append(cases, stored)
	}
	return cases, errors.Join(errs...)
}

// unpack creates dir with all files of an archive, or not at all. It does nothing if dir exists.
func unpack(ctx context.Context, conn *queue.Conn, object, dir string) error {
	if _, err := os.Stat(dir); err == nil {
		return nil
	}
	data, err := conn.Object(ctx, object)
	if err != nil {
		return err
	}
	files, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return err
	}
	partial := fmt.Sprintf("%s.%d.tmp", dir, os.Getpid())
	defer os.RemoveAll(partial)
	if err := os.CopyFS(partial, files); err != nil {
		return err
	}
	return os.Rename(partial, dir)
}
