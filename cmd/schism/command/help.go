package command

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// fitHelp returns a function that prints the text of help with the common flags first, within the width of a terminal.
func fitHelp(help func(*cobra.Command, []string)) func(*cobra.Command, []string) {
	return func(c *cobra.Command, args []string) {
		out := c.OutOrStdout()
		s, isScreen := forPeople(out).(screen)
		if isScreen {
			c.Long = refill(c.Long, s.width)
		}
		var text strings.Builder
		c.SetOut(&text)
		help(c, args)
		c.SetOut(out)
		page := commonFlagsFirst(text.String(), commonFlags[c.Name()])
		if !isScreen {
			fmt.Fprint(out, page)
			return
		}
		fmt.Fprint(s, strings.ReplaceAll(page, "    \t", "        ")) // package flag indents with a tab
	}
}

// refill breaks the prose in a description anew, for another width. Indented lines, such as code, stay as they are.
func refill(text string, width int) string {
	if width < leastWidth {
		return text
	}
	var lines []string
	for line := range strings.SplitSeq(text, "\n") {
		if last := len(lines) - 1; last >= 0 && continuesSentence(lines[last], line) {
			lines[last] += " " + line
		} else {
			lines = append(lines, line)
		}
	}
	for i, line := range lines {
		if !strings.HasPrefix(line, " ") {
			lines[i] = fill("", strings.Split(line, " "), 0, width)
		}
	}
	return strings.Join(lines, "\n")
}

// continuesSentence reports whether line continues the prose of the previous line. Code and lists are indented, or have
// dashes; two dashes begin a flag.
func continuesSentence(previous, line string) bool {
	isProse := func(s string) bool { return s != "" && s[0] != ' ' }
	isItem := strings.HasPrefix(line, "-") && !strings.HasPrefix(line, "--")
	hasEnded := strings.HasSuffix(previous, ".") || strings.HasSuffix(previous, ":")
	return isProse(previous) && isProse(line) && !isItem && !hasEnded
}
