package files

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"schism/checker/textfile"
)

const (
	// maxText is the largest size of a file, unpacked.
	maxText = 8 << 30
	// window is the size of the buffers.
	window = 64 << 10
)

// fileText reads the text of a file, which may be packed by gzip and have a byte order mark.
type fileText struct {
	file io.Reader
	// text is nil until the first Read after the start or a Seek.
	text io.Reader
}

// Read implements io.Reader.
func (t *fileText) Read(p []byte) (n int, err error) {
	if t.text == nil {
		if t.text, err = decoded(t.file); err != nil {
			return 0, err
		}
	}
	return t.text.Read(p)
}

// Seek moves in the file, and decodes anew from there. That serves package record, which asks for the position before
// it reads, and only ever returns to that position.
func (t *fileText) Seek(offset int64, whence int) (int64, error) {
	seeker, ok := t.file.(io.Seeker)
	if !ok {
		return 0, errors.ErrUnsupported
	}
	t.text = nil
	return seeker.Seek(offset, whence)
}

// decoded returns the text of r, which may be packed by gzip.
func decoded(r io.Reader) (io.Reader, error) {
	b := bufio.NewReaderSize(r, window)
	for depth := 0; ; depth++ {
		head, err := b.Peek(2)
		if err != nil && err != io.EOF {
			return nil, err
		}
		if !bytes.Equal(head, []byte{0x1f, 0x8b}) {
			return textfile.NewReader(b), nil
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
	b.left -= int64(n)
	if b.left < 0 {
		return n, fmt.Errorf("want a file of at most %d GB, unpacked", maxText>>30)
	}
	return n, err
}
