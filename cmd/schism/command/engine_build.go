package command

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"go/version"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"schism/scenarios/tool/gotool"
)

// enginePackage is the program that runs in the page.
const enginePackage = "schism/cmd/schism/engine"

// source is the source of the engine.
type source struct {
	// dir is the directory of schism's module.
	dir string
	// digest is a digest of all files of the engine, except those of the standard library, and of the version of Go.
	digest [sha256.Size]byte
	// experiment is the GOEXPERIMENT of the build.
	experiment string
}

// engineFiles makes go list print the files that the engine is built from.
const engineFiles = `{{if not .Standard}}{{$dir := .Dir}}{{range .GoFiles}}{{$dir}}/{{.}}{{"\n"}}{{end}}` +
	`{{range .EmbedFiles}}{{$dir}}/{{.}}{{"\n"}}{{end}}{{end}}`

// builtFrom returns the directory of the module schism from which this binary was built, or "" if it is not there.
func builtFrom() string {
	_, file, _, _ := runtime.Caller(0)
	dir := filepath.Join(filepath.Dir(file), "..", "..", "..")
	if _, err := os.Stat(filepath.Join(dir, builtInProgram)); err != nil || !filepath.IsAbs(dir) {
		return ""
	}
	return dir
}

// findSource returns the source that this binary was built from if it is still there, or else that of the schism which
// the module around the current directory requires.
func findSource(ctx context.Context) (*source, error) {
	s := &source{dir: builtFrom()}
	if s.dir == "" {
		// Without -e, go list refuses the engine, which has no files for this platform.
		found, err := gotool.Go(ctx, "", nil, "list", "-e", "-f", "{{.Module.Dir}}", enginePackage).Output()
		s.dir = strings.TrimSpace(string(found))
		if err != nil || s.dir == "" {
			return nil, errNoEngine
		}
	}
	release, err := s.goCommand(ctx, "env", "GOVERSION").Output()
	if err != nil {
		return nil, errNoEngine
	}
	// The new implementation of encoding/json adds 190 KB to the compressed page. A later Go may lack this switch,
	// and would refuse to build.
	if version.Lang(strings.TrimSpace(string(release))) == "go1.27" {
		s.experiment = "nojsonv2"
	}

	files, err := s.goCommand(ctx, "list", "-deps", "-f", engineFiles, enginePackage).Output()
	if err != nil {
		return nil, errNoEngine
	}
	sum := sha256.New()
	sum.Write(release)
	for file := range strings.FieldsFuncSeq(string(files), func(r rune) bool { return r == '\n' }) {
		data, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(sum, "%s %d\n", file, len(data))
		sum.Write(data)
	}
	sum.Sum(s.digest[:0])
	return s, nil
}

// goCommand returns a go command for programs that run in a page. It runs in schism's module, so that the module and
// the workspace around the current directory do not matter.
func (s *source) goCommand(ctx context.Context, args ...string) *exec.Cmd {
	env := []string{"GOOS=js", "GOARCH=wasm", "GOFLAGS=", "GOWORK=off", "GOEXPERIMENT=" + s.experiment}
	return gotool.Go(ctx, s.dir, env, args...)
}

// support returns the script of the Go toolchain that starts the engine in a browser.
func (s *source) support(ctx context.Context) ([]byte, error) {
	root, err := s.goCommand(ctx, "env", "GOROOT").Output()
	if err != nil {
		return nil, fmt.Errorf("go env GOROOT: %w", err)
	}
	return os.ReadFile(filepath.Join(strings.TrimSpace(string(root)), "lib", "wasm", "wasm_exec.js"))
}

// buildEngine builds and compresses the engine with the given build tags, and reports its progress on stderr.
func (p *program) buildEngine(ctx context.Context, stderr io.Writer, s *source, tags string) ([]byte, error) {
	dir, err := os.MkdirTemp("", "schism-page-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "engine.wasm")
	build := s.goCommand(ctx, "build", "-v", "-o", file, "-trimpath", "-gcflags=all=-l", "-ldflags=-s -w",
		"-buildvcs=false", "-tags="+tags, enginePackage)
	log, err := build.StderrPipe()
	if err != nil {
		return nil, err
	}
	if err := build.Start(); err != nil {
		return nil, err
	}
	progress, end := p.report(stderr, "building the page", 0)
	defer end()
	progress.counts("package")
	var problems bytes.Buffer
	built := 0
	for lines := bufio.NewScanner(log); lines.Scan(); {
		if line := lines.Text(); strings.ContainsAny(line, " :") {
			fmt.Fprintln(&problems, line)
		} else { // -v prints the name of each package
			built++
			progress.set(built, -1, "")
		}
	}
	if err := build.Wait(); err != nil {
		if ctx.Err() != nil {
			return nil, exitInterrupted
		}
		return nil, fmt.Errorf("the page cannot be built: %w\n%s", err, &problems)
	}
	program, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	if program, err = mergeSegments(program); err != nil {
		return nil, fmt.Errorf("the page cannot be built: the output of go build is not a valid module: %w", err)
	}
	return compress(program)
}
