package node

import (
	"fmt"
	"testing"

	"schism/sim"
)

func TestIdentityOfARaceDoesNotDependOnTheOrder(t *testing.T) {
	linesOf := func(string) []string { return []string{"x = 1", "print(x)", "s.t.x[r.k] = 2", "x++", "y += b.Len()"} }
	by := func(kind, function string, line int) access {
		return access{kind, stack{at(function, fmt.Sprint("m/a.go:", line))}}
	}
	inLibrary := access{"write", stack{at("bytes.(*Buffer).Len", "bytes/buffer.go:9"), at("f", "m/a.go:5")}}
	for want, pair := range map[string][2]access{
		"data-race:g, x in f and g, a.go:1, x = 1":          {by("write", "g", 1), by("read", "f", 2)},
		"data-race:f, x in f and g, a.go:3, s.t.x[r.k] = 2": {by("write", "g", 1), by("write", "f", 3)},
		"data-race:f, x in f, a.go:1, x = 1":                {by("write", "f", 1), by("write", "f", 3)},
		"data-race:f, x in f and g, a.go:4, x++":            {by("write", "f", 4), by("read", "g", 2)},
		"data-race:f, y in f and g, a.go:5, y += b.Len()":   {by("write", "f", 5), by("read", "g", 2)},
		"data-race:f, , a.go:5, y += b.Len()":               {inLibrary, by("read", "g", 2)},
	} {
		for first := range 2 {
			var v sim.Violation
			identifyRace(&v, pair[first], pair[1-first], linesOf)
			if got := fmt.Sprintf("%s, %s, %s, %s", v.ID, v.Subkind, v.Place, v.Source); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		}
	}
}
