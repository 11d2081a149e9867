//go:build expensive

package command

import "testing"

// TestCommandAtLength runs the scripts that take several CPU seconds each.
func TestCommandAtLength(t *testing.T) { runScripts(t, "testdata/script/expensive") }
