package zab

import "schism/sim"

// Fact returns the epoch as evidence; see [sim.Violatef].
func (e Epoch) Fact() sim.Fact { return sim.Reign(e).Fact() }

// Fact returns the transaction at i as evidence; see [sim.Violatef].
func (i Index) Fact() sim.Fact { return sim.Fact{Kind: sim.FactEntry, Number: uint64(i)} }

// Fact returns the transaction at p as evidence; see [sim.Violatef].
func (p Position) Fact() sim.Fact { return p.Index.Fact() }
