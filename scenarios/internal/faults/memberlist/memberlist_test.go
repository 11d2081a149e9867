package memberlist

import "testing"

func TestOnlyMembersWithoutAVoteHaveARole(t *testing.T) {
	if got, want := WithRole(0b1011, 0b1001, "learner"), "n1, n2:learner, n4"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
