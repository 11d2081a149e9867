package hunt

import (
	"context"

	"schism/sim/digest"
)

// repeatEvery is the number of seeds of which a hunt runs one twice.
const repeatEvery = 50

// Repeats reports whether a hunt runs the named subject twice with a seed, to check that it is deterministic.
func Repeats(name string, seed uint64) bool { return IsOneIn(repeatEvery, name, seed) }

// IsOneIn reports whether a seed is among the one in n that get a costlier check.
//
// The result depends only on the arguments, so the shards of a hunt choose the same runs as the whole. For n = 50, it
// is true for one seed in each of the blocks 0-49, 50-99 and so on. The place in the block is a hash, because with a
// fixed place a range such as 1-1000/2 could miss all of them.
func IsOneIn(n uint64, name string, seed uint64) bool {
	place := digest.Digest(0).Mix(seed / n).Text(name)
	return seed%n == uint64(place)%n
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
