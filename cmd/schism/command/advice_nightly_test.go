//go:build expensive && nightly

package command_test

import "testing"

func TestPastedAdviceHidesNoLossOfAnyStore(t *testing.T) {
	seen := coverage{}
	for _, fault := range []string{"partition", "crash", "power"} {
		for _, bait := range []string{"", "stale", "late", "panic", "stuck"} {
			tryStore(t, seen, flaws{fault, bait}, "default", unchanged)
		}
		tryStore(t, seen, flaws{fault, "stale"}, "few keys", withFewKeys)
		tryStore(t, seen, flaws{fault, ""}, "blind", blinded)
	}
	seen.require(t, "admitted passes")
}
