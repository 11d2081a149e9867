//go:build unix

package command

import (
	"encoding/json"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// writer is a call of a subcommand that meets a violation, and writes into the folder out.
type writer struct {
	name, line string
	// full and closed are the exit codes if out is full, and if it takes no files. With 2, closed is a refusal.
	full, closed exitCode
	// endless is a call that goes on until a signal ends it, or "". It has got far enough once all the patterns in
	// ready match a file. A signal other than SIGKILL also leaves the files in atEnd.
	endless      string
	ready, atEnd []string
}

const (
	// noRoom begins a command line for which every folder is full, the temporary one too.
	noRoom = "ulimit -f 0; "
	// closeOut makes the folder out refuse all files. Its permissions would not do that for root.
	closeOut = "rmdir out; : > out; "

	toJUnit = " --workers 1 --shrink-time 0 --junit junit.xml --artifacts out"
)

var (
	bothCases = []string{"out/cell-lose-*.txtar", "out/cell-text-*.txtar"}
	writers   = []writer{
		{name: "hunt", line: "cell hunt cell/lose --artifacts out", full: 1, closed: 2,
			endless: "cell hunt cell/lose cell/text --seeds 1-1000000000 --keep-going --workers 1 --artifacts out",
			ready:   bothCases, atEnd: []string{"out/index.html"}},
		{name: "hunt for JSON", line: "cell hunt cell/lose --artifacts out --json", full: 1, closed: 2,
			endless: "cell hunt cell/lose cell/text --seeds 1-1000000000 --keep-going --workers 1 --artifacts out " +
				"--json",
			ready: bothCases, atEnd: []string{"out/index.html"}},
		{name: "ci", line: "cell ci cell/lose --seeds-per-scenario 1" + toJUnit, full: 1, closed: 1,
			endless: "cell ci cell/lose cell/text --seeds-per-scenario 1000000000" + toJUnit,
			ready:   bothCases, atEnd: []string{"out/index.html"}},
		{name: "merge", line: "cell hunt cell/lose --shard 1/1 --json | cell merge /dev/stdin --artifacts out",
			full: 1, closed: 1},
		{name: "shrink", line: "cell shrink cell/lose --workers 1 -o out/small.txtar", full: 1, closed: 2,
			endless: "cell shrink cell/hang -o out/small.txtar"},
		{name: "run", line: "cell run cell/lose --history out/history.jsonl", full: 1, closed: 1,
			endless: "cell run cell/hang --history out/history.jsonl"},
		{name: "trace", line: "cell run cell/lose --trace-file out/trace.txt", full: 1, closed: 2},
		{name: "check", line: "cell check stale.csv --model kv --html out/page.html", full: 1, closed: 1},
		// These two give no verdict: the file is all that they are called for.
		{name: "save", line: "cell save cell/lose -o out/case.txtar", full: 2, closed: 2,
			endless: "cell save cell/hang -o out/case.txtar"},
		{name: "show", line: "cell show cell/lose --format perfetto -o out/trace.json", full: 2, closed: 2,
			endless: "cell show cell/hang --format perfetto -o out/trace.json"},
	}
)

const passingReport = `<testsuites><testsuite name="earlier" tests="1"/></testsuites>`

// folderOfWriters returns a folder with the inputs of the writers, and with the files of an earlier call.
func folderOfWriters(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	expect(t, dir, "mkdir out tmp; echo '"+passingReport+"' > junit.xml; "+
		`printf 'client,call,return,input,output\na,1,2,write x 1,\na,3,4,write x 2,\na,5,6,read x,1\n' > stale.csv`, 0)
	return dir
}

func TestNoFindingIsLost(t *testing.T) {
	// The calls would otherwise inherit an ignored SIGHUP, if this test runs under nohup.
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	defer signal.Stop(hangups)

	var waiting sync.WaitGroup // a call that hangs takes seconds to end, but no CPU time
	defer waiting.Wait()
	for _, w := range writers {
		t.Run(w.name+"/full", func(t *testing.T) { w.meetFolder(t, noRoom, w.full) })
		t.Run(w.name+"/read-only", func(t *testing.T) { w.meetFolder(t, closeOut, w.closed) })
		if w.endless == "" {
			continue
		}
		for _, s := range []syscall.Signal{syscall.SIGHUP, syscall.SIGTERM, syscall.SIGKILL} {
			meet := func() { t.Run(w.name+"/"+s.String(), func(t *testing.T) { w.meetSignal(t, s) }) }
			if w.ready == nil {
				waiting.Go(meet)
			} else {
				meet()
			}
		}
	}
}

// meetFolder makes the call after a line that spoils its folder.
func (w writer) meetFolder(t *testing.T, spoil string, want exitCode) {
	dir := folderOfWriters(t)
	out := expect(t, dir, spoil+w.line, int(want), `out\S*: .*(file too large|not a directory)`)
	if want == exitUsage && spoil == closeOut && strings.Contains(out, "VIOLATION") {
		t.Errorf("the refusal comes after the runs:\n%s", out)
	}
	if strings.Contains(out, "ended early") {
		t.Errorf("an orderly end is taken for a crash:\n%s", out)
	}
	w.checkJUnit(t, dir)
}

// checkJUnit checks that a call of ci has not left the report of the earlier call.
func (w writer) checkJUnit(t *testing.T, dir string) {
	t.Helper()
	if w.name == "ci" && strings.Contains(read(t, filepath.Join(dir, "junit.xml")), passingReport) {
		t.Error("the passing report of an earlier call is still there")
	}
}

// meetSignal sends s to all processes of the endless call, as a terminal does.
func (w writer) meetSignal(t *testing.T, s syscall.Signal) {
	dir := folderOfWriters(t)
	has := func(patterns ...string) bool {
		for _, pattern := range patterns {
			if files, _ := filepath.Glob(filepath.Join(dir, pattern)); files == nil {
				return false
			}
		}
		return true
	}
	log := filepath.Join(dir, "log")
	isReady := func() bool {
		return has("log") && has(w.ready...) && (w.ready != nil || strings.Contains(read(t, log), "hanging"))
	}

	c := shell(t, dir, "export TMPDIR=$PWD/tmp SCHISM_HANG=0; exec "+w.endless+" > log 2>&1")
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	const patience = 2 * time.Minute // only a defect exhausts it
	for start := time.Now(); !isReady() && time.Since(start) < patience; {
		time.Sleep(5 * time.Millisecond)
	}
	if !isReady() {
		t.Errorf("the running call has not written %q", w.ready)
	}
	syscall.Kill(-c.Process.Pid, s)
	defer time.AfterFunc(patience, func() { syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }).Stop()
	c.Wait()

	w.checkJUnit(t, dir)
	for _, pattern := range w.ready {
		expect(t, dir, "set -- "+pattern+`; cell replay "$1"`, 1, "VIOLATION")
	}
	if w.ready == nil && has("out/*") {
		t.Error("a run that has not ended has left a file")
	}
	if s == syscall.SIGKILL {
		return
	}

	if c.ProcessState.ExitCode() != int(exitInterrupted) || !has(w.atEnd...) || has("tmp/schism-runs-*") {
		t.Errorf("%v, want an orderly end with the files %q:\n%s", c.ProcessState, w.atEnd, read(t, log))
	}
	cases, _ := filepath.Glob(filepath.Join(dir, "out", "*.txtar"))
	for _, file := range cases {
		if !strings.Contains(read(t, log), filepath.Base(file)) {
			t.Errorf("the result does not name %s:\n%s", file, read(t, log))
		}
	}
}

func TestBrokenStdoutLosesNoFinding(t *testing.T) {
	// The descriptor 4 is a pipe whose reader has gone.
	const brokenPipe = "mkfifo pipe; exec 3<>pipe 4>pipe 3<&-; "
	for _, tt := range []struct{ name, line, file string }{
		{"merge", "cell hunt cell/lose --shard 1/1 --json > shard; cell merge shard --artifacts out >&4",
			"out/index.html"},
		{"check", "cell check stale.csv --model kv --html out/page.html >&4", "out/page.html"},
		{"explain", "ulimit -f 0; cell explain cell/lose --runs 1 --prefixes 1 > out/text", "out/text"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := folderOfWriters(t)
			expect(t, dir, brokenPipe+tt.line, 1, "broken pipe|file too large")
			expect(t, dir, "test -f "+tt.file, 0)
		})
	}
}

