package hunt

import (
	"context"

	"schism/sim/digest"
)

// repeatEvery is the number of seeds of which a hunt runs one twice.
const repeatEvery = 50

// Repeats reports whether a hunt runs the named subject twice with a seed, to check that it is deterministic.
//
// The result depends only on the name and the seed, so the shards of a hunt repeat the same runs as the whole. It is
// true for one seed in each block of 50: 0-49, 50-99 and so on. The place in the block is a hash, because with a fixed
// place a range such as 1-1000/2 could miss all of them.
func Repeats(name string, seed uint64) bool {
	place := digest.Digest(0).Mix(seed / repeatEvery).Text(name)
	return seed%repeatEvery == uint64(place)%repeatEvery
}

// Aborted is the digest of a run that was aborted. That happens at no fixed event, so it is compared with no other.
const Aborted = ^uint64(0)

// Try makes the run of a job, twice if the job asks for that. It returns the last result, and whether the runs differ.
func Try[R any](ctx context.Context, run Runner[R], job Job) (result R, differs bool) {
	result, first := run(ctx, job)
	if !job.IsRepeated || first == Aborted {
		return result, false
	}
	result, second := run(ctx, job)
	return result, first != second && second != Aborted
}
