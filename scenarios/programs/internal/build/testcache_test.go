//go:build linux && expensive

package build

import (
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// buildsAt names the moment at which a test process that TestBuildPreventsACachedResult has started begins a build.
const buildsAt = "BUILD_TEST_AT"

// beginBuild begins a build if the moment has come. Its folder does not exist, so it costs nothing.
func beginBuild(moment string) bool {
	if os.Getenv(buildsAt) == moment {
		_, _ = Build(Source{Package: ".", Dir: "absent"}, io.Discard)
	}
	return true
}

var _ = beginBuild("start")

func TestChildBuilds(*testing.T) { beginBuild("test") }

// TestBuildPreventsACachedResult checks the Go release that runs it. The test that builds nothing shows that the cache
// is on.
func TestBuildPreventsACachedResult(t *testing.T) {
	for moment, want := range map[string]bool{"never": true, "start": false, "test": false} {
		var out []byte
		for range 2 {
			// A variable that is read before the tests begin is no part of the cache's key, but the pattern is.
			cmd := exec.Command("go", "test", "-tags", "expensive", "-run", "^TestChildBuilds$|^"+moment+"$", ".")
			cmd.Env = append(cmd.Environ(), buildsAt+"="+moment, "GOFLAGS=")
			var err error
			if out, err = cmd.CombinedOutput(); err != nil {
				t.Fatalf("%s: %v\n%s", moment, err, out)
			}
		}
		if cached := strings.Contains(string(out), "(cached)"); cached != want {
			t.Errorf("%s: the second call prints %q, want cached: %v", moment, out, want)
		}
	}
}
