package harness

import (
	"fmt"
	"testing"
)

func TestAssertionThatHasHeldOnceStaysMet(t *testing.T) {
	r := new(Run)
	for i, step := range []struct{ holds, want bool }{{false, false}, {true, true}, {false, true}} {
		NoteSometimes(r, "elects", step.holds)
		rigWant(t, fmt.Sprint("evaluation ", i+1), r.sometimes["elects"], step.want)
	}
}
