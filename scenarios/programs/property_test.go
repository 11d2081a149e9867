//go:build expensive && linux

package programs_test

import (
	"flag"
	"testing"

	"schism/scenarios/rapidtest"
)

func TestProgramsUnderRapid(t *testing.T) {
	checks := flag.Lookup("rapid.checks").Value
	defer checks.Set(checks.String())
	checks.Set("10")
	rapidtest.Check(t, usual(t, kv(""), "crash-storm"))
}
