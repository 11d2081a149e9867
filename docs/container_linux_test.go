//go:build expensive

package docs

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestTutorialsInAContainer follows the way for macOS and Windows through the stand-in engine, in folders whose names
// have a space.
func TestTutorialsInAContainer(t *testing.T) {
	bin := filepath.Join(t.TempDir(), "my bin")
	run(t, []string{"go", "build", "-o", bin + "/", "./cmd/schism"})
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	engine := filepath.Join(bin, standInName)
	if err := os.Symlink(self, engine); err != nil {
		t.Fatal(err)
	}
	buildCache, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	env := []string{"SCHISM_CONTAINER=" + engine, "XDG_CACHE_HOME=" + filepath.Join(t.TempDir(), "my cache"),
		"GOCACHE=" + strings.TrimSpace(string(buildCache)),
		"SCHISM_CACHE=" + os.DevNull, // so that nothing can be simulated outside the container
	}
	for name, steps := range map[string]func(*shell){
		"tests": findFlakyTest, "server": findLostRename, "process": passStreams, "interrupt": passInterrupt,
	} {
		t.Run(name, func(t *testing.T) {
			top := filepath.Join(t.TempDir(), "my projects")
			steps(&shell{t: t, top: top, dir: top, env: env})
		})
	}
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
	if _, err := os.Stat("/usr/bin/dlv"); err != nil { // the image of the stand-in has this machine's /usr/bin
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
	cmd := exec.Command("schism", "linux", "sh", "-c", "trap : INT; sh child.sh; exit $?")
	cmd.Dir = s.dir
	cmd.Env = append(cmd.Environ(), s.env...)
	cmd.Stderr = s.t.Output()
	pipe, err := cmd.StdoutPipe()
	if err != nil {
		s.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	out := bufio.NewReader(pipe)
	if _, err := out.ReadString('\n'); err == nil {
		_ = cmd.Process.Signal(os.Interrupt)
	}
	rest, _ := io.ReadAll(out)
	err = cmd.Wait()
	if string(rest) != "interrupted\n" || cmd.ProcessState.ExitCode() != 9 {
		s.t.Errorf("got %q and %v, want one interrupt and the exit code 9", rest, err)
	}
}
