package command

import (
	"slices"
	"strings"

	"schism/sim/lazyregexp"
)

// commonFlags lists the flags that most users need, for each subcommand that has many flags.
var commonFlags = map[string][]string{
	"check":     {"model", "level", "html"},
	"ci":        {"time", "timeout", "corpus", "junit", "shard", "details"},
	"explain":   {"seed", "shrink"},
	"hunt":      {"seeds", "time", "keep-going", "artifacts", "details"},
	"init":      {"module", "servers", "port"},
	"maelstrom": {"workload", "bin", "node-count", "time-limit", "rate", "nemesis", "test-count"},
	"mutate":    {"every", "time"},
	"replay":    {"aligned", "details"},
	"run":       {"seed", "trace"},
	"show":      {"seed", "output", "format"},
	"shrink":    {"seed", "output", "time"},
	"survey":    {"time", "runs"},
	"test":      {"run", "seeds", "seed", "time", "save", "race", "v"},
}

var (
	// flagSection matches the list of flags in a help page, with its title.
	flagSection = lazyregexp.New(`(?m)^Flags:\n(?: .*\n)+`)
	// flagEntry matches one flag in that list, and captures its name. cobra prints "  -o, --output file  text". Package
	// flag, which the subcommand test uses, prints "  -seeds A-B", and the text on further lines.
	flagEntry = lazyregexp.New(`(?m)^ +(?:-\w, )?--?([\w.-]+).*\n(?:(?: {4}\t| {7}).*\n)*`)
)

// commonFlagsFirst divides the alphabetical list of flags in a help page into the common flags, in the given order, and
// the others.
func commonFlagsFirst(page string, common []string) string {
	if len(common) == 0 {
		return page
	}
	return flagSection.ReplaceAllStringFunc(page, func(section string) string {
		first := make([]string, len(common))
		var others []string
		for _, entry := range flagEntry.FindAllStringSubmatch(section, -1) {
			if i := slices.Index(common, entry[1]); i >= 0 {
				first[i] = entry[0]
			} else {
				others = append(others, entry[0])
			}
		}
		return "Common flags:\n" + strings.Join(first, "") + "\nOther flags:\n" + strings.Join(others, "")
	})
}
