//go:build expensive && nightly

package etcdraft

func init() {
	tableSeeds = 100
	comparedSeeds = "20"
}

var _ = TestTable
var _ = TestHuntsMakeTheSameRunsAsSeedsAlone
var _ = TestWalkFromAnEmptyFolder
