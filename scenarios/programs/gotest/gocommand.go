package gotest

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
	"schism/sim/lazyregexp"
)

// Many tests build their program themselves, with go build or go run. The real go command cannot run in the simulation.
// So the program is built outside, and a stand-in for the go command writes a stub: a small file that names the
// package. The test can move or copy the stub, and starting it starts the program.

//go:embed internal/gocommand/main.go
var goCommandSource string

const stubPrefix = "#!schism "

// buildRequest is the content of a stub. It has no real path, since the test can read it.
type buildRequest struct {
	// Source is a folder or a file, relative to the module.
	Source                 string
	Tags, LDFlags, GCFlags string
	Race                   bool
}

func (r buildRequest) stub() string {
	text, _ := json.Marshal(r)
	return stubPrefix + string(text) + "\n"
}

// parseStub reads the result of [buildRequest.stub].
func parseStub(text string) (r buildRequest, ok bool) {
	text, ok = strings.CutPrefix(text, stubPrefix)
	if !ok || json.Unmarshal([]byte(text), &r) != nil {
		return buildRequest{}, false
	}
	return r, filepath.IsLocal(r.Source)
}

// flagName matches the flag in an error of the package flag.
var flagName = lazyregexp.New(`\B-[\w-]+`)

// goCall is a call of go build or go run.
type goCall struct {
	subcommand string
	request    buildRequest
	// name is the default name of the binary. args holds the output of go build, or the arguments of the program.
	name string
	args []string
}

// parseGoCall reads a command that starts the go command. root is the simulated folder of the module. An error
// describes the command that is not simulated.
func parseGoCall(c wire.Command, root string) (goCall, error) {
	if len(c.Args) < 2 {
		return goCall{}, errors.New("the go command")
	}
	call := goCall{subcommand: c.Args[1]}
	if call.subcommand != "build" && call.subcommand != "run" {
		return goCall{}, errors.New("go " + call.subcommand)
	}
	refuse := func(detail string) (goCall, error) { return goCall{}, fmt.Errorf("go %s %s", call.subcommand, detail) }
	f := flag.NewFlagSet("go", flag.ContinueOnError)
	f.SetOutput(io.Discard)
	dir := f.String("C", ".", "")
	output := f.String("o", "", "")
	f.StringVar(&call.request.Tags, "tags", "", "")
	f.StringVar(&call.request.LDFlags, "ldflags", "", "")
	f.StringVar(&call.request.GCFlags, "gcflags", "", "")
	f.BoolVar(&call.request.Race, "race", false, "")
	// These change nothing that a simulated program could notice.
	f.Bool("v", false, "")
	f.Bool("trimpath", false, "")
	f.Bool("buildvcs", false, "")
	if err := f.Parse(c.Args[2:]); err != nil {
		return refuse("with the flag " + flagName.FindString(err.Error()))
	}
	for _, variable := range c.Env {
		name, value, _ := strings.Cut(variable, "=")
		isHarmless := value == "" || variable == "GOOS=linux"
		if slices.Contains([]string{"GOOS", "GOARCH", "GOFLAGS", "GOEXPERIMENT"}, name) && !isHarmless {
			return refuse("with " + variable)
		}
	}
	target := cmp.Or(f.Arg(0), ".")
	hasMoreFiles := strings.HasSuffix(target, ".go") && strings.HasSuffix(f.Arg(1), ".go")
	if strings.Contains(target, "...") || hasMoreFiles || call.subcommand == "build" && f.NArg() > 1 {
		return refuse("with several packages or files")
	}
	full := simulatedSource(target, joinUnlessAbsolute(c.Dir, *dir))
	source, ok := strings.CutPrefix(full+"/", root+"/")
	if !ok {
		return refuse("with " + target + ", which is outside the module")
	}
	call.request.Source = path.Clean(source)
	call.name = binaryName(full)
	switch {
	case call.subcommand == "build":
		call.args = []string{joinUnlessAbsolute(*dir, cmp.Or(*output, call.name))}
	case *dir != ".":
		return refuse("with the flag -C")
	case f.NArg() > 0:
		call.args = f.Args()[1:]
	}
	return call, nil
}

// joinUnlessAbsolute keeps a slash at the end of name, which marks a directory.
func joinUnlessAbsolute(dir, name string) string {
	if path.IsAbs(name) {
		return name
	}
	return dir + "/" + name
}

// simulatedSource returns the path of the folder or file that an argument of the go command names in the directory dir.
func simulatedSource(target, dir string) string {
	if path.IsAbs(target) || strings.HasPrefix(target, ".") || strings.HasSuffix(target, ".go") {
		return path.Clean(joinUnlessAbsolute(dir, target))
	}
	return path.Join(wire.SourceRoot, target)
}

// goCommand returns the stand-in for the go command, with the arguments that give c its effect.
func (s *suite) goCommand(ctx context.Context, c wire.Command) (solo.Program, error) {
	call, err := parseGoCall(c, path.Join(wire.SourceRoot, s.modulePath()))
	if err != nil {
		const advice = "only go build and go run of one main package in the module are simulated"
		return solo.Program{Refusal: err.Error(), Advice: advice}, nil
	}
	refusal := solo.Program{Refusal: "go " + call.subcommand + " with " + call.request.Source}
	args := append([]string{"go", call.subcommand, call.name, call.request.stub()}, call.args...)
	program, err := s.buildRequested(ctx, call.request, refusal)
	if broken, ok := errors.AsType[brokenProgram](err); ok { // the test gets the error, and may even expect it
		_, messages, _ := strings.Cut(broken.Error(), "\n")
		args = []string{"go", "fail", messages}
	} else if program.Binary == nil {
		return program, err
	}
	dir, err := build.WriteModule(map[string]string{"go.go": goCommandSource})
	if err != nil {
		return refusal, err
	}
	program, err = s.buildProgram(ctx, build.Source{Package: filepath.Join(dir, "go.go")}, refusal)
	program.Args = args
	return program, err
}

// buildRequested returns the program that a stub names. It has the flags of the test's own go command.
func (s *suite) buildRequested(ctx context.Context, r buildRequest, refusal solo.Program) (solo.Program, error) {
	source := s.childSource(filepath.Join(s.moduleDir(), r.Source))
	if _, err := os.Stat(source.Package); err != nil {
		refusal.Advice = "the real module does not have " + r.Source
		return refusal, nil
	}
	source.Tags = r.Tags
	source.LDFlags = r.LDFlags
	source.GCFlags = r.GCFlags
	source.Race = source.Race || r.Race
	return s.buildProgram(ctx, source, refusal)
}
