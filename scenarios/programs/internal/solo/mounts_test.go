package solo

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

// copyAll fetches all mounts as a kernel would, and describes each file by its path.
func copyAll(t *testing.T, m *Mounts) map[string]string {
	tree := fstree.New()
	files := map[string]string{}
	var first wire.Frame
	c := m.begin(&first)
	for pending := []int64{fstree.Root}; len(pending) > 0; pending = pending[1:] {
		var in wire.Frame
		if err := m.fetch(c, wire.Record{A: pending[0], B: tree.Last + 1}, &in); err != nil {
			t.Fatal(err)
		}
		for r := range in.Records() {
			if r.Op == wire.Remote {
				pending = append(pending, r.A)
			}
			tree.Apply(r)
		}
	}
	for _, n := range tree.Inodes {
		data := make([]byte, n.Size)
		n.Read(data, 0)
		if n.Modified != mountTime && n.Size == 0 && !n.Is(fstree.Directory) {
			t.Errorf("%s was modified at %d", n.Path(), n.Modified)
		}
		if !n.Is(fstree.Directory) {
			files[n.Path()] = fmt.Sprintf("%o %s%s", n.Mode, data, n.Target)
		}
	}
	return files
}

func TestMountsKeepLinksAndTheModesOfGit(t *testing.T) {
	dir := t.TempDir()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(os.CopyFS(dir, fstest.MapFS{
		"m/sub/b.go": {Data: []byte("b")}, "m/.git/HEAD": {}, "data/c": {Data: []byte("c")},
	}))
	must(os.Chmod(filepath.Join(dir, "m/sub/b.go"), 0o750))
	must(os.Chmod(filepath.Join(dir, "m/.git/HEAD"), 0o400))
	must(os.Chmod(filepath.Join(dir, "data/c"), 0o600))
	for name, target := range map[string]string{"linked": "sub/b.go", "dangling": "../none", "testdata": "../data"} {
		if err := os.Symlink(target, filepath.Join(dir, "m", name)); err != nil {
			t.Skip(err)
		}
	}
	got := copyAll(t, NewMounts(map[string]fs.FS{
		"/src/m":             os.DirFS(filepath.Join(dir, "m")),
		"/src/m/sub/deep/v2": fstest.MapFS{"d": {Data: []byte("d"), Mode: 0o644}},
	}))
	want := map[string]string{
		"src/m/sub/b.go": "100755 b", "src/m/.git/HEAD": "100644 ", "src/m/linked": "120777 sub/b.go",
		"src/m/dangling": "120777 ../none", "src/m/testdata/c": "100644 c", "src/m/sub/deep/v2/d": "100644 d",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestListingDoesNotChange(t *testing.T) {
	folder := fstest.MapFS{"a": {Data: []byte("abc")}}
	m := NewMounts(map[string]fs.FS{"/m": folder})
	for range 2 {
		got, err := m.list("/m")
		if err != nil || len(got) != 1 || got[0].size != 3 {
			t.Errorf("got %+v, %v", got, err)
		}
		folder["b"] = &fstest.MapFile{}
	}
}
