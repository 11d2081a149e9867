package build

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// snapshotFunction matches the declaration of a function that may shorten a log. Calls would not do, because of
	// slices.Compact and json.Compact.
	snapshotFunction = regexp.MustCompile(`^func (\([^)]*\) )?\w*(?i:snapshot|compact|checkpoint)`)
	// snapshotFile matches the files in which libraries do so. Those for metrics and traces have snapshots too.
	snapshotFile = regexp.MustCompile(`raft.*snap|compaction|checkpoint`)
)

// HasSnapshots guesses from names in the source whether the program takes snapshots or compacts a log. It does not read
// the files of released libraries, of which there may be thousands.
func (b *Binary) HasSnapshots() bool {
	return slices.ContainsFunc(b.compiled, func(file string) bool {
		module, _, isReleased := strings.Cut(file, "@")
		isOfServer := strings.HasPrefix(b.compiled[0], module+"@")
		if isReleased && !isOfServer {
			return snapshotFile.MatchString(file)
		}
		return slices.ContainsFunc(b.SourceLines(file), snapshotFunction.MatchString)
	})
}
