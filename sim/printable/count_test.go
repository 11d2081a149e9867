package printable

import "testing"

func TestCountFormsRegularPlurals(t *testing.T) {
	for _, noun := range [][2]string{
		{"run", "runs"}, {"key", "keys"}, {"reply", "replies"}, {"watch", "watches"}, {"epoch", "epochs"},
		{"crash", "crashes"}, {"loss", "losses"},
	} {
		for n, want := range []string{"0 " + noun[1], "1 " + noun[0], "2 " + noun[1]} {
			if got := Count(n, noun[0]); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
}

func TestListJoinsItemsAsASentenceDoes(t *testing.T) {
	items := []string{"a", "b", "c"}
	for n, want := range []string{"", "a", "a and b", "a, b and c"} {
		if got := List(items[:n]); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
