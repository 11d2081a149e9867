package mvcc

import (
	"github.com/tidwall/btree"

	"schism/raft/kvapi"
)

// trees holds the ordered collections of a [Store], whose invariants describe them.
//
// No field or method of Store may name this type. Go compiles all methods of a generic type again in each package that
// can reach it, even through an unexported field. Each importer of a server would then compile four kinds of B-tree,
// although it cannot call them. So the store holds its trees as an any, and treesOf is a function instead of a method.
type trees struct {
	keys     keys
	log      btree.Map[place, *change]
	leases   btree.Map[kvapi.LeaseID, lease]
	attached btree.Set[string]
}

// treesOf returns the trees of s. A store gets them when it first needs them.
func treesOf(s *Store) *trees {
	if s.trees == nil {
		s.trees = newTrees()
	}
	return s.trees.(*trees)
}

// newTrees returns empty trees. It is not inlined, so that treesOf is small enough to be.
//
//go:noinline
func newTrees() *trees { return &trees{keys: newKeys()} }

// copy returns an independent copy, which shares memory with t until either is changed.
func (t *trees) copy() *trees {
	return &trees{keys: t.keys.copy(), log: *t.log.Copy(), leases: *t.leases.Copy(), attached: *t.attached.Copy()}
}
