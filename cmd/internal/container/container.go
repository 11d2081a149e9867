// Package container runs a command in a Linux container, through Docker or Podman. It is the subcommand linux.
//
// The container has the folders of the project at the same paths as the host, so the paths in its output need no
// translation. On Windows, C:\src becomes /c/src, which is how Git Bash spells that path.
//
// The container starts a Linux build of schism with the same subcommand. That process starts the command, and sends
// each signal to the command's whole process group, as a terminal does. An engine would signal only the first process,
// and go test does not pass an interrupt on to its tests.
package container

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"schism/cmd/internal/child"
)

const (
	engineVariable = "SCHISM_CONTAINER"
	imageVariable  = "SCHISM_IMAGE"
	mountVariable  = "SCHISM_MOUNT"
	// startVariable is set only in the container, to [Command.Start]. Package inflight reads it, too.
	startVariable = "SCHISM_INTERNAL_START"
)

// Needed reports whether simulated processes must run in a container: either this platform cannot run them, or the
// user has named an engine.
func Needed() bool {
	native := runtime.GOOS == "linux" && (runtime.GOARCH == "amd64" || runtime.GOARCH == "arm64")
	return HostStart() == "" && (!native || os.Getenv(engineVariable) != "")
}

// HostStart returns the text that starts schism in a shell of the host, or "" outside the container.
func HostStart() string { return os.Getenv(startVariable) }

// Command is a command for the container. It reads the standard input of this process.
type Command struct {
	// Args holds the program and its arguments. Words such as NAME=VALUE before the program set variables.
	Args []string
	// Start is the text that starts schism in a shell of the host, such as "./schism".
	Start string
	// Source is the directory of schism's module, or "" if it is not on this machine.
	Source string
	// Project is the absolute path of the folder in which the command works, or "" if Args show that.
	Project string

	Stdout, Stderr io.Writer
}

// Run runs the command, and returns its exit code. The context ends only the preparations. From then on, the command
// receives the signals of this process, and decides itself when to end.
func (c Command) Run(ctx context.Context) (int, error) {
	if HostStart() != "" {
		c.announceEmptyCache()
		return child.Run(c.command("env", c.Args))
	}

	p, err := c.prepare(ctx)
	if err != nil {
		return 0, err
	}
	// Only ci writes the summary, so a wrong name must not stop the other commands.
	if err := p.shareSummary(os.Getenv(summaryVariable)); err != nil {
		fmt.Fprintf(c.Stderr, "schism: the container cannot write to %s: %v\n", summaryVariable, err)
	}
	for _, path := range p.unseenPaths() {
		fmt.Fprintf(c.Stderr, "schism: the container does not share %s with this machine; %s adds a folder\n",
			path, mountVariable)
	}

	client := c.command(p.engine.program, p.arguments())
	client.Env = append(os.Environ(), p.passedVariables()...)
	return instance{Engine: p.engine.program, Name: p.name}.run(client)
}

// announceEmptyCache explains the long first build in a container, to a user whose host builds the same code at once.
func (c Command) announceEmptyCache() {
	cache, err := os.UserCacheDir()
	if err != nil || isDir(cmp.Or(os.Getenv("GOCACHE"), filepath.Join(cache, "go-build"))) {
		return
	}

	if slices.Contains(c.Args, "schism") || slices.Contains(c.Args, "go") {
		fmt.Fprintln(c.Stderr, "schism: the first build in the container can take a few minutes, "+
			"since its own cache is still empty")
	}
}

// prepare examines the host, and creates the files and folders that the container needs.
func (c Command) prepare(ctx context.Context) (*plan, error) {
	// An engine's terminal merges both outputs, and changes the ends of lines, so there is none if any is redirected.
	p := &plan{goos: runtime.GOOS, uid: os.Getuid(), gid: os.Getgid(), terminal: child.OnTerminal(c.Stdout, c.Stderr),
		start: c.Start, args: c.Args, environ: os.Environ(), name: "schism-" + strings.ToLower(rand.Text())}
	var err error
	if p.engine, err = findEngine(ctx); err != nil {
		return nil, err
	}
	if p.dir, err = os.Getwd(); err != nil {
		return nil, err
	}
	p.dir = resolve(p.dir)
	project := resolve(cmp.Or(c.Project, projectDir(p.dir, c.Args)))
	if p.goEnv, err = readGoEnv(ctx, project); err != nil {
		return nil, err
	}
	if p.image, err = imageFor(p.goEnv["GOVERSION"]); err != nil {
		return nil, err
	}
	// The cache folder is in the user's home, which the virtual machine of an engine shares by default.
	cache, err := os.UserCacheDir()
	if err != nil {
		return nil, err
	}
	p.temp = filepath.Join(cache, "schism", "linux", "tmp")
	p.binary = filepath.Join(cache, "schism", "linux", "schism")
	for _, dir := range []string{p.temp, p.goEnv["GOMODCACHE"]} {
		if err := os.MkdirAll(dir, 0o777); err != nil {
			return nil, err
		}
	}
	if p.folders, err = p.findFolders(ctx, project); err != nil {
		return nil, err
	}
	executable, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return p, c.supplyBinary(ctx, p, resolve(executable))
}

// command returns a command with the outputs of c.
func (c Command) command(program string, args []string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Stdout = c.Stdout
	cmd.Stderr = c.Stderr
	return cmd
}
