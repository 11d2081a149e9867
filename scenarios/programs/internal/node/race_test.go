package node

import (
	"fmt"
	"testing"

	"schism/sim"
)

func TestIdentityOfARaceDoesNotDependOnTheOrder(t *testing.T) {
	linesOf := func(string) []string { return []string{"x = 1", "print(x)", "x = 2", "x++", "x = next(x)"} }
	by := func(kind, function string, line int) access {
		return access{kind, stack{at("bytes.(*Buffer).Len", "bytes/buffer.go:9"),
			at(function, fmt.Sprint("m/a.go:", line))}}
	}
	for want, pair := range map[string][2]access{
		"data-race:m.g, , a.go:1, x = 1":                  {by("write", "m.g", 1), by("read", "m.f", 2)},
		"data-race:m.f, , a.go:3, x = 2":                  {by("write", "m.g", 1), by("write", "m.f", 3)},
		"data-race:m.f, , a.go:1, x = 1":                  {by("write", "m.f", 1), by("write", "m.f", 3)},
		"data-race:m.f, , a.go:4, x++":                    {by("write", "m.f", 4), by("read", "m.f", 4)},
		"data-race:m.f, m.f and m.g, a.go:4, x++":         {by("write", "m.f", 4), by("read", "m.g", 5)},
		"data-race:m.g, m.f and m.g, a.go:5, x = next(x)": {by("read", "m.f", 4), by("write", "m.g", 5)},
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
