//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// workingTree stands for the files as they are, in place of a commit.
const workingTree = "."

// jobVariable is the environment variable that makes this program a worker. It holds the job.
const jobVariable = "SCHISM_BENCHMARK_JOB"

// worker is this program, built with the schism of one commit. The mistakes, the subjects and the setups are always
// those of the working tree. So two workers differ only in schism, and a commit need not have the benchmark.
type worker struct{ commit, file string }

// newWorker builds the worker for a commit in the directory scratch.
func newWorker(commit, scratch string) (worker, error) {
	if commit == workingTree {
		file, err := os.Executable()
		return worker{commit, file}, err
	}
	tree, err := checkOut(commit)
	if err != nil {
		return worker{}, fmt.Errorf("commit %q: %w", commit, err)
	}
	dir := filepath.Join(scratch, filepath.Base(tree))
	module := sources{}
	if err := module.read(".", ".", "go.mod", "go.sum"); err != nil {
		return worker{}, err
	}
	if err := module.write(dir); err != nil {
		return worker{}, err
	}
	if _, err := output(dir, "go", "mod", "edit", "-replace=schism="+tree); err != nil {
		return worker{}, err
	}
	file := filepath.Join(dir, "benchmark")
	_, err = output(".", "go", "build", "-mod=mod", "-modfile", filepath.Join(dir, "go.mod"), "-o", file)
	return worker{commit, file}, err
}

// checkOut returns a directory with the files of a commit. It does not change the repository.
func checkOut(commit string) (string, error) {
	hash, err := output(root, "git", "rev-parse", "--verify", "--end-of-options", commit+"^{commit}")
	if err != nil {
		return "", err
	}
	return cached("commit-"+hash, func(dir string) error {
		archive := filepath.Join(dir, "archive.tar")
		if _, err := output(root, "git", "archive", "-o", archive, hash); err != nil {
			return err
		}
		if _, err := output(dir, "tar", "-xf", archive); err != nil {
			return err
		}
		return os.Remove(archive)
	})
}

// run does a job in a new process.
func (w worker) run(j job) (outcomes []outcome, _ error) {
	request, err := json.Marshal(j)
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(w.file)
	cmd.Env = append(os.Environ(), jobVariable+"="+string(request))
	cmd.Stderr = os.Stderr
	reply, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("hunting %s at the commit %q: %w", j.Target, w.commit, err)
	}
	err = json.Unmarshal(reply, &outcomes)
	return outcomes, err
}

// work is the main function of a worker.
func work(request string) error {
	var j job
	if err := json.Unmarshal([]byte(request), &j); err != nil {
		return err
	}
	if j.Record != "" {
		return j.serveCI()
	}
	outcomes, err := j.run()
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(outcomes)
}

// output runs a command in dir, and returns its standard output without surrounding space.
func output(dir string, args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir = dir
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s%s", strings.Join(args, " "), err, stdout, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSpace(string(stdout)), nil
}
