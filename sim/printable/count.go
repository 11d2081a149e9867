package printable

import (
	"fmt"
	"strings"
)

// Count returns a number with the noun that it counts: "1 run", "2 runs", "2 replies", "2 watches". The noun must have
// a regular plural.
func Count[N int | uint64](n N, noun string) string {
	stem, y := strings.CutSuffix(noun, "y")
	switch {
	case n == 1:
	case y && strings.TrimRight(stem, "aeiou") == stem:
		noun = stem + "ies"
	case strings.HasSuffix(noun, "tch") || strings.HasSuffix(noun, "sh") || strings.HasSuffix(noun, "ss"):
		noun += "es"
	default:
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

// Plural returns singular if n is 1, and plural otherwise.
func Plural[N int | uint64](n N, singular, plural string) string {
	if n == 1 {
		return singular
	}
	return plural
}

// List joins items as in a sentence: "a", "a and b", or "a, b and c".
func List(items []string) string {
	last := len(items) - 1
	if last < 1 {
		return strings.Join(items, "")
	}
	return strings.Join(items[:last], ", ") + " and " + items[last]
}
