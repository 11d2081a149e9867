//go:build expensive && unix

package command

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/sim"
)

// outlast runs a command line that never ends with a timeout, and returns its output and its exit code. On a busy
// computer the timeout may come too early, so outlast doubles it until the output has the text reached.
func outlast(t *testing.T, dir, line, reached string) (string, int) {
	t.Helper()
	for limit := 2 * time.Second; ; limit *= 2 {
		c := shell(t, dir, fmt.Sprintf("export SCHISM_HANG=0; %s --timeout %v", line, limit))
		out, _ := c.CombinedOutput()
		if strings.Contains(string(out), reached) || limit > time.Minute {
			return string(out), c.ProcessState.ExitCode()
		}
	}
}

func TestTimeoutEndsEveryPhaseAndKeepsTheFindings(t *testing.T) {
	t.Parallel()
	const (
		ci   = " cell ci cell/tire --seeds-per-scenario 3 --workers 1 --junit j.xml"
		save = "cell save cell/tire -o - 2>/dev/null "
		hunt = " cell hunt cell/tire --seeds 1-3 --keep-going --workers 1"
	)
	type test struct {
		line string
		code int
		want string
	}
	together(t, map[string]test{
		"ci tries": {"CELL_HANGS_IN=trial" + ci, 3, `^no violation in 0 runs; .*: unknown$`},
		"stale case": {save + "| sed 's/^digest .*/digest 0123456789abcdef/' >c.txtar; CELL_HANGS_IN=3" + ci +
			" --corpus .", 3, "1 saved case is stale"},
		"ci hunts":       {"CELL_HANGS_IN=1" + ci, 3, `^no violation in 1 run; .*: unknown$`},
		"ci describes":   {"CELL_HANGS_IN=3" + ci, 1, `^    replay   cell run cell/tire --seed 1000003$`},
		"ci shrinks":     {"CELL_HANGS_IN=6" + ci, 1, `^ +1\. at `},
		"ci replays":     {save + ">c.txtar; CELL_HANGS_IN=1" + ci + " --corpus .", 3, "^corpus  1 case"},
		"hunt hunts":     {"CELL_HANGS_IN=4" + hunt, 1, `^1 finding in 2 of 3 runs; `},
		"hunt has ended": {"CELL_HANGS_IN=5" + hunt + " --json", 1, `^{"runs":3,"violations":3,.*"end":"timeout"`},
		"in order":       {"cell hunt cell/nap --seeds 1-1000000 --workers 1", 3, `^no violation in .*: unknown$`},
		"no worker":      {"SCHISM_WATCH=0 cell ci cell/nap --time 1h --workers 1", 3, `: unknown$`},
	}, func(t *testing.T, _ string, tt test) {
		dir := t.TempDir()
		out, code := outlast(t, dir, tt.line, "hanging\n")
		if code != tt.code {
			t.Errorf("got the exit code %d, want %d:\n%s", code, tt.code, out)
		}
		mustMatch(t, out, tt.want, `\A.*;\s+timeout\s+\w+$`, `^the whole call took \d`, `stopped\s+by\s+--timeout`)
		if strings.Contains(tt.line, "j.xml") {
			mustMatch(t, read(t, filepath.Join(dir, "j.xml")), `name="end" value="timeout"`)
		}
	})
}

func TestTimeoutThatIsNotReachedChangesNoVerdict(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	expect(t, dir, "cell ci cell/sound --seeds-per-scenario 1 --timeout 1h", 0, "^the whole call took .*; timeout 1h$")
	expect(t, dir, "cell hunt cell/sound cell/lose --seeds 1 --timeout=1h", 1, `\Aplan: 2 scenarios .*; timeout 1h$`)
	expectJSON(t, dir, "cell hunt cell/sound --seeds 1 --json --timeout 1h", 0)
	expect(t, dir, "cell hunt cell/sound --timeout -1s", 2, "must not be negative")
	mustMatch(t, terminate(t, dir, "exec cell hunt cell/nap --workers 1 --timeout 1h"), "stopped by an interrupt")
}

func TestTimeoutCountsFromTheStartOfTheFirstProcess(t *testing.T) {
	t.Parallel()
	start := callStartVariable + "=" + time.Now().Add(-time.Hour).Format(time.RFC3339Nano)
	expect(t, t.TempDir(), start+" cell hunt cell/nap --workers 1 --timeout 30m", 3, `^the whole call took \d{4}\.`)
}

// sluggard is a server that calls a function at each event.
type sluggard func()

func (s sluggard) Step(sim.Time, sim.Event, *sim.Effects) { s() }

func TestRunThatOutlastsItsTimeCanBeInterrupted(t *testing.T) {
	t.Parallel()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	naps := 25 // they outlast the grace of an interrupted run
	server := sluggard(func() {
		if naps > 0 {
			naps--
			time.Sleep(napTime)
		}
		interrupt()
	})
	table := scenarios.Usual("slow", scenarios.System{
		Server:  func(sim.NodeID, []sim.NodeID) sim.Machine { return server },
		Service: scenarios.KV(1), Sizes: []int{1},
	})[:1]
	table[0].System.Protocol.Goroutines = true

	_, out, _ := Execute(ctx, table, "hunt", table[0].Name, "--time", "1ns", "--workers", "1")
	mustMatch(t, out, "the run was interrupted")
}

// testForwardedTimeout is a part of TestForwarding, whose project in top has a test that loses writes.
func testForwardedTimeout(t *testing.T, top string) {
	const early = "before it had a result: no verdict$"
	expect(t, top, "installed ci . --timeout 1ms", 3, early)
	expect(t, top, "SETUP=hang installed --in . ci --timeout 3s", 3, early)

	out, code := outlast(t, top, "installed hunt . --seeds 1-100000000 --keep-going --workers 1", "VIOLATION")
	if code != int(exitViolation) || !strings.Contains(out, "stopped by --timeout") {
		t.Errorf("got the exit code %d, want a violation and the timeout:\n%s", code, out)
	}
}
