//go:build cgo

package cgoonly

import "testing"

func TestCgo(t *testing.T) {}
