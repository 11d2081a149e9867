// Package solo runs one simulated program to its end, without a world: there are no other hosts and no faults, and the
// clock jumps to the next timer whenever all goroutines block.
package solo

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"
	"time"

	"schism/scenarios/internal/cover"
	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/child"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/volume"
)

const (
	// uptime is the monotonic clock at the start, and syncTime the longest duration of an fsync.
	uptime, syncTime = int64(time.Hour), int64(time.Millisecond)

	memory, logSize = 2 << 30, 64 << 20
)

// Config describes a run.
type Config struct {
	Binary *build.Binary
	// Args begins with the name of the program.
	Args, Env []string
	// Files maps clean absolute paths to their content. A directory has a slash at its end.
	Files map[string]string
	Seed  int64
	// One in Yield scheduling points passes the turn; 0 is none.
	Yield int
	// Stalls are ordered at the start. Those that happen are written to Log.
	Stalls []wire.GoroutineStall
	// Timeout bounds the virtual time of the run, and StepTime the real CPU time of one step.
	Timeout, StepTime time.Duration
	// MaxSteps bounds the number of steps. A ticker of 1 ns would need a billion for each virtual second.
	MaxSteps int
	// Log gets the output of the program.
	Log io.Writer
	// Cover, if not nil, gets the counters of a binary that was built for coverage.
	Cover *cover.Profile
}

// Folder returns the files of a package for [Config.Files]: those in dir itself, and all below dir/testdata. Other
// directories are empty. All are placed in the root, which is the working directory.
func Folder(dir fs.FS) (map[string]string, error) {
	files := map[string]string{}
	return files, fs.WalkDir(dir, ".", func(name string, e fs.DirEntry, err error) error {
		switch top, _, _ := strings.Cut(name, "/"); {
		case err != nil || name == ".":
		case e.IsDir() && top != "testdata":
			files[path.Join("/", name)+"/"] = ""
			return fs.SkipDir
		case e.IsDir():
			files[path.Join("/", name)+"/"] = ""
		case e.Type().IsRegular():
			var content []byte
			content, err = fs.ReadFile(dir, name)
			files[path.Join("/", name)] = string(content)
		}
		return err
	})
}

// ErrRace is the result of a program that has exited with the status 0 after a data race. The report is in its log.
var ErrRace = errors.New("the race detector has found a data race")

// Run runs a program. It returns nil if that exits with the status 0, and otherwise describes its end.
func Run(c Config) error {
	p, err := child.Start(child.Config{File: c.Binary.File, Memory: memory, StepTime: c.StepTime,
		Group: new(child.Group), Race: c.Binary.Race, Cover: c.Cover})
	if err != nil {
		return err
	}
	defer p.Kill()
	var raced error
	now, in := uptime, c.boot()
	for range c.MaxSteps {
		out, err := p.Step(in)
		if err != nil {
			return err
		}
		races := p.Races()
		_, _ = io.WriteString(c.Log, races)
		if races != "" {
			raced = ErrRace
		}
		var next int64
		syncs := 0
		for r := range out.Records() {
			switch r.Op {
			case wire.Log:
				_, _ = c.Log.Write(r.Data)
			case wire.Stalled:
				s := wire.StallOf(r)
				fmt.Fprintf(c.Log, "--- a goroutine stalls at %s for %v\n", s.At, time.Duration(s.For))
			case wire.Sync:
				syncs++
			case wire.Idle:
				next = r.A
			case wire.Exit:
				return cmp.Or(c.describe(r), raced)
			}
		}
		if syncs > 0 && (next == 0 || next > now+syncTime) {
			next = now + syncTime
		}
		if next == 0 {
			return fmt.Errorf("all goroutines are blocked after %v", time.Duration(now-uptime))
		}
		if now, in = max(now, next), in[:0]; now-uptime > int64(c.Timeout) {
			return fmt.Errorf("it has not ended within %v of virtual time", c.Timeout)
		}
		in.Add(clock(now))
		for range syncs {
			in.Add(wire.Record{Op: wire.Synced})
		}
	}
	return fmt.Errorf("it has not ended within %d steps", c.MaxSteps)
}

func clock(now int64) wire.Record {
	return wire.Record{Op: wire.Clock, A: now, B: node.Epoch + now - uptime}
}

// boot returns the first frame.
func (c *Config) boot() (in wire.Frame) {
	volume.New(volume.Config{Files: c.Files}).Open(in.Add)
	in.Add(wire.Record{Op: wire.Host, B: c.Seed | 1})
	in.Add(wire.Record{Op: wire.Schedule, A: c.Seed, B: int64(c.Yield)})
	in.Add(wire.Record{Op: wire.Limits, A: memory, B: logSize})
	for _, arg := range c.Args {
		in.Add(wire.Record{Op: wire.Arg, S: arg})
	}
	for _, variable := range c.Env {
		in.Add(wire.Record{Op: wire.Env, S: variable})
	}
	in.Add(wire.Record{Op: wire.Boot, A: wire.Servers + 1, S: "n1"})
	in.Add(clock(uptime))
	for _, s := range c.Stalls {
		in.Add(s.Record(wire.Stall))
	}
	return in
}

// describe turns an Exit record into the result of [Run].
func (c *Config) describe(r wire.Record) error {
	switch r.A {
	case wire.Exited:
		if r.B == 0 {
			return nil
		}
		return fmt.Errorf("exit status %d", r.B)
	case wire.Signaled:
		return fmt.Errorf("signal: %s", r.S)
	case wire.Panicked:
		return fmt.Errorf("panic: %s\n%s", r.S, r.Data)
	case wire.Unsupported:
		return fmt.Errorf("unsupported:%s %s\n%s", c.Binary.SystemCall(r.B), r.S, r.Data)
	case wire.CrashedInStall:
		return fmt.Errorf("it has crashed in a stall at %s", r.S)
	case wire.Spinning:
		return fmt.Errorf("it has passed %d scheduling points without waiting\n%s", r.B, r.Data)
	}
	return fmt.Errorf("it has logged more than %d bytes", r.B)
}
