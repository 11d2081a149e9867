package fstree

import (
	"iter"
	"math"
	"slices"
)

// span is the pages with the numbers from to to-1.
type span struct{ from, to int64 }

// pagesOf returns the pages that the bytes from to to-1 touch.
func pagesOf(from, to int64) span { return span{from / PageSize, (to + PageSize - 1) / PageSize} }

func (s span) has(page int64) bool { return s.from <= page && page < s.to }

func (c *Content) isReserved(page int64) bool {
	return slices.ContainsFunc(c.reserved, func(s span) bool { return s.has(page) })
}

func (c *Content) isWritten(page int64) bool {
	_, ok := c.pages[page]
	return ok
}

// Pages returns the number of pages that are written or reserved. Holes have none.
func (c *Content) Pages() int64 {
	n := c.unreserved
	for _, s := range c.reserved {
		n += s.to - s.from
	}
	return n
}

// Space returns the bytes that c takes on the disk. The last page counts only up to the end of the file, unless it is
// reserved. So a full disk refuses even the smallest append, and does not wait until a small log has filled its page.
func (c *Content) Space() int64 { return c.Pages()*PageSize - c.slack() }

func (c *Content) slack() int64 {
	if last := c.Size / PageSize; c.Size%PageSize != 0 && c.isWritten(last) && !c.isReserved(last) {
		return PageSize - c.Size%PageSize
	}
	return 0
}

// WriteCost returns the bytes by which Space would grow through a write.
func (c *Content) WriteCost(offset, size int64) (cost int64) {
	if size == 0 {
		return 0
	}
	end, pages := offset+size, pagesOf(offset, offset+size)
	for page := pages.from; page < pages.to; page++ {
		if !c.isWritten(page) && !c.isReserved(page) {
			cost += PageSize
		}
	}
	newSize := max(c.Size, end)
	if last := newSize / PageSize; pages.has(last) && !c.isReserved(last) {
		return cost + c.slack() - (PageSize - newSize%PageSize)
	}
	if end > c.Size {
		cost += c.slack()
	}
	return cost
}

// ReserveCost returns the bytes in the holes of a range, in whole pages.
func (c *Content) ReserveCost(from, to int64) int64 {
	after := Content{pages: c.pages, reserved: c.reserved}
	after.setReserved(pagesOf(from, to), true)
	return (after.Pages() - c.Pages()) * PageSize
}

// ReservesBeyondEnd reports whether pages after the end of the file are reserved. A truncation frees them.
func (c *Content) ReservesBeyondEnd() bool {
	return len(c.reserved) > 0 && c.reserved[len(c.reserved)-1].to > pagesOf(0, c.Size).to
}

// setReserved adds pages to the reserved ones, or removes them. It does not change the old slice.
func (c *Content) setReserved(pages span, reserved bool) {
	var before, after []span
	for _, s := range c.reserved {
		if s.from < pages.from {
			before = append(before, span{s.from, min(s.to, pages.from)})
		}
		if s.to > pages.to {
			after = append(after, span{max(s.from, pages.to), s.to})
		}
	}
	if reserved {
		before = append(before, pages)
	}
	c.reserved, c.unreserved = nil, 0
	for _, s := range append(before, after...) {
		if n := len(c.reserved); n > 0 && c.reserved[n-1].to == s.from {
			c.reserved[n-1].to = s.to
		} else {
			c.reserved = append(c.reserved, s)
		}
	}
	for page := range c.pages { // order: a count
		if !c.isReserved(page) {
			c.unreserved++
		}
	}
}

// reservations returns the starts and ends of the reserved ranges, in bytes.
func (c *Content) reservations() iter.Seq2[int64, int64] {
	return func(yield func(from, to int64) bool) {
		for _, s := range c.reserved {
			if !yield(s.from*PageSize, s.to*PageSize) {
				return
			}
		}
	}
}

// punch zeroes the bytes from to to-1, and frees the pages that lie wholly among them.
func (c *Content) punch(from, to int64) {
	whole := span{pagesOf(0, from).to, to / PageSize}
	for at, data := range c.Extents() {
		if whole.has(at / PageSize) {
			delete(c.pages, at/PageSize)
		} else if start, end := max(from-at, 0), min(to-at, int64(len(data))); start < end {
			clear(data[start:end])
		}
	}
	c.Bad = slices.DeleteFunc(c.Bad, overlaps(from, int(to-from)))
	if whole.from < whole.to {
		c.setReserved(whole, false)
	}
}

// NextData returns the first offset from the given one on that lies in a written page, or Size if there is none.
func (c *Content) NextData(offset int64) int64 {
	first := int64(math.MaxInt64)
	for page := range c.pages { // order: a minimum
		if page >= offset/PageSize {
			first = min(first, page*PageSize)
		}
	}
	return min(max(offset, first), c.Size)
}

// NextHole returns the first offset from the given one on that lies in no written page, or Size if there is none.
func (c *Content) NextHole(offset int64) int64 {
	for c.isWritten(offset / PageSize) {
		offset += PageSize - offset%PageSize
	}
	return min(offset, c.Size)
}

// HasWritten reports whether all pages with the bytes from to to-1 are written.
func (c *Content) HasWritten(from, to int64) bool {
	pages := pagesOf(from, to)
	for pages.from < pages.to && c.isWritten(pages.from) {
		pages.from++
	}
	return pages.from >= pages.to
}
