package command

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/cmd/schism/mutation"
	"schism/scenarios"
)

// mutantHunter hunts for the bugs of the command mutate, in the same batches of runs for all bugs of a protocol.
//
// Each batch is first run without a bug. This survey must be clean, or else each bug would seem to be found. It also
// lists the bugs that the batch reaches: for the others it is not run again, but its time counts.
type mutantHunter struct {
	run   batchRunner
	table scenarios.Table
	// budget is the CPU time for each bug.
	budget time.Duration

	lock    sync.Mutex
	surveys map[batch]func() (batchResult, error)
}

// fate is the result of the hunt for a bug.
type fate struct {
	bug mutation.Bug
	// found is the failure that showed the bug, "" if it survived. spent is the CPU time of the hunt.
	found string
	spent time.Duration
	trace bugTrace
}

// bugTrace is the most that a bug has done to any run.
type bugTrace uint8

const (
	notReached bugTrace = iota
	sameLength
	otherLength
)

func (t bugTrace) String() string {
	return [...]string{"no run reaches it", "runs reach it, and have as many events as without it",
		"runs reach it, and take another course"}[t]
}

// huntAll hunts for the bugs, workers at a time, and reports its progress. It returns the fates in the order of the
// bugs; after an error, those of the hunts that have ended.
func (h *mutantHunter) huntAll(ctx context.Context, bugs []mutation.Bug, workers int,
	report func(done, survivors int)) ([]fate, error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	next := make(chan mutation.Bug, len(bugs))
	for _, b := range bugs {
		next <- b
	}
	close(next)
	var group sync.WaitGroup
	var fates []fate
	survivors := 0
	for range min(workers, len(bugs)) {
		group.Go(func() {
			for b := range next {
				f, err := h.hunt(ctx, b)
				if err != nil {
					stop(err)
					return
				}
				h.lock.Lock()
				if fates = append(fates, f); f.found == "" {
					survivors++
				}
				report(len(fates), survivors)
				h.lock.Unlock()
			}
		})
	}
	group.Wait()
	slices.SortFunc(fates, func(a, b fate) int { return a.bug.Number - b.bug.Number })
	return fates, context.Cause(ctx)
}

// hunt runs batches with the bug until one fails, or the next one would exceed the budget.
func (h *mutantHunter) hunt(ctx context.Context, bug mutation.Bug) (fate, error) {
	f := fate{bug: bug}
	for b := range h.batches(bug.File) {
		healthy, err := h.survey(ctx, b)
		if err != nil || f.spent+healthy.cpu > h.budget {
			return f, err
		}
		if !healthy.reached[bug.Number] {
			f.spent += healthy.cpu
			continue
		}
		r, err := h.run(ctx, b, bug.Number, 20*healthy.cpu+3*time.Second)
		f.found, f.spent, f.trace = r.failure, f.spent+r.cpu, max(f.trace, sameLength)
		if r.events != healthy.events {
			f.trace = otherLength
		}
		if err != nil || f.found != "" {
			return f, err
		}
	}
	return f, nil
}

// survey returns the result of a batch without a bug.
func (h *mutantHunter) survey(ctx context.Context, b batch) (batchResult, error) {
	h.lock.Lock()
	if h.surveys == nil {
		h.surveys = map[batch]func() (batchResult, error){}
	}
	once := h.surveys[b]
	if once == nil {
		once = sync.OnceValues(func() (batchResult, error) { return h.run(ctx, b, mutation.Survey, time.Hour) })
		h.surveys[b] = once
	}
	h.lock.Unlock()
	r, err := once()
	if err == nil && r.failure != "" {
		err = fmt.Errorf("a run fails without any planted bug: %s", r.failure)
	}
	return r, err
}

// swarmShare is the number of seeds that a scenario with a new mix of faults in each run gets for one seed of the
// others. widestRound is the greatest number of seeds in a batch of those others.
const swarmShare, widestRound = 4, 16

// batches returns the endless list of batches for a bug in the given file: in each round the next seeds of all healthy
// scenarios of its protocol, swarms first.
func (h *mutantHunter) batches(file string) iter.Seq[batch] {
	groups := []string{"raft", "etcd"}
	if strings.HasPrefix(file, "zab/") {
		groups = []string{"zab"}
	}
	var swarms, others []*scenarios.Scenario
	for _, s := range h.table {
		switch group, _, _ := strings.Cut(s.Name, "/"); {
		case s.Mutant() || !slices.Contains(groups, group):
		case s.Swarm != nil:
			swarms = append(swarms, s)
		default:
			others = append(others, s)
		}
	}
	return func(yield func(batch) bool) {
		for done, width := 0, 3; ; done, width = done+width, min(3*width, widestRound) {
			for _, s := range slices.Concat(swarms, others) {
				share := 1
				if s.Swarm != nil {
					share = swarmShare
				}
				if !yield(batch{s.Name, share*done + 1, share * (done + width)}) {
					return
				}
			}
		}
	}
}
