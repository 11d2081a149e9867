package sim

// Slab hands out values of one type from chunks of growing size, so that many small messages cost few allocations. The
// zero Slab is ready. A copy of a Slab hands out the same values again: a machine and its clone must not both use one.
//
// A chunk lives as long as any of its values is in use. From the first Reset on the slab keeps its chunks, and hands
// out their values again after each other Reset.
type Slab[T any] struct {
	free []T
	// size is the length of the last new chunk.
	size int
	// keeps is set by the first Reset. chunks are those that are kept, chunk is the number of them in use.
	keeps  bool
	chunks [][]T
	chunk  int
}

// Chunks grow from minSlab values, for the sake of short-lived machines, to maxSlab, or to maxKept if they are kept.
const minSlab, maxSlab, maxKept = 4, 32, 256

// Take returns a zero value that nobody else has.
func (s *Slab[T]) Take() *T {
	if len(s.free) == 0 {
		s.refill()
	}
	t := &s.free[0]
	s.free = s.free[1:]
	return t
}

// refill goes on to the next chunk.
func (s *Slab[T]) refill() {
	if s.chunk < len(s.chunks) {
		s.free = s.chunks[s.chunk]
		clear(s.free) // not in Reset, so that the chunk is loaded into the cache only once
		s.chunk++
		return
	}
	most := maxSlab
	if s.keeps {
		most = maxKept
	}
	s.size = min(max(2*s.size, minSlab), most)
	s.free = make([]T, s.size)
	if s.keeps {
		s.chunks = append(s.chunks, s.free)
		s.chunk++
	}
}

// Reset takes back all values. None of them may be in use any more.
func (s *Slab[T]) Reset() {
	s.keeps, s.chunk, s.free = true, 0, nil
}
