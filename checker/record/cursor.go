package record

import (
	"bytes"
	"io"
	"strings"
)

// cursor reads the bytes of a file. It counts lines, and bounds the size of an entry.
type cursor struct {
	from io.Reader
	// rest is the unread part of buffer, and err the error that follows it.
	buffer, rest []byte
	err          error
	// line is the current line, from 1. used is the number of bytes of the current entry.
	line, used int
	// token is the word, text or line that is being read. recent caches short tokens by their hash.
	token  []byte
	recent [512]string
}

// peek returns the next n bytes, or fewer at the end of the file. n is at most window.
func (c *cursor) peek(n int) []byte {
	for len(c.rest) < n && c.err == nil {
		kept := copy(c.buffer, c.rest)
		read, err := c.from.Read(c.buffer[kept:])
		c.rest, c.err = c.buffer[:kept+read], err
	}
	return c.rest[:min(n, len(c.rest))]
}

// followed reports whether the next byte is one of the given ones.
func (c *cursor) followed(oneOf string) bool {
	next := c.peek(1)
	return len(next) > 0 && strings.IndexByte(oneOf, next[0]) >= 0
}

// read returns the next byte.
func (c *cursor) read() (byte, error) {
	if len(c.rest) == 0 && len(c.peek(1)) == 0 {
		return 0, c.err
	}
	b := c.rest[0]
	c.rest = c.rest[1:]
	if c.used++; c.used > maxEntry {
		return 0, c.tooLong()
	}
	if b == '\n' || b == '\r' && !c.followed("\n") {
		c.line++
	}
	return b, nil
}

// tooLong returns the error of an entry that exceeds maxEntry.
func (c *cursor) tooLong() error {
	return wrong(c.line, "want operations of at most %d MB", maxEntry>>20)
}

// byteSet is a set of bytes.
type byteSet [256]bool

// The bytes that end each kind of token.
var (
	endsLine     = newByteSet("\r\n")
	endsLabel    = newByteSet("\r\n{")
	endsText     = newByteSet("\r\n\"\\")
	endsEDNWord  = newByteSet("\r\n\t\f\x00\x1a ,;\"[](){}")
	endsJSONWord = newByteSet("\r\n\t\f\x00\x1a ,;\"[](){}:")
)

func newByteSet(members string) (set byteSet) {
	for _, b := range []byte(members) {
		set[b] = true
	}
	return set
}

// collect appends bytes to the token until one of ends or the end of the file follows.
func (c *cursor) collect(ends *byteSet) error {
	for len(c.rest) > 0 || len(c.peek(1)) > 0 {
		n := 0
		for n < len(c.rest) && !ends[c.rest[n]] {
			n++
		}
		c.token, c.rest = append(c.token, c.rest[:n]...), c.rest[n:]
		if c.used += n; c.used > maxEntry {
			return c.tooLong()
		}
		if len(c.rest) > 0 {
			break
		}
	}
	return nil
}

// intern returns the token as a string. The names of fields, which are most tokens, need no allocation.
func (c *cursor) intern() string {
	if len(c.token) > 24 {
		return string(c.token)
	}
	hash := uint(0)
	for _, b := range c.token {
		hash = hash*31 + uint(b)
	}
	cached := &c.recent[hash%uint(len(c.recent))]
	if *cached != string(c.token) {
		*cached = string(c.token)
	}
	return *cached
}

// readLine returns the rest of the line without the spaces around it, or io.EOF. It is valid until the next token.
func (c *cursor) readLine() ([]byte, error) {
	c.token = c.token[:0]
	err := c.collect(&endsLine)
	for line := c.line; err == nil && c.line == line; {
		_, err = c.read()
	}
	if err == io.EOF && len(c.token) > 0 {
		err = nil
	}
	return bytes.TrimSpace(c.token), err
}

// Read implements io.Reader. It does not count lines.
func (c *cursor) Read(p []byte) (int, error) {
	if len(c.peek(1)) == 0 {
		return 0, c.err
	}
	n := copy(p, c.rest)
	c.rest = c.rest[n:]
	if c.used += n; c.used > maxEntry {
		return 0, c.tooLong()
	}
	return n, nil
}
