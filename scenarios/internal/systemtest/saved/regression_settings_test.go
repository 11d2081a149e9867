package saved

import (
	"strings"
	"testing"

	"schism/scenarios/internal/failure/caseedit"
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
		`update the case with "schism save`)
	safe.replay(t, safe.save(t, c.Text()), "passed")
}

func TestLostConstantNamesItsRemedy(t *testing.T) {
	open := release{timeout: ms, logLevel: "info", forgets: true}.failure(t, restart).Text()
	text := release{timeout: ms, logLevel: "info"}.save(t, open)
	for _, level := range []string{"debug", ""} {
		edited := release{timeout: ms, logLevel: level}
		edited.replay(t, text, `"log-level info"; if the bug does not need it, update the case with "schism save`)
		edited.replay(t, edited.save(t, text), "passed")
	}
}
