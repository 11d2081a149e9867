//go:build linux

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"schism/cmd/schism/command"
	"schism/scenarios/internal/hunt/huntreport"
)

// This file runs the subcommand ci in a process of its own, and follows its runs.
//
// The output of ci cannot time a find: one commit announces it at the next tick of its progress, and another after
// shrinking it. But ci records each finished run at once for its supervisor; see the package inflight. So the benchmark
// takes the role of that supervisor, and reads the record.

// talliesFile is the file of the record that counts the finished runs.
const talliesFile = "tallies"

// pollEvery is the time between two looks at the record.
const pollEvery = 20 * time.Millisecond

// progress is the state of ci after a run.
type progress struct {
	CPU  time.Duration
	Runs int
	// Findings has the first failing run of each scenario and violation, in the order of the runs.
	Findings []huntreport.Finding
	// HasEnded is set if ci has ended by itself, which it does only after a failed trial run.
	HasEnded bool
}

// followCI runs ci for a commit's hash, and passes its progress to proceed until that returns false.
func (j job) followCI(hash string, proceed func(progress) bool) (err error) {
	if j.Record, err = os.MkdirTemp("", "schism-benchmark-ci-"); err != nil {
		return err
	}
	defer os.RemoveAll(j.Record)
	cmd, err := j.ciCommand(hash)
	if err != nil {
		return err
	}
	var output strings.Builder
	cmd.Stderr = &output
	stdin, stdinErr := cmd.StdinPipe()
	stdout, stdoutErr := cmd.StdoutPipe()
	if err := errors.Join(stdinErr, stdoutErr); err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}

	var build time.Duration
	lines := json.NewDecoder(stdout)
	for err = lines.Decode(&build); err == nil; {
		var p progress
		if err = lines.Decode(&p); err == nil && !proceed(p) {
			stdin.Close() // a supervised process exits at the end of its input
			_ = cmd.Wait()
			return nil
		}
	}

	err = cmd.Wait()
	if !strings.Contains(output.String(), "The trial run has failed") {
		return fmt.Errorf("ci has ended early (%v):\n%s", err, &output)
	}
	proceed(progress{CPU: cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime() - build, HasEnded: true})
	return nil
}

// ciCommand returns the command for a process that calls [job.serveCI].
func (j job) ciCommand(hash string) (*exec.Cmd, error) {
	request, err := json.Marshal(j)
	if err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}

	// The limit of CPU time ends the hunt, so that the load of the computer does not.
	cmd := exec.Command(self, "ci", "--commit", hash, "--workers=1", "--time=100h", "--shrink-time=0", "--corpus=",
		"--artifacts", filepath.Join(j.Record, "artifacts"))
	cmd.Env = append(os.Environ(), jobVariable+"="+string(request), "SCHISM_INTERNAL_ROLE=worker:"+j.Record,
		"GITHUB_STEP_SUMMARY=")
	return cmd, nil
}

// serveCI builds the target, and performs the subcommand in the arguments of the process. It prints the CPU time of the
// build as JSON, and then the progress after each run. It returns only if it cannot start.
func (j job) serveCI() error {
	if !exists(filepath.Join(j.Record, talliesFile)) {
		return errors.New("this commit's ci does not record its runs in the form that the benchmark reads")
	}
	t, err := findTarget(j.Target)
	if err != nil {
		return err
	}
	table, err := t.table(j.Setup)
	if err != nil {
		return err
	}

	lines := json.NewEncoder(os.Stdout)
	os.Stdout = os.Stderr // for the output of ci
	build := cpuTime()
	_ = lines.Encode(build) // it fails only if the parent has died, which also ends this process
	go func() {
		runs := 0
		for range time.Tick(pollEvery) {
			if p := readProgress(j.Record); p.Runs > runs {
				runs = p.Runs
				p.CPU = cpuTime() - build
				_ = lines.Encode(p)
			}
		}
	}()
	command.Main(table...)
	return nil
}

// readProgress returns the runs and the findings of the record in dir. It stops at a line that is still being written.
func readProgress(dir string) (p progress) {
	data, _ := os.ReadFile(filepath.Join(dir, talliesFile)) // serveCI has checked that it exists
	for line := range bytes.Lines(data) {
		var tally struct {
			Runs      int
			IsFailure bool
			First     struct {
				Scenario, Violation string
				Seed                uint64
			}
		}
		if json.Unmarshal(line, &tally) != nil {
			break
		}
		p.Runs += tally.Runs
		if r := tally.First; tally.IsFailure {
			p.Findings = append(p.Findings, huntreport.Finding{Scenario: r.Scenario, Seed: r.Seed, ID: r.Violation})
		}
	}
	return p
}
