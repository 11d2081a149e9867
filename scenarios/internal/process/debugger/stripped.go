package debugger

import (
	"debug/elf"
	"debug/macho"
)

// isStripped reports whether a binary for Linux or macOS is known to lack debug information.
func isStripped(binary string) bool {
	if f, err := elf.Open(binary); err == nil {
		defer f.Close()
		return f.Section(".debug_info") == nil && f.Section(".zdebug_info") == nil
	}
	if f, err := macho.Open(binary); err == nil {
		defer f.Close()
		return f.Segment("__DWARF") == nil
	}
	return false
}
