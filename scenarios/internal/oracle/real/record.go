package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"sync"

	"schism/scenarios/internal/oracle/internal/script"
	"schism/sim"
)

// recorder holds the flags of the subcommand record.
type recorder struct {
	file        string
	parallel    int
	onlyMissing bool
	isVerbose   bool
	// own holds the arguments of -run, and installedEtcd the value of -etcd.
	own, installedEtcd string
	// etcd is zero unless a script needs it.
	etcd etcdProgram
}

// recordScripts is the subcommand record.
func recordScripts(ctx context.Context, args []string) error {
	var r recorder
	flags := flag.NewFlagSet("record [flags] [NAME or PATTERN]...", flag.ExitOnError)
	flags.StringVar(&r.file, "scripts", "../testdata/scripts.txt",
		"the `file` of scripts; the recordings of a.txt go to the folder a")
	flags.IntVar(&r.parallel, "parallel", 4, "the number of scripts at a time")
	flags.BoolVar(&r.onlyMissing, "missing", false, "skip the scripts that have a valid recording")
	flags.BoolVar(&r.isVerbose, "v", false, "print the logs of the servers")
	flags.StringVar(&r.own, "run", "", "play these `arguments` of schism run, and compare the model with the result")
	flags.StringVar(&r.installedEtcd, "etcd", "", "an installed `program` to use in the place of the modelled etcd")
	_ = flags.Parse(args) // it exits after an error
	if r.parallel < 1 || path.Ext(r.file) == "" {
		return errors.New("-parallel must be positive, and -scripts a file with an extension")
	}

	scripts, err := r.choose(flags.Args())
	if err != nil {
		return err
	}
	if err := checkTools(scripts); err != nil {
		return err
	}

	dir, err := os.MkdirTemp("", "schism-oracle-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if slices.ContainsFunc(scripts, func(s script.Script) bool { return s.Scenario == script.Etcd }) {
		if r.etcd, err = findEtcd(ctx, r.installedEtcd, dir); err != nil {
			return err
		}
	}

	if r.own != "" {
		return r.compare(ctx, scripts[0])
	}
	return r.recordAll(ctx, scripts)
}

func (r *recorder) recordAll(ctx context.Context, scripts []script.Script) error {
	var workers sync.WaitGroup
	slots := make(chan struct{}, r.parallel)
	failures := make([]error, len(scripts))
	for i, s := range scripts {
		slots <- struct{}{}
		if ctx.Err() != nil {
			break
		}
		workers.Go(func() {
			if err := r.record(ctx, s); err != nil && ctx.Err() == nil {
				fmt.Println("FAILED", s.Name)
				failures[i] = fmt.Errorf("%s: %w", s.Name, err)
			}
			<-slots
		})
	}
	workers.Wait()
	return errors.Join(append(failures, context.Cause(ctx))...)
}

// choose returns the scripts that match one of the patterns, or all if there is none. Each must be playable.
func (r *recorder) choose(patterns []string) (chosen []script.Script, err error) {
	if r.own != "" {
		return r.ownScript(patterns)
	}

	text, err := os.ReadFile(r.file)
	if err != nil {
		return nil, err
	}
	all, err := script.ParseFile(string(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", r.file, err)
	}

	if len(patterns) == 0 {
		patterns = []string{"*"}
	}
	isNamed := map[string]bool{}
	for _, pattern := range patterns {
		hasMatch := false
		for _, s := range all {
			if matches, _ := path.Match(pattern, s.Name); matches {
				hasMatch = true
				isNamed[s.Name] = true
			}
		}
		if !hasMatch {
			return nil, fmt.Errorf("%s has no script %q", r.file, pattern)
		}
	}

	for _, s := range all {
		if !isNamed[s.Name] || (r.onlyMissing && r.isRecorded(s)) {
			continue
		}
		if _, err := s.Lines(); err != nil {
			return nil, fmt.Errorf("%s: %w", s.Name, err)
		}
		chosen = append(chosen, s)
	}
	return chosen, nil
}

func (r *recorder) isRecorded(s script.Script) bool {
	text, _ := os.ReadFile(script.RecordingFile(r.file, s.Name)) // the empty text is no recording
	_, err := s.Recording(string(text))
	return err == nil
}

// checkTools returns an error that names a tool or a right which the scripts need and the recorder lacks.
func checkTools(scripts []script.Script) error {
	for _, tool := range []struct{ name, source string }{{"ip", "iproute2"}, {"nft", "nftables"}} {
		if _, err := exec.LookPath(tool.name); err != nil {
			return fmt.Errorf("there is no %s on the PATH; it is in the Linux package %s", tool.name, tool.source)
		}
	}
	if slices.ContainsFunc(scripts, func(s script.Script) bool { return s.Scenario == script.ZooKeeper }) {
		if err := findZooKeeper(); err != nil {
			return err
		}
		if _, err := os.Stat(loggerJar); err != nil {
			return fmt.Errorf("there is no %s; apt install libslf4j-java", loggerJar)
		}
	}

	var trial network
	defer trial.close()
	return trial.open([]sim.NodeID{sim.Server(1)})
}

// playTwice returns the recording of a script.
func (r *recorder) playTwice(ctx context.Context, s script.Script) (recording script.Recording, err error) {
	recording.Script = s.String()
	for i := range recording.Takes {
		if recording.Takes[i], recording.Release, err = r.recordTake(ctx, s); err != nil {
			break
		}
	}
	return recording, err
}

// record writes the recording of a script, once both takes are complete.
func (r *recorder) record(ctx context.Context, s script.Script) error {
	recording, err := r.playTwice(ctx, s)
	if err != nil {
		return err
	}

	file := script.RecordingFile(r.file, s.Name)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(file, []byte(recording.String()), 0o644); err != nil {
		return err
	}
	fmt.Println("recorded", file)
	return nil
}
