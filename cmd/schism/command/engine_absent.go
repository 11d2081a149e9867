//go:build !page

package command

// embeddedEngine returns nil: this binary builds the engine of the page when it is needed.
func embeddedEngine() []byte { return nil }
