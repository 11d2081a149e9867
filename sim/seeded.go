package sim

import (
	"math/bits"
	"time"
)

// Seeded is the chooser of ordinary runs: every key has its own stream of pseudo-random integers,
// determined by the seed and the key alone. A draw more under one key leaves the others as they were,
// so that removing a fault does not change unrelated delays.
//
// It is not for secrets, and it never changes: what a seed means is part of every kept result.
type Seeded struct {
	seed uint64
	// streams is an open-addressed table; a zero key is a free place.
	streams []seededStream
	used    int
	shift   uint8
}

type seededStream struct{ key, state uint64 }

// NewSeeded returns the chooser of the given seed.
func NewSeeded(seed uint64) *Seeded {
	s := &Seeded{}
	s.grow(1 << 8)
	s.seed = seed
	return s
}

// Reset makes s equal to NewSeeded(seed), keeping its memory.
func (s *Seeded) Reset(seed uint64) {
	clear(s.streams)
	s.used, s.seed = 0, seed
}

// Seed returns the seed of s. A plan that works through a list can take the position in that list from it, so that
// consecutive seeds never repeat an entry.
func (s *Seeded) Seed() uint64 { return s.seed }

// scramble maps 64 bits to 64 bits, one to one, so that every input bit moves every output bit: the
// finaliser of splitmix64.
func scramble(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// draw returns the next 64 bits of the stream of k.
func (s *Seeded) draw(k Key) uint64 {
	packed := uint64(k.Decision)<<32 | uint64(k.From)<<16 | uint64(k.To)
	stream := &s.streams[s.home(packed)]
	if stream.key != packed {
		stream = s.find(packed)
	}
	stream.state += digestAdd
	return scramble(stream.state)
}

// home returns the place at which the search for a key begins.
func (s *Seeded) home(packed uint64) uint64 { return packed * digestAdd >> (s.shift & 63) }

// find returns the stream of a key, and starts it if it is new.
func (s *Seeded) find(packed uint64) *seededStream {
	i := s.home(packed)
	for ; s.streams[i].key != 0; i = (i + 1) & uint64(len(s.streams)-1) {
		if s.streams[i].key == packed {
			return &s.streams[i]
		}
	}
	if 2*s.used >= len(s.streams) {
		s.grow(2 * len(s.streams))
		i = s.place(packed)
	}
	s.used++
	s.streams[i].key = packed
	s.streams[i].state = scramble(s.seed ^ scramble(packed+digestAdd))
	return &s.streams[i]
}

// place returns the first free place for the key, which is not in the table.
func (s *Seeded) place(packed uint64) uint64 {
	i := s.home(packed)
	for s.streams[i].key != 0 {
		i = (i + 1) & uint64(len(s.streams)-1)
	}
	return i
}

// grow moves the table into one of n places, a power of two.
func (s *Seeded) grow(n int) {
	old := s.streams
	s.streams = make([]seededStream, n)
	s.shift = uint8(64 - bits.TrailingZeros(uint(n)))
	for _, stream := range old {
		if stream.key != 0 {
			s.streams[s.place(stream.key)] = stream
		}
	}
}

// below returns the next number of the stream of k in 0 … n-1, n > 0.
func (s *Seeded) below(k Key, n uint64) uint64 {
	hi, _ := bits.Mul64(s.draw(k), n)
	return hi
}

// Index implements [Chooser], evenly.
func (s *Seeded) Index(k Key, n int) int { return int(s.below(k, uint64(n))) }

// Chance implements [Chooser].
func (s *Seeded) Chance(k Key, p Ratio) bool { return s.below(k, uint64(Always)) < uint64(p) }

// Span implements [Chooser], evenly.
func (s *Seeded) Span(k Key, lo, hi time.Duration) time.Duration {
	return lo + time.Duration(s.below(k, uint64(hi-lo)+1))
}

// CloneInto makes dst an independent copy of s that draws the same numbers from here on.
func (s *Seeded) CloneInto(dst *Seeded) {
	dst.seed, dst.used, dst.shift = s.seed, s.used, s.shift
	dst.streams = append(dst.streams[:0], s.streams...)
}
