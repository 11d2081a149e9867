//go:build expensive && nightly

package paxos

func init() { lastSeed = 5 }

var _ = TestPaxos
var _ = TestFlexiblePaxos
var _ = TestPaxosIsSafeExactlyIfItsQuorumsOverlap
