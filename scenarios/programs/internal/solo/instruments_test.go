//go:build expensive && linux

package solo

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"schism/scenarios/internal/observe/cover"
	"schism/scenarios/programs/internal/build"
)

func instrumented(t *testing.T, race bool) func(test string) (log string, _ *cover.Profile, _ error) {
	binary, err := build.Build(build.Source{Package: "./testdata/instruments", Test: true, Race: race, Cover: true},
		io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	return func(test string) (string, *cover.Profile, error) {
		c := Config{Binary: binary, Args: []string{"test", "-test.run=" + test}, Seed: 1, Settings: Settings{Yield: 3},
			Disk: Files{"/etc/hosts": "127.0.0.1 localhost\n"}.Image(), Cover: new(cover.Profile),
			Env: []string{"HOME=/"}, Timeout: time.Minute, CPUTime: time.Minute, MaxSteps: 1000}
		r, err := Run(t.Context(), c)
		if err == nil && r.End != Succeeded {
			err = errors.New(r.Reason)
		}
		return r.Races + r.Output, c.Cover, err
	}
}

func TestRaceDetector(t *testing.T) {
	run := instrumented(t, true)
	if log, _, err := run("Racy"); err == nil || !strings.Contains(log, "WARNING: DATA RACE") ||
		!strings.Contains(log, "sum.go:4") {
		t.Errorf("got %v, want a race:\n%s", err, log)
	}
	for _, threads := range []string{"1", "4"} {
		t.Setenv("GOMAXPROCS", threads)
		t.Setenv("GOGC", "1")
		log, profile, err := run("Ordered")
		if err != nil || log != "PASS\n" || !strings.Contains(string(profile.Text()), " 1 9\n") {
			t.Errorf("got %v, want no race, and 9 calls:\n%s%s", err, log, profile.Text())
		}
	}
}

func TestCoverageSurvivesAPanic(t *testing.T) {
	_, profile, err := instrumented(t, false)("Panics")
	unreached := profile.Unreached()
	if run, all := profile.Statements(); err == nil || run != 1 || all != 3 || len(unreached) != 1 ||
		unreached[0].String() != "instruments/sum.go:7 unused" {
		t.Errorf("got %v, %v and\n%s", err, unreached, profile.Text())
	}
}

// optionalCgo is a module with optional C code, and its program, which also has such code and an unsafe conversion.
const optionalCgo = `
-- lib/with.go --
//go:build cgo

package lib

// int one(void);
import "C"

func Kind() string { C.one(); return "C" }
-- lib/one.c --
int one(void) { return 1; }
-- lib/without.go --
// +build !cgo

package lib

import "example.com/lib/pure"

func Kind() string { return pure.Kind }
-- lib/empty.s --
-- lib/pure/with.go --
//go:build cgo

package pure

const Kind = "C"
-- lib/pure/without.go --
//go:build !cgo

package pure

const Kind = "Go"
-- main/go.mod --
module mine

go 1.27

require example.com/lib v1.0.0
-- main/with.go --
package main

import "C"

func init() { kind = "C" }
-- main/main.go --
package main

import (
	"fmt"
	"unsafe"

	"example.com/lib"
)

var kind, page = "Go", []byte{}

func main() {
	page = make([]byte, 4096)
	view := (*[1 << 20]uint64)(unsafe.Pointer(&page[0]))
	fmt.Println(kind, lib.Kind(), view[0])
}
`

// writeOptionalCgo writes the program of optionalCgo, and returns its folder. Its library is in a module cache of the
// test, which gets it from a folder.
func writeOptionalCgo(t *testing.T) string {
	const versions = "proxy/example.com/lib/@v/"
	files := fstest.MapFS{versions + "v1.0.0.mod": {Data: []byte("module example.com/lib\n")}}
	var archive bytes.Buffer
	z := zip.NewWriter(&archive)
	for _, f := range txtar.Parse([]byte(optionalCgo)).Files {
		name, isLib := strings.CutPrefix(f.Name, "lib/")
		if !isLib {
			files[f.Name] = &fstest.MapFile{Data: f.Data}
			continue
		}
		w, _ := z.Create("example.com/lib@v1.0.0/" + name) // a buffer has no errors
		w.Write(f.Data)
	}
	err := z.Close()
	files[versions+"v1.0.0.zip"] = &fstest.MapFile{Data: archive.Bytes()}

	dir := t.TempDir()
	if err := errors.Join(err, os.CopyFS(dir, files)); err != nil {
		t.Fatal(err)
	}

	t.Setenv("GOPROXY", "file://"+filepath.Join(dir, "proxy"))
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOMODCACHE", filepath.Join(dir, "cache"))
	t.Setenv("GOFLAGS", "-modcacherw")
	t.Setenv("GOWORK", "")
	return filepath.Join(dir, "main")
}

func TestRaceDetectorAddsNoOtherFailure(t *testing.T) {
	dir := writeOptionalCgo(t)
	for _, setup := range []string{"mod tidy", "work init ."} {
		t.Run(setup, func(t *testing.T) {
			cmd := exec.Command("go", strings.Fields(setup)...)
			cmd.Dir = dir
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Fatalf("%v\n%s", err, out)
			}

			binary, err := build.Build(build.Source{Package: ".", Dir: dir, Race: true}, io.Discard)
			if err != nil {
				t.Fatal(err)
			}
			r, err := Run(t.Context(), Config{Binary: binary, Args: []string{"mine"}, Seed: 1, Disk: Files{}.Image(),
				Env: []string{"HOME=/"}, Timeout: time.Minute, CPUTime: time.Minute, MaxSteps: 1000})
			if err != nil || r.End != Succeeded || r.Output != "Go Go 0\n" {
				t.Errorf("got %v and %+v, want the output of pure Go", err, r)
			}
		})
	}
}

func TestRaceDetectorRefusals(t *testing.T) {
	_, err := build.Build(build.Source{Package: "./testdata/cgo", Race: true}, io.Discard)
	if err == nil || !strings.Contains(err.Error(), "cgo cannot be simulated") {
		t.Errorf("got %v, want a refusal of cgo", err)
	}
	t.Setenv("CC", "no-such-compiler")
	_, err = build.Build(build.Source{Package: "./testdata/instruments", Test: true, Race: true}, io.Discard)
	if !errors.Is(err, errors.ErrUnsupported) || !strings.Contains(err.Error(), "needs a C compiler") {
		t.Errorf("got %v, want a missing compiler", err)
	}
}
