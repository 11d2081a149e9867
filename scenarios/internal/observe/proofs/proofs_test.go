package proofs

import (
	"fmt"
	"testing"
)

func TestOnlyTheLatestCompleteResultsAreKept(t *testing.T) {
	var m Memory
	recall := func(key int, result string, isComplete bool) any {
		return m.Recall(fmt.Append(nil, key), func() (any, bool) { return result, isComplete })
	}
	for key := range capacity + 1 {
		recall(key, "old", true)
	}
	recall(-1, "aborted", false)

	for key, want := range map[int]string{-1: "new", 0: "new", 1: "old", capacity: "old"} {
		if got := recall(key, "new", false); got != want {
			t.Errorf("key %d has the result %q, want %q", key, got, want)
		}
	}
}
