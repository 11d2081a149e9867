package raft

import "schism/sim"

// Fact returns the term as evidence; see [sim.Violatef].
func (t Term) Fact() sim.Fact { return sim.Reign(t).Fact() }

// Fact returns the entry at i as evidence; see [sim.Violatef].
func (i Index) Fact() sim.Fact { return sim.Fact{Kind: sim.FactEntry, Number: uint64(i)} }

// Fact returns the entry at p as evidence; see [sim.Violatef].
func (p Position) Fact() sim.Fact { return p.Index.Fact() }
