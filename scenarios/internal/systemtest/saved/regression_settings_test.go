//go:build expensive

package saved

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/corpus"
)

const restart = "1s call put k0 1; 2s crash n1; 3s restart n1; 4s call get k0"

func TestFormerValueShowsOnlyTheGuardedBug(t *testing.T) {
	broken := release{timeout: ms, sync: "false", forgets: true}
	fixed := release{timeout: ms, sync: "false"}
	powerLoss := fixed.failure(t, strings.Replace(restart, "crash n1", "crash n1 losing 100%", 1))
	c := broken.failure(t, restart)
	c.Guard.Original = caseedit.Inputs(powerLoss)
	text := fixed.save(t, c.Text())
	fixed.replay(t, text, "this may be another bug")

	safe := release{timeout: ms, sync: "true"}
	safe.replay(t, text, "passed")
	safe.needsSync = true
	safe.replay(t, text, `further runs with the former setting "sync false" had another violation`)
}

func TestFailureUnderAFormerValueNamesItsRemedy(t *testing.T) {
	c := release{timeout: ms, sync: "false"}.failure(t, strings.Replace(restart, "crash n1", "crash n1 losing 100%", 1))
	c.Expect = "clean"

	safe := release{timeout: ms, sync: "true"}
	safe.replay(t, c.Text(), `"sync false", which the test no longer has; if that former configuration need not work, `+
		`delete the line "constant sync false"`)
	safe.replay(t, safe.save(t, safe.consent(t, c.Text())), "passed")
}

func TestLostConstantNamesItsRemedy(t *testing.T) {
	open := release{timeout: ms, logLevel: "info", forgets: true}.failure(t, restart).Text()
	text := release{timeout: ms, logLevel: "info"}.save(t, open)
	for _, level := range []string{"debug", ""} {
		edited := release{timeout: ms, logLevel: level}
		edited.replay(t, text,
			`"log-level info"; if the bug does not need it, delete the line "constant log-level info"`)
		mended := edited.consent(t, text)
		edited.replay(t, mended, "passed")
		edited.replay(t, edited.save(t, mended), "passed")
	}
}

func TestSaveKeepsAFormerValueOfAPassingCase(t *testing.T) {
	open := release{timeout: ms, sync: "false", forgets: true}.failure(t, restart).Text()
	text := release{timeout: ms, sync: "false"}.save(t, open)

	safe := release{timeout: ms, sync: "true"}
	safe.replay(t, text, "passed")
	safe.replay(t, safe.save(t, safe.consent(t, text)), "passed")
}

// consent checks that save refuses a case, and returns its text without the line that the refusal names.
func (v release) consent(t *testing.T, text []byte) []byte {
	t.Helper()
	_, err := (&scenarios.CorpusCase{Case: must(v.table().ParseCase(text))}).Accept(t.Context())
	line := regexp.MustCompile(`not saved, .*delete the line "(.*)" from`).FindStringSubmatch(fmt.Sprint(err))
	if line == nil {
		t.Fatalf("save has the error %v, want a line to delete", err)
	}
	return []byte(strings.Replace(string(text), line[1]+"\n", "", 1))
}

func TestLostConstantExcludesOnlyAnEarlierFailureOfAnotherSimulator(t *testing.T) {
	c := release{timeout: 100 * ms, sync: "false"}.failure(t,
		"200ms call put k0 1; 201ms crash n1 losing 100%; 300ms restart n1; 600ms call get k0")
	c.Simulator--
	safe := release{timeout: 100 * ms, sync: "true"}
	safe.replay(t, c.Text(), "no verdict: not reproduced")

	review := (&scenarios.CorpusCase{Case: must(safe.table().ParseCase(c.Text()))}).Review()
	review.Earlier = new(corpus.Earlier)
	if r := must(review.Check(t.Context())); r.Outcome != corpus.Excluded {
		t.Errorf("the earlier failure has the conclusion %q", r.Summary())
	}
}
