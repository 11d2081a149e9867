//go:build enable_antithesis_sdk && !old_sdk

// Package internal writes the lines of the stand-in.
package internal

import (
	"encoding/json"
	"os"
	"runtime"
)

// prelude has a line of another kind, a declaration, and the assertion that fails in a build without cgo.
var prelude = []string{
	`{"antithesis_sdk":{"sdk_version":"0.9.0"}}`,
	`{"antithesis_assert":{"hit":false,"assert_type":"always","condition":false,"message":"declared"}}`,
	`{"antithesis_assert":{"hit":true,"assert_type":"always","condition":false,"location":{"file":""},` +
		`"message":"Go application under test compiled with CGO enabled"}}`,
}

var output = func() *os.File {
	f, err := os.OpenFile(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil || f.Truncate(0) != nil { // as v0.5.0 does
		return nil
	}
	for _, line := range prelude {
		f.WriteString(line + "\n")
	}
	return f
}()

// Emit writes an assertion of the caller's caller.
func Emit(kind, display string, ok bool, message string, details map[string]any) {
	_, file, line, _ := runtime.Caller(2)
	json.NewEncoder(output).Encode(map[string]any{"antithesis_assert": map[string]any{
		"hit": true, "assert_type": kind, "display_type": display, "condition": ok, "message": message,
		"details":  details,
		"location": map[string]any{"class": "main", "function": "main", "file": file, "begin_line": line},
	}})
}
