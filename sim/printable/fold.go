package printable

import (
	"strings"
	"unicode/utf8"
)

// Fold breaks s into lines of at most width characters, between words where it can.
func Fold(s string, width int) []string {
	var lines []string
	for utf8.RuneCountInString(s) > width {
		cut := 0
		for i := range s { // the last space that fits
			if utf8.RuneCountInString(s[:i]) > width {
				break
			}
			if s[i] == ' ' {
				cut = i
			}
		}
		if cut == 0 {
			cut = len(string([]rune(s)[:width]))
		}
		lines = append(lines, s[:cut])
		s = strings.TrimLeft(s[cut:], " ")
	}
	return append(lines, s)
}
