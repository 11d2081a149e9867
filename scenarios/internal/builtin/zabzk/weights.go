package zabzk

import (
	"slices"

	"schism/zab"
)

// VoteOf implements sides.Weighted. No check uses it, so it may rely on the code of package zab.
func (m zabMembership) VoteOf(i int) (group, weight int) {
	slot := zab.Slot(i)
	return 1 + slices.IndexFunc(m.Groups, func(g zab.Group) bool { return g.Members.Has(slot) }), m.Weight(slot)
}
