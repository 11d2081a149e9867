//go:build expensive && linux

package programs_test

import (
	"testing"

	"schism/scenarios/rapidtest"
)

func TestProgramsUnderRapid(t *testing.T) { rapidtest.Check(t, usual(t, kv(""), "crash-storm")) }
