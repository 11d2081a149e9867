package recording

import (
	"fmt"
	"strings"
	"testing"

	"schism/sim"
)

func TestSlicesOfAThreadNest(t *testing.T) {
	of := func(node int, from, to sim.Time) span { return span{node: node, from: from, to: to} }
	for _, test := range []struct {
		name  string
		spans []span
		want  string
	}{
		{"events 1 ns apart", []span{of(1, 0, 0), of(1, 1, 1)}, "1:0+0.001 1:0.001+1"},
		{"events at one time", []span{of(1, 0, 0), of(1, 0, 0), of(1, 500, 500)}, "1:0+0.5 1:0+0.5 1:0.5+1"},
		{"two nodes", []span{of(2, 1, 1), of(1, 0, 0)}, "1:0+1 2:0.001+1"},
		{"one within another", []span{of(1, 2000, 4000), of(1, 0, 9000)}, "1:0+9 1:2+2"},
		{"one that outlasts two", []span{of(1, 0, 6000), of(1, 1000, 4000), of(1, 2000, 9000)},
			"1:0+6 1:1+3 1:2+2 1:4+2 1:6+3"},
	} {
		t.Run(test.name, func(t *testing.T) {
			var got []string
			for _, e := range completeEvents(eventsProcess, test.spans) {
				got = append(got, fmt.Sprintf("%d:%v+%v", e.Thread, e.At, e.Duration))
			}
			if strings.Join(got, " ") != test.want {
				t.Errorf("got %v, want %s", got, test.want)
			}
		})
	}
}
