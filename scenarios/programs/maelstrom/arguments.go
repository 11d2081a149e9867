package maelstrom

import (
	"regexp"
	"strconv"
	"strings"

	"schism/scenarios/internal/cases/recorded"
)

var (
	// plainWord matches an argument that needs no quotes in a case, and savedWord any argument there.
	plainWord = regexp.MustCompile(`^[\w,./=-]+$`)
	savedWord = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\S+`)
	// commandLine matches the line of a case that holds the arguments.
	commandLine = regexp.MustCompile(`(?m)^setting ` + recorded.MaelstromCommand + ` (.*)$`)
)

// joinArguments returns arguments on one line, in the form that ArgumentsOf reads.
func joinArguments(args []string) string {
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = arg
		if !plainWord.MatchString(arg) {
			words[i] = strconv.Quote(arg)
		}
	}
	return strings.Join(words, " ")
}

// ArgumentsOf returns the arguments of the test that has saved a case, or nil if the text is no case of such a test.
func ArgumentsOf(caseText []byte) (args []string) {
	line := commandLine.FindSubmatch(caseText)
	if line == nil {
		return nil
	}
	for _, word := range savedWord.FindAllString(string(line[1]), -1) {
		if unquoted, err := strconv.Unquote(word); err == nil {
			word = unquoted
		}
		args = append(args, word)
	}
	return args
}
