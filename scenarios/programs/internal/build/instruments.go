package build

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"

	"schism/scenarios/programs/internal/overlay"
	"schism/scenarios/tool/gotool"
)

func (s Source) mode() overlay.Mode { return overlay.Mode{Race: s.Race, Cover: s.Cover} }

// prepareRace checks that cgo is available, which the race detector needs. The tags keep the standard library and the
// Antithesis SDK from using it. The tag race is for go list, which has the flag -race only with cgo.
func (t *toolchain) prepareRace(s *Source) error {
	*s = s.withTag("race,netgo,osusergo," + sdkOff)
	out, err := gotool.Output(t.command("env", "CC"))
	if err != nil {
		return err
	}
	compiler, _, _ := strings.Cut(strings.TrimSpace(out), " ")
	if _, err := exec.LookPath(compiler); err != nil && !strings.ContainsAny(compiler, `"'`) {
		return fmt.Errorf("%w: the race detector needs a C compiler, and %q is not installed; install gcc or clang, "+
			"or name another one in CC", errors.ErrUnsupported, compiler)
	}
	return nil
}

// coverFlags returns the flags that instrument the packages which s.CoverPackages selects.
func (s Source) coverFlags(packages []listed) []string {
	if !s.Cover {
		return []string{"-cover=false"}
	}
	flags := []string{"-covermode=count"}
	if s.Race {
		flags = []string{"-covermode=atomic"} // the go command insists; the overlay makes them plain again
	}
	patterns := s.CoverPackages
	if patterns == "" && !s.Test {
		main, own := packages[len(packages)-1], []string(nil)
		for _, p := range packages {
			if p.Module.Main || p.Module.GoMod == main.Module.GoMod && !p.Standard {
				own = append(own, p.ImportPath)
			}
		}
		patterns = strings.Join(own, ",")
	} else if !s.Test { // the go command links the runtime for coverage only if the main package has counters
		patterns += "," + packages[len(packages)-1].ImportPath
	}
	if patterns == "" {
		return flags
	}
	return append(flags, "-coverpkg="+patterns)
}
