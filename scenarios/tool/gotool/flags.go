// Package gotool calls the go command and Git, and reads the inputs of a build from them: GOFLAGS, the workspace and
// the changed files. The builds of a user's tests and servers use it, and so treat these alike. It is for schism's own
// packages only, but cannot be internal, since both cmd and scenarios import it.
package gotool

import (
	"context"
	"regexp"
	"strings"
)

// Flags lists the flags in GOFLAGS, without their quotes.
type Flags []string

// ReadFlags returns the value of GOFLAGS, which may come from "go env -w". It returns nil if the go command fails,
// since the command that needs the flags then reports the error.
func ReadFlags(ctx context.Context) Flags {
	text, _ := Go(ctx, "", nil, "env", "GOFLAGS").Output()
	return ParseFlags(string(text))
}

// flagWord matches one word in a list of flags, as the go command divides it.
var flagWord = regexp.MustCompile(`'([^']*)'|"([^"]*)"|(\S+)`)

// ParseFlags splits a value of GOFLAGS. A flag with spaces is quoted as a whole.
func ParseFlags(text string) (flags Flags) {
	for _, m := range flagWord.FindAllStringSubmatch(text, -1) {
		flags = append(flags, m[1]+m[2]+m[3])
	}
	return flags
}

// Value returns the value of the last flag with a name, or "" if there is none.
func (f Flags) Value(name string) (value string) {
	for _, flag := range f {
		if rest, ok := strings.CutPrefix(strings.TrimLeft(flag, "-"), name+"="); ok {
			value = rest
		}
	}
	return value
}

// Tags returns the build tags.
func (f Flags) Tags() []string { return SplitTags(f.Value("tags")) }

// SplitTags splits a value of -tags, in which commas or spaces separate the tags.
func SplitTags(list string) []string { return strings.Fields(strings.ReplaceAll(list, ",", " ")) }

// Definitions returns the part of -ldflags that sets variables of the program, such as "-X main.mode=fast".
func (f Flags) Definitions() string { return DefinitionsIn(f.Value("ldflags")) }

// DefinitionsIn returns the flags -X among the linker's flags. The others, such as -s and -linkmode, do not change the
// behavior of a program, and may not suit the simulated computer.
func DefinitionsIn(ldflags string) string {
	var kept []string
	isValue := false
	for _, word := range flagWord.FindAllString(ldflags, -1) {
		name, _, hasValue := strings.Cut(strings.Trim(word, `'"`), "=")
		isDefinition := name == "-X" || name == "--X"
		if isDefinition || isValue {
			kept = append(kept, word)
		}
		isValue = isDefinition && !hasValue
	}
	return strings.Join(kept, " ")
}
