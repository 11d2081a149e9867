//go:build expensive

package doctest

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

// TestTutorialsInAContainer follows the way for macOS and Windows, in folders whose names have a space. It uses the
// engine in SCHISM_CONTAINER and the image in SCHISM_IMAGE, which needs gdb. Without an engine, it uses the stand-in.
func TestTutorialsInAContainer(t *testing.T) {
	t.Chdir(manualDir)
	bin := filepath.Join(t.TempDir(), "my bin")
	run(t, []string{"go", "build", "-o", bin + "/", "./cmd/schism"})
	buildCache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	env := append(chooseEngine(t, bin),
		"XDG_CACHE_HOME="+filepath.Join(t.TempDir(), "my cache"),
		"GOCACHE="+strings.TrimSpace(string(buildCache)),
		"SCHISM_CACHE="+os.DevNull, // so that nothing can be simulated outside the container
		"GOFLAGS=-buildvcs=false",  // the flags of this computer may name files that the container lacks
	)

	for _, c := range []struct {
		name  string
		steps func(*shell)
	}{
		{"tests", findFlakyTest},
		{"server", findLostRename},
		{"process", passStreams},
		{"interrupt", passInterrupt},
		{"summary", writeSummary},
		{"faults", readFaults},
		{"killed", endAfterKill},
		{"closed", endAfterClosedOutput},
	} {
		t.Run(c.name, func(t *testing.T) {
			top := filepath.Join(t.TempDir(), "my projects")
			c.steps(&shell{t: t, top: top, dir: top, env: env})
		})
	}
}

// chooseEngine returns the variables that select the engine and the image. It puts the stand-in into the folder bin.
func chooseEngine(t *testing.T, bin string) []string {
	if engine := os.Getenv("SCHISM_CONTAINER"); engine != "" {
		return []string{"SCHISM_CONTAINER=" + engine, "SCHISM_IMAGE=" + os.Getenv("SCHISM_IMAGE")}
	}

	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	engine := filepath.Join(bin, standInName)
	if err := os.Symlink(self, engine); err != nil {
		t.Fatal(err)
	}
	return []string{"SCHISM_CONTAINER=" + engine, "SCHISM_IMAGE="}
}

// find returns the last group of a pattern in the last output, which must match it.
func (s *shell) find(pattern string) string {
	s.t.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(s.printed)
	if m == nil {
		s.t.Fatalf("the output does not match %s:\n%s", pattern, s.printed)
	}
	return m[len(m)-1]
}

// paste runs a printed command, which must fail. The folder that run has abbreviated may stand in quotes there.
func (s *shell) paste(command string) {
	s.t.Helper()
	s.run(strings.ReplaceAll(command, "$PWD/", s.dir+"/"), true)
}

// logged goes before a command whose builds are recorded. readLog prints the record, and clears it.
const (
	logged  = "GOFLAGS=\"'-toolexec=sh /go/log.sh'\" "
	readLog = `schism linux sh -c 'cd "$TMPDIR"; cat tools; : >tools'`
)

// installToolLog copies a script into the container, which the go command calls for each tool. A compiler or a linker
// that builds something has the flag -o. The script records its name and its package.
func (s *shell) installToolLog() {
	s.write("log.sh", `case "$*" in *' -o '*) echo "${1##*/} $TOOLEXEC_IMPORTPATH" >>"$TMPDIR/tools";; esac; exec "$@"`)
	s.run("schism linux cp log.sh /go", false)

	// The volume of a real engine still has the builds of the previous test, so the source must differ from theirs.
	s.run(`for file in *.go; do echo "// $PWD" >>"$file"; done`, false)
}

