//go:build expensive

package lesson

import "testing"

func TestThousandPlaysAreDescribedTruly(t *testing.T) { checkPlays(t, 1000) }
