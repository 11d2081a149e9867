package command

import (
	"debug/buildinfo"

	"schism/scenarios/tool/gotool"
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
			adopt("ldflags", gotool.DefinitionsIn(s.Value))
		}
	}
}
