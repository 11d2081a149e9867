//go:build expensive && nightly

package zoo

import "testing"

func init() { slowToStudy = nil }

func TestRatesOfFindingsStayBeyondTheSample(t *testing.T) {
	testRates(t, false, func(i int) bool { return !isRatedSample(i) })
}

func TestSeedsAreTheFirstBeyondTheSample(t *testing.T) { testFirstSeeds(t, false) }

func TestSkippedStepsChangeNoReportBeyondTheSample(t *testing.T) { testSkippedSteps(t, false) }
