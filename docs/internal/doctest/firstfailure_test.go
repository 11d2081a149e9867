//go:build expensive

package doctest

import (
	"path"
	"regexp"
	"strings"
)

// maxFailureLines is the height of a small terminal, on which the first failure of a tutorial must fit.
const maxFailureLines = 25

// otherWays maps a tutorial to the command with which its reader could also meet its first failure. The page itself has
// go test or ci, and this is the other one.
var otherWays = map[string]string{
	"your-protocol": "schism ci register/crash-storm --seeds-per-scenario 10 --corpus '' --artifacts other",
	"your-server":   "SCHISM_ARTIFACTS=../other go test -C simulation -failfast",
}

// failureToVerdict matches the output of a hunt from the headline of its first report to its verdict.
var failureToVerdict = regexp.MustCompile(`(?m)^.*\n +VIOLATION \S+: (?s:.*)^ *\d+ findings? in .*\n`)

// ci prints its first report while it still hunts, and its findings minutes later. The figures between them do not
// count, just as those before the only report of a test do not.
var (
	firstReport       = regexp.MustCompile(`(?m)^first failure: .*\n(.+\n)+`)
	findingsToVerdict = regexp.MustCompile(`(?m)^VIOLATION: (?s:.*)^\d+ findings? in .*\n`)
)

// checkFirstFailure is called before a page fixes its first bug. It checks the length of the failure that the page has
// shown, and then meets the same bug in the other way.
func (s *shell) checkFirstFailure() {
	s.t.Helper()
	command, found := otherWays[path.Base(s.t.Name())]
	if !found {
		return
	}
	s.run(command, true)
	for _, out := range []string{s.firstFailure, s.printed} {
		shown := failureToVerdict.FindString(out)
		if first := firstReport.FindString(out); first != "" && shown != "" {
			shown = first + findingsToVerdict.FindString(out)
		}
		lines := strings.Count(shown, "\n")
		s.t.Logf("%d lines from the headline to the verdict", lines)
		if lines == 0 || lines > maxFailureLines {
			s.t.Errorf("want at most %d of them:\n%s", maxFailureLines, out)
		}
	}
	s.replay()
}
