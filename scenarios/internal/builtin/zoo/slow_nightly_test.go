//go:build expensive && nightly

package zoo

func init() { studiesSlowBugs = true }

var _ = TestShrunkCasesPassOnceFixed
var _ = TestLinesAreTrueForManyMutants
