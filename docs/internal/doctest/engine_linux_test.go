//go:build expensive

package doctest

import (
	"encoding/csv"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// standInName is the name under which this test binary stands in for Docker. The stand-in runs a command with
// bubblewrap. The command has no network, and sees only its mounts, its variables and an image, which consists of this
// machine's programs and its Go. Volumes are folders beside the stand-in.
//
// As with Docker, the subcommand run is only a client. If it is killed, or its output is closed, the container goes on.
const standInName = "stand-in-engine"

func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) != standInName {
		os.Exit(m.Run())
	}

	var code int
	var err error
	switch args := os.Args[2:]; os.Args[1] {
	case "info":
		fmt.Printf(`{"OSType": "linux", "Architecture": %q}`, runtime.GOARCH)
	case "run":
		code, err = runContainer(args)
	case "stop":
		err = stopContainer(args)
	case "rm":
		err = os.Remove(pidFile(args[len(args)-1]))
	default:
		err = errors.New("unknown subcommand")
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, standInName+":", err)
		code = 125
	}
	os.Exit(code)
}

// pidFile returns the file that holds the ID of the first process of a container.
func pidFile(name string) string { return filepath.Join(filepath.Dir(os.Args[0]), name+".pid") }

// stopContainer performs the subcommand stop.
func stopContainer(args []string) error {
	flags := flag.NewFlagSet("stop", flag.ContinueOnError)
	seconds := flags.Int("t", 10, "")
	if err := flags.Parse(args); err != nil {
		return err
	}
	text, _ := os.ReadFile(pidFile(flags.Arg(0)))
	pid, err := strconv.Atoi(string(text))
	if err != nil {
		return errors.New("no such container")
	}
	first, err := os.FindProcess(pid)
	if err != nil {
		return err
	}

	_ = first.Signal(syscall.SIGTERM)
	hasEnded := func() bool { return first.Signal(syscall.Signal(0)) != nil }
	if eventually(time.Duration(*seconds)*time.Second, hasEnded) {
		return nil
	}
	return first.Kill()
}

// eventually reports whether a condition comes to hold within the limit.
func eventually(limit time.Duration, holds func() bool) bool {
	for start := time.Now(); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Since(start) > limit {
			return false
		}
	}
	return true
}

// sandbox holds the arguments of bubblewrap.
type sandbox []string

func (s *sandbox) add(args ...string) { *s = append(*s, args...) }

// runContainer performs the subcommand run, and returns the exit code of the container.
func runContainer(args []string) (int, error) {
	out, err := exec.Command("go", "env", "GOROOT", "GOCACHE", "GOVERSION").Output()
	if err != nil {
		return 0, err
	}
	goEnv := strings.Split(string(out), "\n")
	s := &sandbox{"--unshare-pid", "--as-pid-1", "--unshare-net", "--clearenv", "--info-fd", "3",
		"--proc", "/proc", "--dev", "/dev", "--tmpfs", "/tmp"}
	for _, dir := range []string{"/usr", "/bin", "/lib", "/lib64", "/etc/alternatives"} {
		s.add("--ro-bind-try", dir, dir)
	}
	s.add("--tmpfs", "/usr/local", "--ro-bind", goEnv[0], goEnv[0])
	s.add("--setenv", "PATH", goEnv[0]+"/bin:/usr/local/bin:/usr/bin:/bin", "--setenv", "GOTOOLCHAIN", "local")

	flags := flag.NewFlagSet("run", flag.ContinueOnError)
	flags.Bool("rm", false, "")
	flags.Bool("init", false, "")
	flags.String("platform", "", "")
	flags.String("security-opt", "", "")
	interactive := flags.Bool("interactive", false, "")
	terminal := flags.Bool("tty", false, "")
	name := flags.String("name", "unnamed", "")
	user := flags.String("user", "root", "")
	dir := flags.String("workdir", "/", "")
	flags.Func("env", "", s.setVariable)
	flags.Func("mount", "", func(value string) error { return s.mount(value, goEnv[1]) })
	if err := flags.Parse(args); err != nil {
		return 0, err
	}
	if *user != fmt.Sprintf("%d:%d", os.Getuid(), os.Getgid()) {
		return 0, fmt.Errorf("new files would belong to %s", *user)
	}
	if !strings.HasPrefix(goEnv[2], strings.Replace(flags.Arg(0), "docker.io/library/golang:", "go", 1)) {
		return 0, fmt.Errorf("there is no image %s", flags.Arg(0))
	}
	s.add("--chdir", *dir, "--")
	cmd := exec.Command("bwrap", append(*s, flags.Args()[1:]...)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: !*terminal}
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	if *interactive {
		cmd.Stdin = os.Stdin
	}
	return attach(cmd, *name, *terminal)
}

func (s *sandbox) setVariable(variable string) error {
	name, value, found := strings.Cut(variable, "=")
	if !found {
		value = os.Getenv(name)
	}
	s.add("--setenv", name, value)
	return nil
}

// mount adds the value of a flag --mount. A volume contains this machine's build cache, which saves minutes.
func (s *sandbox) mount(value, buildCache string) error {
	fields, err := csv.NewReader(strings.NewReader(value)).Read()
	if err != nil {
		return err
	}
	m := map[string]string{}
	for _, field := range fields {
		key, value, _ := strings.Cut(field, "=")
		m[key] = value
	}
	if m["type"] == "bind" {
		s.add("--bind", m["source"], m["target"])
		return nil
	}
	volume := filepath.Join(filepath.Dir(os.Args[0]), m["source"])
	s.add("--bind", volume, m["target"], "--bind", buildCache, m["target"]+"/.cache/go-build")
	return os.MkdirAll(volume, 0o777)
}

// attach runs bubblewrap, and copies its output unless that is a terminal. Like an engine, it passes signals only to
// the first process of the container.
func attach(cmd *exec.Cmd, name string, terminal bool) (int, error) {
	output, input, err := os.Pipe()
	if err != nil {
		return 0, err
	}
	if !terminal {
		cmd.Stdout = input
		if outputsAreJoined() {
			cmd.Stderr = input
		}
	}

	r, w, err := os.Pipe()
	if err != nil {
		return 0, err
	}
	defer r.Close()
	// The container keeps the reading end of its own output open, so the end of the client causes no SIGPIPE there.
	cmd.ExtraFiles = []*os.File{w, output}

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	w.Close()
	input.Close()
	var first struct {
		PID int `json:"child-pid"`
	}
	if err := json.NewDecoder(r).Decode(&first); err != nil || first.PID <= 0 {
		return 0, fmt.Errorf("bubblewrap has started no process: %v", err)
	}
	if err := os.WriteFile(pidFile(name), []byte(strconv.Itoa(first.PID)), 0o666); err != nil {
		return 0, err
	}

	go func() {
		for s := range signals {
			_ = syscall.Kill(first.PID, s.(syscall.Signal))
		}
	}()
	if _, err := io.Copy(os.Stdout, output); err != nil {
		return 0, err
	}
	_ = cmd.Wait()
	return cmd.ProcessState.ExitCode(), os.Remove(pidFile(name))
}

// outputsAreJoined reports whether both outputs of this process are one file, as after 2>&1.
func outputsAreJoined() bool {
	stdout, _ := os.Stdout.Stat()
	stderr, _ := os.Stderr.Stat()
	return os.SameFile(stdout, stderr)
}
