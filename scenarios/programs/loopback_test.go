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

func TestPortsOfOtherServersAreGuessed(t *testing.T) {
	for _, test := range []struct {
		first, second, private []int
		want                   string
	}{
		{[]int{7000, 8080}, []int{7010, 8081}, nil, "[[7000 7010 7020] [8080 8081 8082]]"},
		{[]int{7000, 8080}, []int{7000, 8080}, []int{7000}, "[[7000 7001 7002]]"},
		{[]int{7000, 8080}, nil, []int{7000, 8080}, "[[7000 7001 7002] [8080 8081 8082]]"},
		{[]int{7000, 7001}, nil, []int{7000, 7001}, "[[7000 7100 7200] [7001 7101 7201]]"},
		{[]int{8080}, []int{8080}, nil, "[]"},
	} {
		if got := fmt.Sprint(likelyPorts(test.first, test.second, test.private, 3)); got != test.want {
			t.Errorf("%+v: got %s", test, got)
		}
	}
}