// Opening the pipe waits until check has come to its second file.
func TestCheckSavesAViolationBeforeItsNextFile(t *testing.T) {
	expect(t, folderOfWriters(t), "mkfifo later; cell check stale.csv later --model kv --html out/page.html & "+
		"exec 3> later; kill -KILL $!; grep -q stale.csv out/page.html", 0)
}

func TestFullTemporaryFolderChangesNoResult(t *testing.T) {
	dir := t.TempDir()
	out := expect(t, dir, noRoom+"cell hunt cell/sound --seeds 1-4 --shard 1/2 --json 2>/dev/null", 0)
	if !json.Valid([]byte(out)) {
		t.Errorf("want one object, not\n%s", out)
	}
	expect(t, dir, noRoom+"cell hunt cell/lose cell/exit --seeds 7 --keep-going --workers 1 --json", 1,
		"^VIOLATION: cell/lose seed 7", "ended early")
}

func TestFinishedHuntLeavesNoDraft(t *testing.T) {
	dir := t.TempDir()
	out := expect(t, dir, "cell hunt cell/lose cell/text --seeds 1-5 --keep-going --artifacts out; ls out", 0,
		`^cell-lose-.*txtar$`, `^cell-text-.*txtar$`)
	if strings.Contains(out, "draft") {
		t.Errorf("got\n%s", out)
	}
}

func TestHuntOutlastsAHangupUnderNohup(t *testing.T) {
	expect(t, t.TempDir(), `trap '' HUP; cell hunt cell/nap --seeds 1-2 --workers 1 > log & `+
		`until grep -q hanging log; do sleep 0.01; done; kill -HUP $!; wait $!`, 0)
}

func TestCIWithoutAResultLeavesAReportWithoutAVerdict(t *testing.T) {
	for _, tt := range []struct{ name, line string }{
		{"an unknown scenario", "cell ci cell/none"},
		{"a wrong flag", "cell ci --none"},
		{"a failed build", `printf 'module broken\n' > go.mod; ` +
			`printf 'package broken\nimport "testing"\nfunc TestSchism(t *testing.T) { none() }\n' > a_test.go; ` +
			"installed ci ."},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := folderOfWriters(t)
			expect(t, dir, tt.line+" --junit junit.xml --summary new/summary.md", 2)
			if report := readJUnit(t, filepath.Join(dir, "junit.xml")); report.Suite.Errors != 1 {
				t.Errorf("got %+v, want an error", report)
			}
			mustMatch(t, read(t, filepath.Join(dir, "new", "summary.md")), "unknown", "has written no result")
		})
	}

	out := expect(t, t.TempDir(), "cell ci cell/sound --seeds-per-scenario 1 --junit /dev/stdout", 0)
	if n := strings.Count(out, "<?xml"); n != 1 {
		t.Errorf("a stream gets %d reports:\n%s", n, out)
	}
}
