//go:build !enable_antithesis_sdk || old_sdk

package internal

// Emit does nothing.
func Emit(string, string, bool, string, map[string]any) {}
