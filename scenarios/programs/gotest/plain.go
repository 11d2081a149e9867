package gotest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/scenarios/programs/internal/build"
	"schism/scenarios/tool/gotool"
	"schism/sim/lazyregexp"
)

// maxPlainTime bounds the real time of a test under plain go test, unless -timeout is shorter.
const maxPlainTime = 30 * time.Second

// plainOutput is the result of go test -v.
type plainOutput struct {
	text string
	err  error
}

// hasResult reports whether the test with the given name has ended with PASS, SKIP or FAIL. The line alone could be
// the test's own output, so the exit status must fit a failure.
func (p *plainOutput) hasResult(result, name string) bool {
	return strings.Contains(p.text, "--- "+result+": "+name+" (") && (result != "FAIL" || p.err != nil)
}

func (p *plainOutput) hasTimedOut() bool {
	return strings.Contains(p.text, "panic: test timed out") || strings.Contains(p.text, "*** Test killed")
}

// turn matches the lines after which the output belongs to another test.
var turn = lazyregexp.New(`(?m)^=== (?:RUN|CONT|NAME) +(\S+)$`)

// hasCrashedIn reports whether the process has ended while the test with the given name, or one below it, was running.
// A signal does not count, since it comes from outside, as for want of memory.
func (p *plainOutput) hasCrashedIn(name string) bool {
	turns := turn.FindAllStringSubmatch(p.text, -1)
	if p.err == nil || turns == nil || strings.Contains(p.text, "\nsignal: ") {
		return false
	}
	last := turns[len(turns)-1][1]
	hasEnded := slices.ContainsFunc([]string{"PASS", "SKIP", "FAIL"}, func(result string) bool {
		return p.hasResult(result, topLevel(last))
	})
	return !hasEnded && strings.HasPrefix(last+"/", name+"/")
}

// excerpt returns the end of the output of the test with the given name and of its subtests.
func (p *plainOutput) excerpt(name string) (lines []string) {
	current := ""
	for line := range strings.SplitSeq(strings.TrimSpace(p.text), "\n") {
		if m := turn.FindStringSubmatch(line); m != nil {
			current = m[1]
		} else if strings.HasPrefix(current+"/", name+"/") && !framing.MatchString(line) {
			lines = append(lines, indent+strings.TrimPrefix(line, indent))
		}
	}
	return lines[max(0, len(lines)-shownLines):]
}

// framing matches the other lines that go test adds to the output of tests.
var framing = lazyregexp.New(`^(=== | *--- (PASS|SKIP|FAIL): |FAIL(\t|$))`)

func (s *suite) plainTimeout() time.Duration {
	return min(maxPlainTime, cmp.Or(s.timeout, maxPlainTime))
}

func (s *suite) describePlainTimeout() string {
	return fmt.Sprintf("under go test it has not ended within %v", s.plainTimeout())
}

// plainObstacle returns the reason for which t must not run under plain go test, or "".
func (s *suite) plainObstacle(t *test) string {
	switch {
	case !s.plain:
		return "go test was not tried, because of -plain=false"
	case s.plainIsExplicit:
		return ""
	case t.reachedOutside:
		return "go test was not tried, since the test would reach the real machine; -plain tries it anyway"
	case t.prebuilt != "":
		return "go test was not tried, since it would not build " + t.prebuilt + "; -plain tries it anyway"
	}
	return ""
}

// tryPlain runs t once under plain go test, and describes the result of its part with the given name. If that passes
// there and fails in every seed, the cause is more likely a limit of the simulation than a bug.
func (s *suite) tryPlain(ctx context.Context, t *test, name string) string {
	if obstacle := s.plainObstacle(t); obstacle != "" {
		return obstacle
	}
	alone := ""
	if !s.together {
		alone = ", when it runs alone"
	}
	switch actual := s.plainOutputOf(ctx, t); {
	case actual.hasResult("PASS", name) && (actual.err == nil || name != t.name):
		result := "it fails in every seed but passes under go test, so it may depend on something that is not simulated"
		if users := build.CgoUsers(s.source()); len(users) > 0 {
			result += ", such as cgo in " + strings.Join(users, ", ")
		}
		return result
	case actual.hasResult("SKIP", name):
		return "go test skips it"
	case actual.err == nil:
		return "go test succeeds, but prints no result for it"
	case actual.hasTimedOut():
		return s.describePlainTimeout()
	case strings.Contains(actual.text, "=== RUN   "+name+"\n") && t.prebuilt != "":
		return "it fails under go test too" + alone + ", but go test has not built " + t.prebuilt
	case strings.Contains(actual.text, "=== RUN   "+name+"\n"):
		return "it fails under go test too" + alone
	default:
		return "go test has failed before it, or has not printed its result: " + actual.err.Error()
	}
}

// plainOutputOf runs t under plain go test, unless it has run there before.
func (s *suite) plainOutputOf(ctx context.Context, t *test) *plainOutput {
	if t.plainOutput == nil {
		fmt.Fprintf(s.Stderr, "schism: running %s of %s once outside the simulation; -plain=false prevents that\n",
			t.name, s.pkg.ImportPath)
		t.plainOutput = s.runPlain(ctx, s.env, s.plainArguments(t))
	}
	return t.plainOutput
}

// plainArguments returns the arguments of the go command for t. Even the default values are there, since they must
// override GOFLAGS.
func (s *suite) plainArguments(t *test) []string {
	o := s.optionsOf(t)
	args := slices.Concat([]string{"test", "-v", "-count=1", "-vet=off", "-timeout", s.plainTimeout().String(),
		"-tags", o.tags, fmt.Sprint("-short=", o.short), fmt.Sprint("-race=", o.race), "-run", t.run, "-skip", t.skip},
		o.buildFlags.Arguments(), []string{s.argument()})
	if o.own != nil {
		args = slices.Concat(args, []string{"-args"}, o.own)
	}
	return args
}

// plainCommand returns the text for a shell that runs t under plain go test.
func (s *suite) plainCommand(t *test) string {
	words := append([]string{"go"}, s.plainArguments(t)...)
	if s.env != nil {
		words = slices.Concat([]string{"env"}, s.env, words)
	}
	for i, word := range words {
		words[i] = s.Quote(word)
	}
	return strings.Join(words, " ")
}

// runGo runs the go command with further variables.
func runGo(ctx context.Context, env, args []string) *plainOutput {
	cmd := gotool.Go(ctx, "", env, args...)
	cmd.WaitDelay = time.Second
	out, err := cmd.CombinedOutput()
	return &plainOutput{string(out), err}
}
