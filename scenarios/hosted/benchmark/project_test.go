//go:build expensive && linux

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// project is a Git repository with a subject, which a test edits as its author would.
type project struct {
	t      *testing.T
	target target
	// dir is the repository, and temp the temporary folder of the subcommands.
	dir, temp string
}

func newProject(t *testing.T, mistake string) *project {
	planted, err := findTarget(mistake)
	p := &project{t: t, target: planted, dir: t.TempDir(), temp: t.TempDir()}
	p.must(err)
	original, err := planted.subject.plant()
	p.must(err)
	p.must(os.CopyFS(p.dir, os.DirFS(original)))

	p.git("init")
	p.commit(p.files())
	return p
}

func (p *project) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *project) git(args ...string) {
	p.t.Helper()
	_, err := output(p.dir, append([]string{"git", "-c", "user.name=test", "-c", "user.email=test@example.org",
		"-c", "commit.gpgsign=false"}, args...)...)
	p.must(err)
}

// files returns the present Go files.
func (p *project) files() sources {
	files := sources{}
	p.must(files.read(p.dir, ".", "*.go"))
	return files
}

// write replaces all Go files.
func (p *project) write(files sources) {
	for name := range p.files() {
		p.must(os.Remove(filepath.Join(p.dir, name)))
	}
	p.must(files.write(p.dir))
}

func (p *project) commit(files sources) {
	p.write(files)
	p.git("add", "-A")
	p.git("commit", "-m", "edit")
}

// reply is the result of a subcommand.
type reply struct {
	code           int
	text, lastLine string
}

// schism runs a subcommand in a new process, which builds the present files. A usage error ends the test.
func (p *project) schism(args ...string) reply {
	p.t.Helper()
	return p.execute(nil, args)
}

// withLogs is schism for a reply that includes the logs of all runs.
func (p *project) withLogs(args ...string) reply {
	p.t.Helper()
	return p.execute([]string{"SCHISM_LOG=1"}, args)
}

func (p *project) execute(env, args []string) reply {
	p.t.Helper()
	self, err := os.Executable()
	p.must(err)
	cmd := exec.Command(self, args...)
	cmd.Env = append(os.Environ(), projectVariable+"="+p.target.String()+" "+p.dir, "TMPDIR="+p.temp)
	cmd.Env = append(cmd.Env, env...)
	out, err := cmd.CombinedOutput()

	r := reply{code: cmd.ProcessState.ExitCode(), text: strings.TrimSpace(string(out))}
	if r.code == 2 || r.code < 0 {
		p.t.Fatalf("%q: %v\n%s", args, err, out)
	}
	r.lastLine = strings.ReplaceAll(r.text[strings.LastIndex(r.text, "\n")+1:], p.temp+"/", "")
	return r
}

// sourceLine is a line of a function, with the names that functions had before any refactoring.
type sourceLine struct{ function, text string }

// lines returns the lines of all present functions by their places, such as "main.go:57".
func (p *project) lines() map[string]sourceLine {
	all := map[string]sourceLine{}
	e := newEditor(p.t, p.files())
	for _, f := range e.functions() {
		start := e.set.Position(f.Pos())
		name := strings.TrimSuffix(f.Name.Name, renamedSuffix)
		for i, text := range strings.Split(strings.ReplaceAll(e.text(f.Pos(), f.End()), renamedSuffix, ""), "\n") {
			all[fmt.Sprint(start.Filename, ":", start.Line+i)] = sourceLine{name, strings.TrimSpace(text)}
		}
	}
	return all
}

var stallInLog = regexp.MustCompile(`--- a goroutine stalls at (\w+\.go:\d+)`)

// hits returns the lines at which faults have stalled a goroutine in any run of a subcommand. It reads only the logs of
// the servers and the source, so it does not depend on schism's own judgement of whether a fault has missed.
func (p *project) hits(r reply) (hits []sourceLine) {
	lines := p.lines()
	for _, m := range stallInLog.FindAllStringSubmatch(r.text, -1) {
		if !slices.Contains(hits, lines[m[1]]) {
			hits = append(hits, lines[m[1]])
		}
	}
	return hits
}

// misses reports whether all runs of a replay miss one of the lines that the case once hit. If a line has left its
// function, then any line of that function will do, and so will the same line in another function.
func (p *project) misses(r reply, once []sourceLine) bool {
	isPresent := map[sourceLine]bool{}
	for _, l := range p.lines() {
		isPresent[l] = true
	}

	hits := p.hits(r)
	for _, aim := range once {
		counts := func(hit sourceLine) bool {
			isNear := hit.function == aim.function || hit.text == aim.text
			return hit == aim || (!isPresent[aim] && isNear)
		}
		if !slices.ContainsFunc(hits, counts) {
			return true
		}
	}
	return false
}
