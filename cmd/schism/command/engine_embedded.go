//go:build page

package command

import "embed"

// engineFile holds engine.gob, which "make build" writes before it builds this package. The pattern also matches
// engine.go, because go mod vendor ignores build tags, and fails if a pattern matches no file.
//
//go:embed engine.go*
var engineFile embed.FS

// embeddedEngine returns the engine of the page, or nil if its file was missing.
func embeddedEngine() []byte {
	data, _ := engineFile.ReadFile("engine.gob")
	return data
}
