package copies

import (
	"fmt"
	"regexp"
	"strings"
)

// Operation holds the parts of the text of an operation, such as "put x 1.2". Operations have the types of their
// users, so their text is all that faults, the shrinker and reports have in common.
type Operation struct {
	// Verb is the first word, and Key the second one, or "".
	Verb, Key string
	// Value is the value that the operation writes, or "". It is the last element of Unique, since a compare-and-set
	// names the old value before the new one. Without a unique value it is the third word.
	Value string
	// Unique lists the values in the text that the default client has passed to ServiceOf.Op, such as "2.17". A
	// transaction may have several.
	Unique []string
}

// unique matches the elements of [Operation.Unique].
var unique = regexp.MustCompile(`(\d+|probe)(\.\d+)+`)

// Parse returns the parts of the input of an operation, or of its text.
func Parse(input any) Operation {
	text := fmt.Sprint(input)
	var words [3]string
	copy(words[:], strings.Fields(text))
	op := Operation{Verb: words[0], Key: words[1], Value: words[2], Unique: unique.FindAllString(text, -1)}
	if n := len(op.Unique); n > 0 {
		op.Value = op.Unique[n-1]
	}
	return op
}

// Mark returns the text of an operation with a marker after each unique value.
func Mark(operation, marker string) string {
	return unique.ReplaceAllString(operation, "${0}"+marker)
}
