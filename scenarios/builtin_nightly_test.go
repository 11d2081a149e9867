//go:build expensive && nightly

package scenarios_test

import "testing"

func TestObservingDoesNotChangeTheOtherRuns(t *testing.T) { testObserving(t, false) }
