//go:build expensive && nightly

package zoo

import "testing"

func TestRatesOfFindingsStayBeyondTheSample(t *testing.T) {
	testRates(t, false, func(i int) bool { return !isRatedSample(i) })
}

func TestSkippedStepsChangeNoReportBeyondTheSample(t *testing.T) { testSkippedSteps(t, false) }
