package build

import (
	"errors"
	"go/build"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"schism/scenarios/tool/gotool"
)

func TestUnsupportedSetupsGetARemedy(t *testing.T) {
	for want, err := range map[string]error{
		"not on darwin/arm64. Use a container":       CheckPlatform("darwin", "arm64"),
		"not on linux/386":                           CheckPlatform("linux", "386"),
		"not go1.99.0; select one with GOTOOLCHAIN=": checkRelease("go1.99.0"),
		"need go1.27, not go1.26.8":                  checkRelease("go1.26.8"),
		"not devel":                                  checkRelease("devel go1.27-0123abc"),
	} {
		if !errors.Is(err, errors.ErrUnsupported) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	if err := errors.Join(CheckPlatform("linux", "arm64"), checkRelease("go1.27.3 X:nodwarf5")); err != nil {
		t.Error(err)
	}
}

func TestSystemCallsHaveNames(t *testing.T) {
	b := &Binary{Arch: "amd64", goroot: build.Default.GOROOT}
	for number, want := range map[int64]string{2: "open", 319: "memfd_create", 425: "io_uring_setup", 900: "900"} {
		if got := b.SystemCall(number); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// ending is a log that ends a command after its first line.
type ending struct {
	strings.Builder
	end func() error
}

func (e *ending) Write(b []byte) (int, error) {
	e.Builder.Write(b)
	return len(b), e.end()
}

func TestSilentBuildReportsProgress(t *testing.T) {
	cmd := exec.Command("cat")
	stdin, err := cmd.StdinPipe()
	if cmd.Err != nil || err != nil {
		t.Skip(cmd.Err, err)
	}
	ticks, log := make(chan time.Time, 1), &ending{end: stdin.Close}
	ticks <- time.Now().Add(time.Hour)
	err = runWithProgress(cmd, "p", 9, log, ticks)
	got := log.String()
	if err != nil || !strings.HasPrefix(got, "schism: building p: ") || !strings.Contains(got, "so far") {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestABuildOfTheStandardLibrarySaysSoOnce(t *testing.T) {
	cmd := exec.Command("sh", "-c", "echo runtime >&2; echo fmt >&2; cat")
	stdin, err := cmd.StdinPipe()
	if cmd.Err != nil || err != nil {
		t.Skip(cmd.Err, err)
	}
	log := new(ending)
	log.end = func() error {
		if strings.Count(log.String(), "package 2 of") < 2 {
			return nil
		}
		return stdin.Close()
	}

	err = runWithProgress(cmd, "p", 9, log, time.Tick(time.Millisecond))
	if got := log.String(); err != nil || strings.Count(got, "standard library") != 1 {
		t.Errorf("got %q, %v; want one hint", got, err)
	}
}

func TestProgressDoesNotRepeatItself(t *testing.T) {
	cmd := exec.Command("cat")
	stdin, err := cmd.StdinPipe()
	if cmd.Err != nil || err != nil {
		t.Skip(cmd.Err, err)
	}
	ticks := make(chan time.Time)
	go func() {
		ticks <- time.Now()
		ticks <- time.Now()
		stdin.Close()
	}()
	var log strings.Builder
	err = runWithProgress(cmd, "p", 9, &log, ticks)
	got := log.String()
	if err != nil || strings.Count(got, "so far\n") != 2 || strings.Contains(got, "standard library") {
		t.Errorf("got %q, %v; want two lines without a hint", got, err)
	}
	if line := progress(3, 9, time.Second); line == progress(3, 9, time.Minute) {
		t.Errorf("a slow package repeats the line %q", line)
	}
}

func TestTagsOfGOFLAGSCountUnlessOverridden(t *testing.T) {
	goFlags := gotool.ParseFlags("-tags=prod,sim")
	if got := (Source{Tags: "sim,own"}).inherit(goFlags).Tags; got != "sim,own,prod" {
		t.Errorf("a program has the tags %q", got)
	}
	if got := (Source{Tags: "own", OverridesTags: true}).inherit(goFlags).Tags; got != "own" {
		t.Errorf("a test with -tags has the tags %q", got)
	}
}

func TestProgramIsFoundOutsideItsWorkspace(t *testing.T) {
	t.Setenv("GOWORK", "")
	root := t.TempDir()
	err := os.CopyFS(root, fstest.MapFS{
		"go.work":     {Data: []byte("use .")},
		"go.mod":      {Data: []byte("module store")},
		"sim/go.mod":  {Data: []byte("module client")},
		"sim/main.go": {Data: []byte(`package main; import _ "os"`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	tools := &toolchain{GOROOT: build.Default.GOROOT, ctx: t.Context(), dir: filepath.Join(root, "sim")}
	if _, err := tools.listInModule(Source{Package: "."}); err != nil {
		t.Error(err)
	}
}
