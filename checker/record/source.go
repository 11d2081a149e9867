package record

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"

	"schism/checker/textfile"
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

// decoded returns the text of r, which may be packed by gzip.
func decoded(r io.Reader) (*bufio.Reader, error) {
	b := bufio.NewReaderSize(r, window)
	for depth := 0; ; depth++ {
		head, err := b.Peek(2)
		if err != nil && err != io.EOF {
			return nil, err
		}
		if !bytes.Equal(head, []byte{0x1f, 0x8b}) {
			return bufio.NewReaderSize(textfile.NewReader(b), window), nil
		}
		if depth == 2 {
			return nil, fmt.Errorf("the file is packed by gzip more than twice")
		}

		unpacked, err := gzip.NewReader(b)
		if err != nil {
			return nil, fmt.Errorf("want a file that gzip can unpack: %w", err)
		}
		b = bufio.NewReaderSize(&bounded{unpacked, maxText}, window)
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
