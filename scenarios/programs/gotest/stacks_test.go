package gotest

import "testing"

func TestHangIsLocatedInTheTestAndNotInItsRunner(t *testing.T) {
	at := func(file, line string) frame { return frame{location: location{file + ":" + line, "/src/m/" + file}} }
	g := &goroutine{frames: []frame{at("a.go", "1"), at("a_test.go", "2"), at("a_test.go", "3"), at("suite.go", "4")}}
	if got := g.outermost().place; got != "a_test.go:3" {
		t.Errorf("the hang is at %s", got)
	}
}