func findFlakyTest(s *shell) {
	s.borrow("start/go-tests.md", []string{"cache.go", "cache_test.go"})
	s.installToolLog()
	s.run(logged+"schism test", true)
	s.find(`replay +schism test -seed`)
	s.replay()
	s.run(readLog, false)
	s.find(`(?m)^link `)

	s.run(logged+"schism test -save", true)
	s.run(readLog, false)
	if s.printed != "" {
		s.t.Errorf("the second call has built again, with:\n%s", s.printed)
	}
	s.run("schism test -case testdata/schism/*.txtar", true)
	s.find(`\d loads`)

	s.run("schism test -debug -case testdata/schism/*.txtar", true)
	s.run("echo run | "+s.find(`debug +(schism linux gdb .*)`), false)
	s.find(`replayed \d+ steps`)
}

func findLostRename(s *shell) {
	const bug = "VIOLATION linearizability"
	s.borrow("start/your-server.md", []string{"main.go"})
	s.installToolLog()
	s.run("schism init . --servers 1 --module simulation", false)
	s.find(`then run: schism ci \.`)
	s.paste(logged + "schism linux go test -C simulation -run TestSimulation/server/crash-storm")
	s.find(bug)
	if _, err := os.Stat(s.find(`picture +'?(.*\.html)`)); err != nil {
		s.t.Errorf("the page is not on the host: %v", err)
	}
	seed, test := s.find(`fails with seed (\d+)`), s.find(`replay +SCHISM_CASE=.* (schism linux go test .*)`)
	commands := []string{"SCHISM_SEED=" + seed + " " + test, s.find(`replay +(SCHISM_CASE=.*)`)}
	see := "schism replay " + s.find(`replay +SCHISM_CASE=(.*) schism linux go test `)
	s.run(readLog, false)
	s.find(`(?m)^link [^/\s]+$`) // the server
	for _, command := range commands {
		s.paste(logged + command)
		s.find(bug)
		s.run(readLog, false)
		s.find(`^link \S+/simulation\.test\n$`) // go test never keeps its own binary
	}

	// The subcommands start the container by themselves, and keep the binary of the test.
	s.paste(logged + see)
	s.find(bug)
	s.run(readLog, false)
	s.run(logged+"schism diverge server/calm --other 2 >/dev/null || echo code $?", false)
	s.find(`^code 4\n$`)
	s.run(logged+"schism save server/calm -o 'my case.txtar' && ls *.txtar && "+readLog, false)
	s.find(`\nmy case.txtar\n$`)

	debugFailure(s, see)
}

// debugFailure adds a log line to the server, and studies the failure that the command replay repeats.
func debugFailure(s *shell, replay string) {
	s.run(`sed -i '/^func put/a log.Print("a new line")' main.go`, false)
	s.paste(replay)
	s.find(`exactly as saved`)
	log := filepath.Join(s.find(`(?m)^logs +'?(.*\.logs)`), "n1.log")
	if !strings.Contains(read(s.t, log), "a new line") {
		s.t.Errorf("%s on the host lacks the new line", log)
	}

	debug := strings.ReplaceAll(replay, "$PWD/", s.dir+"/") + " --debug " + s.find(`(\d+)\. at \S+ n1 `)
	s.run("echo backtrace | "+debug+" --debugger gdb", false)
	s.find(`#0 +main\.`)
	s.run("schism linux sh -c 'command -v dlv || true'", false)
	if s.printed == "" {
		s.paste(debug + " --debugger dlv")
		s.find(`dlv is not in the container; to add Delve, run: schism linux go install `)
	}
}

func passStreams(s *shell) {
	s.write("app/inside", "")
	s.write("outside", "")
	s.run(`cd app
		echo input | OTHER=1 SCHISM_SEED=2 schism linux NAMED=3 sh -c '
			cat; ls ..; echo "$OTHER,$SCHISM_SEED,$NAMED"; echo error >&2; touch new; exit 7' 2>log || echo "code $?"
		schism linux sh -c 'kill -TERM $$' || echo "code $?"
		cat log new`, false)
	s.find(`^input\napp\n,2,3\ncode 7\ncode 143\nerror\n$`)
}

