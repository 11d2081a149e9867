package programs

import (
	"fmt"
	"strings"
	"testing"
)

func TestLoopbackPortsAreChecked(t *testing.T) {
	for want, rows := range map[string][][]int{
		"<nil>":            {{8080, 8081, 8082}, {7000, 7010}},
		"not [8080]":       {{8080}},
		"not 0":            {{0, 1}},
		"not 65536":        {{65535, 65536}},
		"8081 is repeated": {{8080, 8081}, {8081, 8082}},
	} {
		if _, err := checkLoopbackPorts(rows, 2); !strings.HasSuffix(fmt.Sprint(err), want) {
			t.Errorf("%v: got %v, want %s", rows, err, want)
		}
	}
}
