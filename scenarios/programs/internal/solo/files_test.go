package solo

import (
	"io/fs"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

func TestPackageIsCopiedWithItsData(t *testing.T) {
	file := &fstest.MapFile{Data: []byte("x")}
	link := func(to string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(to), Mode: fs.ModeSymlink} }
	folder := fstest.MapFS{
		"a.go": file, "fixtures/f": file, "sub/b.go": file, "sub/data": file, ".git/HEAD": file,
		"binary": {Data: make([]byte, maxOtherFiles)}, "linked": link("a.go"), "dangling": link("none"),
		"testdata": link(".data"), ".data/.hidden/c.go": file,
	}
	got := Files{}
	if err := got.AddPackage("/p", folder); err != nil {
		t.Fatal(err)
	}
	want := Files{"/p/": "", "/p/a.go": "x", "/p/fixtures/": "", "/p/fixtures/f": "x", "/p/sub/": "", "/p/.git/": "",
		"/p/linked": "x", "/p/.data/": "", "/p/testdata/": "", "/p/testdata/.hidden/": "",
		"/p/testdata/.hidden/c.go": "x"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
