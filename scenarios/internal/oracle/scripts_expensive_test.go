//go:build expensive

package oracle

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/scenarios/internal/oracle/internal/agreement"
)

// TestRecordedScripts plays both real runs of each script to the models, with the measured times and the lowest seed
// that elects the same first leader. It compares answers, watch events, elections, exits, and the time from a heal
// until all servers have a leader. Without calls, it compares the first write after each fault. Only ZooKeeper's
// leaders must have the same names. Times may differ by 2 s plus two ticks or election timeouts. A timeout equals a
// refusal to serve.
//
//   - A script that agrees must print no notice of a difference, and one that differs must print one. If only one run
//     agrees, both behaviours are real, and the rule must hold for one of them.
//   - If the real answers of either run show a split-brain or a lost write, the verdict must be invalid.
//   - An edited recording or script fails the test.
//
// -tags expensive -v -run RecordedScripts/z-grow prints both sides and the model's command. -schism.scripts FILE tests
// other scripts. The recorder runs in another folder, so give both an absolute path.
func TestRecordedScripts(t *testing.T) {
	all := readScripts(t, *scriptsFile)
	counts := map[agreement.Standing]int{}
	var releases []string
	for _, s := range all {
		t.Run(s.Name, func(t *testing.T) {
			r := readRecording(t, *scriptsFile, s)
			findings := examine(t, s, r)
			standing, err := agreement.Judge(findings)
			t.Log(s.Name, standing)
			if err != nil {
				t.Error(err)
			}
			if *scriptsFile == ownScripts && standing == agreement.Differs {
				expectKnownCause(t, s.Name, findings[0])
			}
			counts[standing]++
			releases = append(releases, r.Release)
		})
	}

	played := len(releases)
	slices.Sort(releases)
	summary := fmt.Sprintf("Of %d scripts recorded on %s, the models agree with both real runs in %d, "+
		"with one of them in %d, and with neither in %d.", played, strings.Join(slices.Compact(releases), " and "),
		counts[agreement.Agrees], counts[agreement.Varies], counts[agreement.Differs])
	t.Log(summary)

	const page = "README.md"
	manual := strings.Join(strings.Fields(readText(t, page)), " ")
	if played == len(all) && *scriptsFile == ownScripts && !strings.Contains(manual, summary) {
		t.Errorf("%s lacks that sentence", page)
	}
}
