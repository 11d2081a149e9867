package gotest

import (
	"archive/zip"
	"bytes"
	"context"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strconv"
	"time"

	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/solo"
)

// zoneDir is the directory in which the package time looks for time zones.
const zoneDir = "/usr/share/zoneinfo"

// dir returns the simulated folder of the package. It does not depend on the real one, so a seed repeats elsewhere.
func (s *suite) dir() string { return path.Join(wire.SourceRoot, s.pkg.ImportPath) }

func (s *suite) executable() string { return "/bin/" + s.binary.Name }

// prepare gets the binary, and makes the files of its host. Each module of the binary is at the path that
// runtime.Caller returns for its sources.
func (s *suite) prepare() (err error) {
	if s.binary, err = s.awaitBuild(); err != nil {
		return err
	}
	folders := map[string]fs.FS{}
	for name, dir := range s.binary.Folders { // order: fills a map
		folders[path.Join(wire.SourceRoot, name)] = os.DirFS(dir)
	}
	folders[path.Join(wire.SourceRoot, s.modulePath())] = os.DirFS(s.moduleDir())
	s.sources = newSources(maps.Clone(folders), s.pkg.ImportPath)
	// Some distributions leave the archive out of their toolchain.
	archive, _ := os.ReadFile(s.binary.ZoneFile())
	if zones, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive))); err == nil {
		folders[zoneDir] = zones
	}
	s.start = s.startProcess
	s.runPlain = runGo
	s.saveFolder = build.SaveFolder
	s.mounts = solo.NewMounts(folders)
	files := solo.System()
	files[s.executable()] = "" // a test may look for its own binary before it starts that
	s.disk = files.Image()
	s.day = s.date
	if s.day.IsZero() {
		s.day = build.DayAfterCommit(s.pkg.Dir, node.EpochDate())
	}
	return nil
}

// startProcess makes the run of a plan, in a fresh or in a prepared process.
func (s *suite) startProcess(ctx context.Context, p plan) (solo.Result, error) {
	if p.isFresh || p.config.CPUTime != s.cpuTime { // the runs of a pool share their limit
		return solo.Run(ctx, p.config)
	}
	return s.builtFor(p.test).pool.Run(ctx, p.config)
}

// config returns the configuration of a run with the given flags of the package testing.
func (s *suite) config(o *options, seed uint64, day time.Time, flags ...string) solo.Config {
	args := append([]string{s.executable(), "-test.timeout=" + o.timeout.String()}, flags...)
	if s.short {
		args = append(args, "-test.short")
	}
	if o.parallel > 0 {
		args = append(args, "-test.parallel="+strconv.Itoa(o.parallel))
	}
	// Go uses the first variable of a name. A file that rapid saves would be lost with the disk.
	env := slices.Concat(s.env, solo.Environment(), []string{"PWD=" + s.dir(), "RAPID_NOFAILFILE=true"})
	if s.binary.Assertions {
		env = append(env, node.AssertionOutput)
	}
	// TestMain may look for goroutines that are still running, as goleak does. It would miss them if they always had
	// the time to end.
	tests := &wire.TestSettings{Youth: int64(shortYouth), HurriesMain: seed%2 == 1, PointTime: int64(o.pointTime)}
	start := day.Add(node.DrawTimeOfDay(seed, time.Millisecond, 100*time.Millisecond, widestMargin))
	c := solo.Config{Binary: s.binary, Args: append(args, o.own...), Env: env, Disk: s.disk, Mounts: s.mounts,
		Dir: s.dir(), Start: start, Tests: tests, Programs: s.program, Timeout: o.timeout, CPUTime: s.cpuTime}
	c.Seed, c.Settings = draw(seed, o.delay)
	return c
}

// configure returns the configuration of the run of t with a seed. The flags for the output are the same whatever the
// user has asked for, since printing has scheduling points.
func (s *suite) configure(t *test, seed uint64, skip string) solo.Config {
	if other := s.builtFor(t); other != s {
		return other.configure(t, seed, skip)
	}
	flags := []string{"-test.v=test2json", "-test.paniconexit0", "-test.run=" + t.run, "-test.skip=" + skip}
	if s.binary.Ginkgo {
		flags = append(flags, "-ginkgo.no-color", "-ginkgo.json-report="+wire.AssertionDevice)
	}
	if t.saved == nil {
		return s.config(s.optionsOf(t), seed, s.day, flags...)
	}
	c := s.config(s.optionsOf(t), t.saved.seed, t.saved.date, flags...)
	c.Hold = s.sources.findHold(t.saved.hold)
	t.saved.vary(&c, seed)
	return c
}
