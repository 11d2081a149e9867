// Package assert stands in for the package of the Antithesis Go SDK. It has the same output.
package assert

import "github.com/antithesishq/antithesis-sdk-go/internal"

// Always asserts that ok is true in each call.
func Always(ok bool, message string, details map[string]any) {
	internal.Emit("always", "Always", ok, message, details)
}

// Sometimes asserts that ok is true in some call.
func Sometimes(ok bool, message string, details map[string]any) {
	internal.Emit("sometimes", "Sometimes", ok, message, details)
}

// Reachable asserts that it is called.
func Reachable(message string, details map[string]any) {
	internal.Emit("reachability", "Reachable", true, message, details)
}

// Unreachable asserts that it is never called.
func Unreachable(message string, details map[string]any) {
	internal.Emit("reachability", "Unreachable", false, message, details)
}
