//go:build expensive && nightly

package doctest

import "testing"

func TestAnswersOnAvailabilityHoldForManySeeds(t *testing.T) { testAnswersOnAvailability(t, 40) }
