package printable

import "fmt"

// Answer returns the output of an operation as text. An input with a method Answer words it, because some outputs mean
// little alone: an empty reply is "ok" after a write, and "not found" after a read.
func Answer(input, output any) string {
	if in, ok := input.(interface{ Answer(output any) string }); ok {
		return in.Answer(output)
	}
	return fmt.Sprint(output)
}
