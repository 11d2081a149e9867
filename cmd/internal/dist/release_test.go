//go:build unix

package main

import (
	"archive/zip"
	"io/fs"
	"os"
	"strings"
	"testing"
)

// fakeGo stands in for the go command. Its binaries hold the settings of their build.
const fakeGo = `#!/bin/sh
case $1 in
run) echo the page;;
env) echo goroot;;
list) echo "$GOOS-module module";;
build)
	settings="$GOOS/$GOARCH cgo=$CGO_ENABLED $GOFLAGS $*"
	while [ "$1" != -o ]; do shift; done
	echo "$settings" >"$2";;
esac
`

func TestReleaseHasTheBuildsOfEachPlatform(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("PATH", dir)
	t.Setenv("GOFLAGS", "-race")
	must(0, os.WriteFile("go", []byte(fakeGo), 0o777))
	for _, name := range []string{"goroot", "module"} {
		must(0, os.Mkdir(name, 0o777))
		must(0, os.WriteFile(name+"/LICENSE", []byte("terms of "+name), 0o666))
	}
	must(0, run([]string{"windows/arm64", "linux/amd64"}))

	release := os.DirFS(outputDir)
	const wantFiles = "SHA256SUMS quorum.html schism-linux-amd64.tar.gz schism-windows-arm64.zip"
	if got := strings.Join(must(fs.Glob(release, "*")), " "); got != wantFiles {
		t.Fatalf("got the files %s, want %s", got, wantFiles)
	}
	if got := string(must(fs.ReadFile(release, "quorum.html"))); got != "the page\n" {
		t.Errorf("the page is %q", got)
	}
	archive := must(zip.OpenReader(outputDir + "/schism-windows-arm64.zip"))
	defer archive.Close()
	for _, want := range []struct {
		name, start string
		mode        fs.FileMode
	}{
		{"schism.exe", "windows/arm64 cgo=0 -tags=page build -trimpath ", 0o755},
		{"schism-linux-arm64", "linux/arm64 cgo=0 -tags=page build -trimpath ", 0o755},
		{"LICENSES", "==== Go ====\n\nterms of goroot\n==== linux-module ====\n\nterms of module\n==== windows", 0o644},
		{"README.txt", "schism finds", 0o644},
	} {
		name := "schism-windows-arm64/" + want.name
		content := string(must(fs.ReadFile(archive, name)))
		mode := must(fs.Stat(archive, name)).Mode()
		if !strings.HasPrefix(content, want.start) || mode != want.mode {
			t.Errorf("%s is %v with %q, want %v with %q", name, mode, content, want.mode, want.start)
		}
	}
}
