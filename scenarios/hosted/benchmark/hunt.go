//go:build linux

package main

import (
	"crypto/sha1"
	"errors"
	"fmt"
	"log"
	"os"
	"syscall"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/huntreport"
)

// firstHash is the hash of a commit of schism, which was chosen before any measurement.
const firstHash = "09738f6501647705bf338e322a4039a7acaba5ba"

// hashOf returns the commit's hash from which ci takes the range of seeds with the given number.
func hashOf(number int) string {
	if number == 1 {
		return firstHash
	}
	return fmt.Sprintf("%x", sha1.Sum(fmt.Append(nil, firstHash, number)))
}

// job describes the hunts of one target in one setup. It is passed to a worker as JSON.
type job struct {
	Target, Setup string
	// First is the number of the first range of seeds, from 1, and Ranges the number of ranges. Each gets one hunt.
	First, Ranges int
	// Limit bounds the CPU time of each hunt.
	Limit time.Duration
	// Keep is the directory for the cases of failing runs, or "".
	Keep string
	// Record is set only for the process that runs ci. It is the directory in which ci records its runs.
	Record string
}

// outcome is the result of one hunt.
type outcome struct {
	// Find names the run that has shown the mistake, or is "" for a miss.
	Find string
	// Runs and CPU are the costs up to the find, or those of the whole hunt.
	Runs int
	CPU  time.Duration
	// Alarms lists the runs that fail without a mistake.
	Alarms []string
}

// run makes the hunts.
func (j job) run() (outcomes []outcome, _ error) {
	t, err := findTarget(j.Target)
	if err != nil {
		return nil, err
	}
	control, err := t.subject.control().table(j.Setup)
	if err != nil {
		return nil, err
	}

	for n := j.First; n < j.First+j.Ranges; n++ {
		h := hunt{job: j, target: t, control: control}
		err := j.followCI(hashOf(n), h.proceed)
		if err := errors.Join(err, h.err); err != nil {
			return nil, err
		}
		outcomes = append(outcomes, h.outcome)
	}
	return outcomes, nil
}

// hunt is the search for a mistake in one range of seeds.
type hunt struct {
	job
	outcome
	target target
	// control has the scenarios without the mistake.
	control scenarios.Table
	// judged counts the findings that were judged, and err is the error that has ended the hunt.
	judged int
	err    error
}

// proceed takes the progress of ci, and reports whether the hunt continues. A run that ends after the limit does not
// count.
func (h *hunt) proceed(p progress) bool {
	if p.CPU > h.Limit {
		return false
	}
	h.Runs = p.Runs
	h.CPU = p.CPU

	if p.HasEnded {
		h.Find = "the trial run"
		if err := h.control.Try(os.Stderr); err != nil {
			h.err = fmt.Errorf("%v: %w", h.target.subject.control(), err)
		}
		return false
	}
	for ; h.judged < len(p.Findings); h.judged++ {
		if h.err = h.judge(p.Findings[h.judged]); h.err != nil || h.Find != "" {
			return false
		}
	}
	return true
}

// judge records a finding as the find if the same seed is valid without the mistake, and as an alarm if it fails there
// too. A run without a verdict is neither.
func (h *hunt) judge(f huntreport.Finding) error {
	name := fmt.Sprintf("%s seed %d", f.Scenario, f.Seed)
	switch f.ID {
	case checker.Unknown.String():
		return nil
	case scenarios.NotDeterministic:
		return fmt.Errorf("%v: %s is not deterministic", h.target, name)
	}
	twin := h.control.Must(f.Scenario).Run(f.Seed, scenarios.Options{})
	switch {
	case twin.Verdict == checker.Invalid:
		h.Alarms = append(h.Alarms, name+": "+twin.ID())
		return h.keep(h.target.subject.control(), f)
	case twin.Verdict == checker.Valid:
		h.Find = name + ": " + f.ID
		return h.keep(h.target, f)
	}
	return nil
}

// keep saves the case of a failing run, if the job asks for that.
func (j job) keep(t target, f huntreport.Finding) error {
	if j.Keep == "" {
		return nil
	}
	table, err := t.table(j.Setup)
	if err != nil {
		return err
	}
	c, err := scenarios.CaseOf(table.Must(f.Scenario), f.Seed)
	if err != nil {
		return err
	}
	file, err := corpus.KeepFailure(c, j.Keep, t.subject.name+"."+t.name+"."+j.Setup)
	if err == nil {
		log.Print("saved ", file)
	}
	return err
}

// cpuTime returns the CPU time of this process and of its ended children. No program outlives its run.
func cpuTime() (sum time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var u syscall.Rusage
		_ = syscall.Getrusage(who, &u)
		sum += time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	return sum
}
