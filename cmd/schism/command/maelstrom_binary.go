package command

import (
	"debug/buildinfo"
	"strings"

	"schism/sim/lazyregexp"
)

// adoptBuildFlags sets --tags and --ldflags to those of the binary in --bin, unless the user has given them. As flags,
// they become part of the cases and of the printed commands, which then do not need the binary.
func (m *maelstromCall) adoptBuildFlags() {
	built, err := buildinfo.ReadFile(m.bin)
	if err != nil { // --bin may name a source, or a binary that does not exist
		return
	}

	adopt := func(name, value string) {
		if value != "" && !m.flags.Changed(name) {
			_ = m.flags.Set(name, value) // any text is valid
		}
	}
	for _, s := range built.Settings {
		switch s.Key {
		case "-tags":
			adopt("tags", s.Value)
		case "-ldflags":
			adopt("ldflags", definitionsIn(s.Value))
		}
	}
}

// linkerWord matches one word in the value of -ldflags, as the go command divides it.
var linkerWord = lazyregexp.New(`'[^']*'|"[^"]*"|\S+`)

// definitionsIn returns the flags -X among the linker's flags. The others, such as -s and -linkmode, do not change the
// behavior of a node, and may not suit the simulated computer.
func definitionsIn(ldflags string) string {
	var kept []string
	isValue := false
	for _, word := range linkerWord.FindAllString(ldflags, -1) {
		name, _, hasValue := strings.Cut(strings.Trim(word, `'"`), "=")
		isDefinition := name == "-X" || name == "--X"
		if isDefinition || isValue {
			kept = append(kept, word)
		}
		isValue = isDefinition && !hasValue
	}
	return strings.Join(kept, " ")
}