// passInterrupt checks that an interrupt reaches a child of the command. Like go test, the outer shell only waits.
func passInterrupt(s *shell) {
	s.write("child.sh", "trap 'echo interrupted; exit 9' INT\necho ready\nfor i in $(seq 600); do sleep 0.1; done\n")
	cmd, out := s.startInContainer("trap : INT; sh child.sh; exit $?")
	_ = cmd.Process.Signal(os.Interrupt)

	rest, _ := io.ReadAll(out)
	err := cmd.Wait()
	if string(rest) != "interrupted\n" || cmd.ProcessState.ExitCode() != 9 {
		s.t.Errorf("got %q and %v, want one interrupt and the exit code 9", rest, err)
	}
}

// startInContainer starts schism in a new process group, and waits until the script has printed the line "ready". It
// returns schism and the rest of the output.
func (s *shell) startInContainer(script string) (*exec.Cmd, io.ReadCloser) {
	cmd := exec.Command("schism", "linux", "sh", "-c", script)
	cmd.Dir = s.dir
	cmd.Env = append(cmd.Environ(), s.env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Stderr = s.t.Output()
	out, err := cmd.StdoutPipe()
	if err != nil {
		s.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}

	if _, err := fmt.Fscanf(out, "ready\n"); err != nil {
		s.t.Fatalf("the script has not started: %v, %v", err, cmd.Wait())
	}
	return cmd, out
}

// endless is a script that holds the lock of a file for as long as it runs. If a test fails, the removal of that file
// ends the script.
const endless = `trap '' PIPE; exec 9<lock; flock 9; while [ -e lock ]; do echo ready; sleep 0.1; done`

// endAfterKill kills the whole process group of schism, as a shell does with a job.
func endAfterKill(s *shell) {
	s.write("lock", "")
	cmd, _ := s.startInContainer(endless)
	s.expectEnd(cmd, func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) })
}

func endAfterClosedOutput(s *shell) {
	s.write("lock", "")
	cmd, out := s.startInContainer(endless)
	s.expectEnd(cmd, out.Close)
}

// expectEnd checks that an action ends the script endless, and that the command cmd does not report a success.
func (s *shell) expectEnd(cmd *exec.Cmd, action func() error) {
	lock, err := os.Open(filepath.Join(s.dir, "lock"))
	if err != nil {
		s.t.Fatal(err)
	}
	defer lock.Close()
	hasEnded := func() bool { return syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil }
	if hasEnded() {
		s.t.Error("the script does not hold its lock")
	}

	if err := action(); err != nil {
		s.t.Error(err)
	}
	if !eventually(time.Minute, hasEnded) {
		s.t.Error("the container is still running")
	}

	os.Remove(lock.Name())
	if cmd.Wait() == nil {
		s.t.Error("the exit code is 0")
	}
}

// writeSummary checks that ci adds to GitHub's summary, and that the files beside the summary stay hidden.
func writeSummary(s *shell) {
	s.write("app/inside", "")
	s.write("runner/summary", "earlier\n")
	s.write("runner/other", "")
	s.run(`export GITHUB_STEP_SUMMARY="$PWD/runner/summary"
		cd app
		schism linux sh -c 'schism ci raft/kv/split-2-3 --seeds-per-scenario 1 >log 2>&1; ls ../runner'
		cat ../runner/summary`, false)
	s.find(`^summary\nearlier\n\s*#`)
}

func readFaults(s *shell) {
	const command = "schism linux schism run raft/kv/split-2-3 --faults '@../data/my faults'"
	s.write("app/inside", "")
	s.write("data/my faults", "1234ms crash n1\n2s restart n1\n")
	s.run("cd app && "+command, true)
	s.find(`does not share .*/data/my faults with this machine; SCHISM_MOUNT`)

	s.run("SCHISM_MOUNT=../data "+command, false)
	s.find(`1\.234.* crash`)
}
