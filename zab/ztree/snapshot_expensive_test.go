//go:build expensive

package ztree

import (
	"errors"
	"slices"
	"testing"
)

// Forging and decoding the deepest trees takes seconds.
func TestDecodeLimitsTheDepth(t *testing.T) {
	deep := []int{0}
	for len(deep) <= maxDepth {
		deep = append(deep, len(deep))
	}
	names := append([]string{""}, slices.Repeat([]string{"a"}, maxDepth)...)
	if _, err := Decode(forge(deep[:maxDepth], names), nil); err != nil {
		t.Error(err)
	}
	if _, err := Decode(forge(deep, names), nil); !errors.Is(err, ErrSnapshot) {
		t.Errorf("a chain that is too deep decodes, error %v", err)
	}
}
