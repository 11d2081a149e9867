//go:build expensive && nightly

package rapidtest_test

import "testing"

func TestManySwarmsAreSurvived(t *testing.T) { testSwarms(t) }
