package fstree

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"schism/scenarios/programs/internal/guest/wire"
)

// TestSpaceAgreesWithAPlainModel also checks the predicted costs, and that an image has the same content and space.
func TestSpaceAgreesWithAPlainModel(t *testing.T) {
	const file, pages = 2, 12
	for seed := range uint64(100) {
		random, tree := rand.New(rand.NewPCG(seed, 0)), New()
		tree.Apply(wire.Record{Op: wire.Inode, A: file, B: Regular})
		tree.Apply(wire.Record{Op: wire.Link, A: file, B: Root, S: "f"})
		n, data, allocated := tree.Inodes[file], make([]byte, pages*PageSize), [pages]bool{}
		offset := func() int64 { return random.Int64N(pages/2)*PageSize + random.Int64N(2)*random.Int64N(PageSize) }
		mark := func(s span, value bool) {
			for page := s.from; page < s.to; page++ {
				allocated[page] = value
			}
		}
		for range 30 {
			from, size, used, before := offset(), max(1, offset()), tree.Used, n.Pages()
			switch to := from + size; random.IntN(4) {
			case 0:
				b, cost := bytes.Repeat([]byte{1}, int(size)), n.WriteCost(from, size)
				if tree.Apply(wire.Record{Op: wire.Write, A: file, B: from, Data: b}); tree.Used != used+cost {
					t.Fatalf("seed %d: a write took %d bytes, not %d", seed, tree.Used-used, cost)
				}
				copy(data[from:], b)
				mark(pagesOf(from, to), true)
			case 1:
				cost := n.ReserveCost(from, to)
				tree.Apply(wire.Record{Op: wire.Reserve, A: file, B: from, C: to})
				if n.Pages() != before+cost/PageSize {
					t.Fatalf("seed %d: a reservation took %d pages, not %d bytes", seed, n.Pages()-before, cost)
				}
				mark(pagesOf(from, to), true)
			case 2:
				tree.Apply(wire.Record{Op: wire.Punch, A: file, B: from, C: to})
				clear(data[from:to])
				mark(span{pagesOf(0, from).to, to / PageSize}, false)
			case 3:
				if from <= n.Size {
					clear(data[from:])
					mark(span{pagesOf(0, from).to, pages}, false)
				}
				tree.Apply(wire.Record{Op: wire.Resize, A: file, B: from})
			}
			var want int64
			for _, a := range allocated {
				if a {
					want++
				}
			}
			image, got := New(), make([]byte, n.Size)
			tree.Image(image.Apply)
			image.Inodes[file].Read(got, 0)
			if n.Pages() != want || image.Used != tree.Used || !bytes.Equal(got, data[:n.Size]) {
				t.Fatalf("seed %d: %d pages, want %d; the image takes %d bytes, want %d; or the content differs",
					seed, n.Pages(), want, image.Used, tree.Used)
			}
		}
	}
}
