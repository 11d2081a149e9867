//go:build expensive && linux

package maelstrom

import (
	"io"
	"testing"

	"schism/scenarios"
)

func TestCaseOfARaceNeedsTheRaceDetector(t *testing.T) {
	for flags, isMet := range map[string]bool{"": false, " --race": true} {
		test := parseFlags(t, echoFlags+" --arg echo-right"+flags)
		c, firstNode, err := test.flags.check()
		if err == nil {
			c.Program, err = test.buildProgram(t.Context(), "testdata/node", io.Discard)
		}
		if err != nil {
			t.Fatal(err)
		}
		c.Command = "echo-right"

		r := scenarios.NewRunner(scenarios.Hosting(test.begin(c, firstNode, nil))).Run(1, scenarios.Options{})
		test.Close()
		if lacks := r.Checklist.Lacks("data-race:main.count", nil); (lacks == nil) != isMet {
			t.Errorf("with the flags %q, the case has the weaknesses %q", flags, lacks)
		}
	}
}
