package gotest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/scenarios/gotool"
	"schism/scenarios/programs/internal/build"
)

// maxPlainTime bounds the real time of a test under plain go test, unless -timeout is shorter.
const maxPlainTime = 30 * time.Second

// plainOutput is the result of go test.
type plainOutput struct {
	text string
	err  error
}

func (s *suite) plainTimeout() time.Duration {
	return min(maxPlainTime, cmp.Or(s.timeout, maxPlainTime))
}

// tryPlain runs t once under plain go test, and describes the result of its part with the given name. If that passes
// there and fails in every seed, the cause is more likely a limit of the simulation than a bug.
func (s *suite) tryPlain(ctx context.Context, t *test, name string) string {
	if t.reachedOutside && !s.plainIsExplicit {
		return "go test was not tried, since the test would reach the real machine; -plain tries it anyway"
	}
	if t.prebuilt != "" && !s.plainIsExplicit {
		return "go test was not tried, since it would not build " + t.prebuilt + "; -plain tries it anyway"
	}
	if t.plainOutput == nil {
		t.plainOutput = s.runPlain(ctx, t)
	}
	alone := ""
	if !s.together {
		alone = ", when it runs alone"
	}
	switch text, err := t.plainOutput.text, t.plainOutput.err; {
	case strings.Contains(text, "--- PASS: "+name+" (") && (err == nil || name != t.name):
		result := "it fails in every seed but passes under go test, so it may depend on something that is not simulated"
		if users := build.CgoUsers(s.source()); len(users) > 0 {
			result += ", such as cgo in " + strings.Join(users, ", ")
		}
		return result
	case strings.Contains(text, "--- SKIP: "+name+" ("):
		return "go test skips it"
	case err == nil:
		return "go test succeeds, but prints no result for it"
	case strings.Contains(text, "panic: test timed out"):
		return fmt.Sprintf("under go test it has not ended within %v", s.plainTimeout())
	case strings.Contains(text, "=== RUN   "+name+"\n") && t.prebuilt != "":
		return "it fails under go test too" + alone + ", but go test has not built " + t.prebuilt
	case strings.Contains(text, "=== RUN   "+name+"\n"):
		return "it fails under go test too" + alone
	default:
		return "go test has failed before it, or has not printed its result: " + err.Error()
	}
}

func (s *suite) runPlain(ctx context.Context, t *test) *plainOutput {
	fmt.Fprintf(s.Stderr, "schism: running %s of %s once outside the simulation; -plain=false prevents that\n", t.name,
		s.pkg.ImportPath)
	args := slices.Concat([]string{"test", "-v", "-count=1", "-vet=off", "-timeout", s.plainTimeout().String(),
		"-tags", s.tags, fmt.Sprint("-short=", s.short), fmt.Sprint("-race=", s.race), "-run", t.run, "-skip", t.skip},
		s.buildFlags.Arguments(), []string{s.argument(), "-args"}, s.own)
	cmd := gotool.Go(ctx, "", s.env, args...)
	cmd.WaitDelay = time.Second
	out, err := cmd.CombinedOutput()
	return &plainOutput{string(out), err}
}
