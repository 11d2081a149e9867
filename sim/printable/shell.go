package printable

import (
	"strings"
	"unicode"
)

// ShellWord returns word as it is written in a command for a shell: in quotes, if it has characters that may have a
// meaning there. Patterns are quoted too, since zsh refuses those that match no file.
func ShellWord(word string) string {
	special := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("/-_.+:,@%", r)
	}
	if word != "" && !strings.ContainsFunc(word, special) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// Log is [Text] for whole lines that may reach the log of a CI job. It also escapes the marks at which a runner takes
// text for a command: "::" after the leading white space of a line, and "##[" or "##vso[" anywhere.
func Log(s string) string {
	var b strings.Builder
	for line := range strings.Lines(commandMarks.Replace(Text(s))) {
		if strings.HasPrefix(strings.TrimSpace(line), "::") {
			line = strings.Replace(line, ":", `\u003a`, 1)
		}
		b.WriteString(line)
	}
	return b.String()
}

var commandMarks = strings.NewReplacer("##[", `##\u005b`, "##vso[", `##vso\u005b`)
