//go:build expensive && nightly

package audit

var _ = TestSafeRulesAreValidUnderRandomFaults
var _ = TestEachSideElectsAndCommitsByTheRules
var _ = TestOneRunShowsEachUnsafeRule

func init() { *rulesCount = 200 }
