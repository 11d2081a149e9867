package steps

import "schism/sim"

// BlockedAfter lets a test see the hint for a blocked test at once.
var BlockedAfter = &blockedAfter

// Digest returns the digest of the run so far.
func (c *Cluster) Digest() sim.Digest { return c.run.live.View().Digest() }
