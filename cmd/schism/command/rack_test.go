//go:build linux && expensive

package command

import (
	"os"
	"strings"
	"testing"
)

// rackCrashes selects runs in which the server of testdata/edits/rack recovers from its journal.
const rackCrashes = " rack/calm --faults '3s crash n1; 3100ms restart n1'"

func TestReadsAreJudgedByTheirDamage(t *testing.T) {
	s := newEditedServer(t, "rack")
	const hunt = " installed hunt" + rackCrashes + " --seeds 1-3 --workers 1"
	s.expect("MODE=loads"+hunt, 0, `"200 LOADING" counts as an error`)
	for _, mode := range []string{"empties", "cuts"} {
		s.expect("MODE="+mode+hunt, 1, "VIOLATION linearizability", `Replies\.Errors`)
	}
}

func TestOnlyPrivateFilesHaveTheConfiguration(t *testing.T) {
	s := newEditedServer(t, "rack")
	t.Setenv("MODE", "empties")
	s.expect("installed hunt"+rackCrashes+" --workers 1 --artifacts a", 1)
	const secrets = "grep -aho 'secret-[avf]' "
	s.expect(secrets+"a/*.txtar a/*.html a/*.logs/*.log | sort -u", 0, `\Asecret-a\n\z`)
	s.expect(secrets+"a/*.logs/*.steps | sort -u", 0, `\Asecret-a\nsecret-f\nsecret-v\n\z`)

	first := printedLine(t, s.expect("installed replay a/*.txtar", 1), "logs")
	again := printedLine(t, s.expect("installed replay a/*.txtar", 1), "logs")
	if first != again || !strings.HasPrefix(first, os.TempDir()+"/schism-private/") {
		t.Errorf("equal replays have their logs in %s and %s", first, again)
	}
}

func TestWriteThroughALoggerCanBeAFix(t *testing.T) {
	s := newEditedServer(t, "rack")
	const fix = "journal.Println(key, documents[key])"
	s.edit(sourceEdit{fix, ""})
	s.expect("installed hunt"+rackCrashes+" --workers 1 --artifacts a", 1)

	s.edit(sourceEdit{fix, `journal.Println("debugging")`})
	s.expect("installed replay a/*.txtar", 1, "new log: debugging", "still fails: linearizability, exactly as saved")
	s.edit()
	s.expect("installed replay a/*.txtar", 4, "no longer fails")
}

func TestTimeoutEndsTheTrialOfABusyServer(t *testing.T) {
	s := newEditedServer(t, "rack")
	s.expect("installed list .", 0)
	out, code := outlast(t, s.dir, "MODE=polls installed ci . --time 1h --workers 1", "the whole call took")
	if code != int(exitUnknown) || !strings.Contains(out, "stopped by --timeout") {
		t.Errorf("got the exit code %d, want no verdict:\n%s", code, out)
	}
}
