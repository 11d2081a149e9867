package harness

import "testing"

func TestOptIsASettingOnlyOnRequest(t *testing.T) {
	for _, tt := range []struct {
		name   string
		state  runState
		values []string
		want   string
	}{
		{"no request", runState{}, nil, "off"},
		{"a request", runState{}, []string{"on"}, "on"},
		{"a case with it", runState{replays: true, given: []Setting{{Name: "probe", Value: "on"}}}, nil, "on"},
		{"an older case", runState{replays: true}, []string{"on"}, "off"},
	} {
		rigWant(t, tt.name, Opt(&Run{runState: tt.state}, "probe", "off", tt.values), tt.want)
	}
}
