//go:build expensive && nightly

package doctest

import "testing"

func TestShellCommandsWithADownloadedModule(t *testing.T) { testShellCommands(t, true) }
