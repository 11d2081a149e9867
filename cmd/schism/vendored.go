//go:build schism_vendored

package main

// The command builds the engine of its pages by the import path. This file is never compiled, but go mod vendor ignores
// build tags, and so copies the engine.
import _ "schism/cmd/schism/engine"
