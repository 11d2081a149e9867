package build

import (
	"errors"
	"go/build"
	"strings"
	"testing"
)

func TestUnsupportedSetupsGetARemedy(t *testing.T) {
	for want, err := range map[string]error{
		"not on darwin/arm64. Use a container":       CheckPlatform("darwin", "arm64"),
		"not on linux/386":                           CheckPlatform("linux", "386"),
		"not go1.99.0; select one with GOTOOLCHAIN=": checkRelease("go1.99.0"),
		"not devel": checkRelease("devel go1.26-0123abc"),
	} {
		if !errors.Is(err, errors.ErrUnsupported) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	if err := errors.Join(CheckPlatform("linux", "arm64"), checkRelease("go1.26.3 X:nodwarf5")); err != nil {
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
