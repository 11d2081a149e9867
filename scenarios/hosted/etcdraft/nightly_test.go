//go:build expensive && nightly

package etcdraft

func init() { tableSeeds = 100 }

var _ = TestTable
var _ = TestWalkFromAnEmptyFolder
