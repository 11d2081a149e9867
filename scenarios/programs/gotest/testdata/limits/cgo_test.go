//go:build cgo

package limits

import "testing"

func TestCgo(t *testing.T) {}
