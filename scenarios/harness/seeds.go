package harness

import (
	"fmt"
	"strconv"
	"strings"

	"schism/sim/printable"
)

// Seeds is a range of seeds with both ends included, or every Step-th seed of that range.
//
//  1. First ≤ Last, or the range is empty.
//  2. Last - First < 2^40.
type Seeds struct {
	First, Last uint64
	// Step is the distance from one seed to the next; 0 is the same as 1.
	Step uint64
}

// maxSeeds is the greatest number of seeds in a range.
const maxSeeds = 1 << 40

// ParseSeeds reads a range such as "1-500", a single seed such as "7", or every fourth seed of a range, "1-500/4".
func ParseSeeds(s string) (Seeds, error) {
	ends, every, steps := strings.Cut(s, "/")
	first, last, isRange := strings.Cut(ends, "-")
	if !isRange {
		last = first
	}
	a, errA := strconv.ParseUint(first, 10, 64)
	b, errB := strconv.ParseUint(last, 10, 64)
	var step uint64
	var errStep error
	if steps {
		if step, errStep = strconv.ParseUint(every, 10, 32); step == 0 {
			errStep = strconv.ErrSyntax
		}
	}
	switch {
	case errA != nil || errB != nil || errStep != nil:
		return Seeds{}, fmt.Errorf("seeds: want a range such as 1-500, one number, or every fourth as 1-500/4, not %s",
			printable.Excerpt(s))
	case a > b:
		return Seeds{}, fmt.Errorf("seeds: the first is greater than the last in %s", printable.Excerpt(s))
	case b-a >= maxSeeds:
		return Seeds{}, fmt.Errorf("seeds: more than 2^40 in %s", printable.Excerpt(s))
	}
	return Seeds{a, b, step}, nil
}

// step returns the distance from one seed to the next.
func (s Seeds) step() uint64 { return max(s.Step, 1) }

// Count returns the number of seeds in the range.
func (s Seeds) Count() int {
	if s.First > s.Last {
		return 0
	}
	return int((s.Last-s.First)/s.step() + 1)
}

// At returns the i-th seed, counted from 0.
func (s Seeds) At(i int) uint64 { return s.First + uint64(i)*s.step() }

// Begin returns the first n seeds of the range. n must be from 1 to Count.
func (s Seeds) Begin(n int) Seeds { return Seeds{s.First, s.At(n - 1), s.Step} }

// After returns n seeds, at least 1, that follow the given number of first ones. They may lie beyond the end of the
// range. For 1-100, After(100, 50) is 101-150.
func (s Seeds) After(skip, n int) Seeds { return Seeds{s.At(skip), s.At(skip + n - 1), s.Step} }

// Shard returns the seeds of the given shard. For 1-500 and the shard 2/4 that is 2-500/4.
func (s Seeds) Shard(part Shard) Seeds {
	return Seeds{s.At(part.Index - 1), s.Last, s.step() * uint64(part.Of)}
}

// String returns the range in the form that ParseSeeds reads.
func (s Seeds) String() string {
	text := strconv.FormatUint(s.First, 10)
	if s.First == s.Last {
		return text
	}
	text += "-" + strconv.FormatUint(s.Last, 10)
	if s.step() > 1 {
		text += "/" + strconv.FormatUint(s.Step, 10)
	}
	return text
}

// Shard is one of Of equal shares of some work, with the number Index, counted from 1. Each item of the work is in
// exactly one shard.
type Shard struct{ Index, Of int }

// Whole is the shard of all the work, 1/1.
var Whole = Shard{1, 1}

// maxShards is the greatest number of shards.
const maxShards = 10_000

// ParseShard reads a shard such as "2/4", the second of four.
func ParseShard(s string) (Shard, error) {
	index, of, _ := strings.Cut(s, "/")
	i, errI := strconv.Atoi(index)
	n, errN := strconv.Atoi(of)
	if errI != nil || errN != nil || i < 1 || n < i || n > maxShards {
		return Shard{}, fmt.Errorf("shard: want i/n with 1 ≤ i ≤ n ≤ %d, such as 2/4, not %s", maxShards,
			printable.Excerpt(s))
	}
	return Shard{i, n}, nil
}

// Has reports whether the i-th item, counted from 0, is in the shard.
func (p Shard) Has(i int) bool { return i%p.Of == p.Index-1 }

// String returns the shard in the form that ParseShard reads.
func (p Shard) String() string { return fmt.Sprintf("%d/%d", p.Index, p.Of) }

// commitDigits is the number of hexadecimal digits of a commit hash that make its first seed. 12 digits have 48 bits,
// so that programs which store numbers as floating point read the seed exactly.
const commitDigits = 12

// CommitSeeds returns n seeds for a commit, with n from 1 to 2^40, so that each commit is tested with seeds of its own.
// The first seed is the number in the first 12 hexadecimal digits of hash; the others follow it. CommitSeeds returns an
// error if hash has fewer digits or other characters.
func CommitSeeds(hash string, n uint64) (Seeds, error) {
	if strings.Trim(hash, "0123456789abcdefABCDEF") != "" {
		return Seeds{}, fmt.Errorf("commit: want a hash of hexadecimal digits, not %s", printable.Excerpt(hash))
	}
	if len(hash) < commitDigits {
		return Seeds{}, fmt.Errorf("commit: want at least %d digits of its hash, not %s", commitDigits,
			printable.Excerpt(hash))
	}
	first, err := strconv.ParseUint(hash[:commitDigits], 16, 64)
	if err != nil {
		return Seeds{}, fmt.Errorf("commit: %w", err)
	}
	return Seeds{First: first, Last: first + n - 1}, nil
}
