package gotest

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"schism/scenarios/programs/internal/build"
)

// plainTimeout bounds the real time of a test under plain go test, unless -timeout is shorter.
const plainTimeout = 30 * time.Second

// tryPlain runs t once under plain go test, and describes the result. If it passes there and fails in every seed, the
// cause is more likely a limit of the simulation than a bug.
func (s *suite) tryPlain(ctx context.Context, t *test) string {
	timeout := min(plainTimeout, cmp.Or(s.timeout, plainTimeout))
	args := []string{"test", "-v", "-count=1", "-vet=off", "-timeout", timeout.String(), "-tags", s.tags,
		fmt.Sprint("-short=", s.short), fmt.Sprint("-race=", s.race), "-run", t.run, "-skip", t.skip,
		s.argument(), "-args"}
	cmd := exec.CommandContext(ctx, "go", append(args, s.own...)...)
	cmd.Env, cmd.WaitDelay = append(cmd.Environ(), s.env...), time.Second
	out, err := cmd.CombinedOutput()
	switch text := string(out); {
	case err == nil && strings.Contains(text, "--- PASS: "+t.name+" ("):
		result := "it fails in every seed but passes under go test, so it may depend on something that is not simulated"
		if users := build.CgoUsers(s.source()); len(users) > 0 {
			result += ", such as cgo in " + strings.Join(users, ", ")
		}
		return result
	case err == nil:
		return "go test skips it"
	case strings.Contains(text, "panic: test timed out"):
		return fmt.Sprintf("under go test it has not ended within %v", timeout)
	case strings.Contains(text, "=== RUN   "+t.name):
		return "it fails under go test too"
	}
	return "go test could not run it: " + err.Error()
}
