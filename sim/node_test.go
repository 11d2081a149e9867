package sim

import "testing"

func TestRenameChangesPrintingAndParsingUntilItIsRestored(t *testing.T) {
	check := func(names map[NodeID]string, others ...string) {
		t.Helper()
		for id, name := range names {
			if parsed, ok := ParseNodeID(name); id.String() != name || parsed != id || !ok {
				t.Errorf("%s is printed as %s, and parsed as %d", name, id, parsed)
			}
		}
		for _, name := range others {
			if _, ok := ParseNodeID(name); ok {
				t.Errorf("%s is a name", name)
			}
		}
	}
	restore := Rename(0, []string{"lin-kv"})
	check(map[NodeID]string{Server(1): "n0", Server(11): "n10", Client(1): "c1", Dependency(1): "lin-kv",
		Dependency(2): "d2"}, "c0", "n00", "n32767")
	restore()
	check(map[NodeID]string{Server(1): "n1", Server(32767): "n32767", Dependency(1): "d1"}, "n0", "lin-kv")
}
