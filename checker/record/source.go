package record

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"unicode/utf16"
	"unicode/utf8"
)

// Bounds of what is read. A history within them has millions of operations.
const (
	// maxEntry is the largest size of one value at the top level of a file, in bytes of UTF-8.
	maxEntry = 16 << 20
	// maxValues is the largest number of values in it.
	maxValues = 1 << 20
	// maxText is the largest size of a file, unpacked.
	maxText = 8 << 30
	// maxDepth is the deepest nesting of lists and maps.
	maxDepth = 100
	// window is the size of the buffers.
	window = 64 << 10
)

// decoded returns the text of r as UTF-8 without a byte-order mark. r may be packed by gzip, or be in UTF-16.
func decoded(r io.Reader) (*bufio.Reader, error) {
	b := bufio.NewReaderSize(r, window)
	for depth := 0; ; depth++ {
		head, err := b.Peek(4)
		if err != nil && err != io.EOF {
			return nil, err
		}
		switch {
		case bytes.HasPrefix(head, []byte{0x1f, 0x8b}):
			if depth == 2 {
				return nil, fmt.Errorf("the file is packed by gzip more than twice")
			}
			unpacked, err := gzip.NewReader(b)
			if err != nil {
				return nil, fmt.Errorf("want a file that gzip can unpack: %w", err)
			}
			b = bufio.NewReaderSize(&bounded{unpacked, maxText}, window)
		case bytes.HasPrefix(head, []byte{0xef, 0xbb, 0xbf}):
			b.Discard(3)
			return b, nil
		case bytes.HasPrefix(head, []byte{0xff, 0xfe}):
			b.Discard(2)
			return bufio.NewReaderSize(&wide{from: b}, window), nil
		case bytes.HasPrefix(head, []byte{0xfe, 0xff}):
			b.Discard(2)
			return bufio.NewReaderSize(&wide{from: b, big: true}, window), nil
		case len(head) == 4 && head[0] != 0 && head[1] == 0 && head[2] != 0 && head[3] == 0:
			return bufio.NewReaderSize(&wide{from: b}, window), nil
		case len(head) == 4 && head[0] == 0 && head[1] != 0 && head[2] == 0 && head[3] != 0:
			return bufio.NewReaderSize(&wide{from: b, big: true}, window), nil
		default:
			return b, nil
		}
	}
}

// bounded fails after a number of bytes. To end silently would hide the rest of a history.
type bounded struct {
	from io.Reader
	left int64
}

// Read implements io.Reader.
func (b *bounded) Read(p []byte) (int, error) {
	n, err := b.from.Read(p)
	if b.left -= int64(n); b.left < 0 {
		return n, fmt.Errorf("want a file of at most %d GB, unpacked", maxText>>30)
	}
	return n, err
}

// wide reads UTF-16 as UTF-8.
type wide struct {
	from *bufio.Reader
	// big is set if the first byte of a unit is the high one.
	big bool
	// rest has bytes that did not fit into the last read.
	rest []byte
	// half is a unit that was read too early, if waiting is set.
	half    rune
	waiting bool
}

// Read implements io.Reader.
func (w *wide) Read(p []byte) (n int, err error) {
	for n < len(p) {
		if len(w.rest) > 0 {
			copied := copy(p[n:], w.rest)
			n, w.rest = n+copied, w.rest[copied:]
			continue
		}
		r, err := w.unit()
		if err != nil {
			if n > 0 {
				return n, nil
			}
			return 0, err
		}
		if utf16.IsSurrogate(r) {
			second, err := w.unit()
			if err != nil {
				second = utf8.RuneError
			}
			joined := utf16.DecodeRune(r, second)
			if joined == utf8.RuneError && err == nil {
				w.half, w.waiting = second, true
			}
			r = joined
		}
		w.rest = utf8.AppendRune(w.rest[:0], r)
	}
	return n, nil
}

// unit returns the next unit of 16 bits.
func (w *wide) unit() (rune, error) {
	if w.waiting {
		w.waiting = false
		return w.half, nil
	}
	first, err := w.from.ReadByte()
	if err != nil {
		return 0, err
	}
	second, err := w.from.ReadByte()
	if err != nil {
		return 0, fmt.Errorf("the file ends in the middle of a character of UTF-16")
	}
	if w.big {
		first, second = second, first
	}
	return rune(first) | rune(second)<<8, nil
}
