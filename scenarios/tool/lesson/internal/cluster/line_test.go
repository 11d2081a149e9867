package cluster

import (
	"strings"
	"testing"

	"schism/raft/kvapi"
	"schism/sim"
	"schism/zab/zkapi"
)

// FuzzParseLine checks that both stores can read the requests of every accepted line.
func FuzzParseLine(f *testing.F) {
	for _, value := range []string{"blue", `"`, "};", "\xff", "KEY"} {
		fill := strings.NewReplacer("KEY", "color", "VALUE", value, "OLD", value, "REV", "3", "SERVER", "n2")
		for _, form := range forms {
			text := "at 1s " + fill.Replace(form.syntax)
			if l, err := ParseLine(text); err != nil || l.Verb != form.verb {
				f.Errorf("%q: got %q, %v", text, l.Verb, err)
			}
			f.Add(text)
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		l, err := ParseLine(text)
		if err != nil || l.Verb == Store {
			return
		}
		for _, request := range l.Requests(false, sim.Client(1), 0) {
			if _, err := kvapi.ParseOp(request); err != nil {
				t.Error(err)
			}
		}
		for _, request := range l.Requests(true, sim.Client(1), 0) {
			if _, err := zkapi.ParseOp(request); err != nil {
				t.Error(err)
			}
		}
	})
}

func TestParseLineRejects(t *testing.T) {
	for _, text := range []string{"", "1s", "at get x", "-1s get x", "get size", "put x", "compact 0", "get x soon"} {
		if _, err := ParseLine(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}
