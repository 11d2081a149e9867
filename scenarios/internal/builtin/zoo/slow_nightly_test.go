//go:build expensive && nightly

package zoo

func init() {
	studiesSlowBugs = true
	fixedEvery = 8
	auditedMutants = 60
}

var _ = TestShrunkCasesPassOnceFixed
var _ = TestLinesAreTrueForManyMutants
