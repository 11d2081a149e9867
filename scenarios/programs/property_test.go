//go:build expensive && linux

package programs_test

import (
	"flag"
	"testing"

	"schism/scenarios/rapidtest"
)

func TestProgramsUnderRapid(t *testing.T) {
	if checks := flag.Lookup("rapid.checks"); checks.Value.String() == checks.DefValue {
		checks.Value.Set("10")
		defer checks.Value.Set(checks.DefValue)
	}
	rapidtest.Check(t, usual(t, kv(""), "crash-storm"))
}
