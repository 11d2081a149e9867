// Package textfile turns the bytes of a file that a user has saved into text. All readers of such files use it, for
// histories, scripts, cases and shards alike.
//
// A byte order mark selects UTF-8 or UTF-16, and is removed. A file without one passes unchanged, even if it is not in
// UTF-8.
package textfile

import (
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

func decoder() transform.Transformer { return unicode.BOMOverride(transform.Nop) }

// NewReader returns a reader of the text in r.
func NewReader(r io.Reader) io.Reader { return transform.NewReader(r, decoder()) }

// Decode returns the text in data.
func Decode(data []byte) []byte {
	text, _, _ := transform.Bytes(decoder(), data) // the decoder replaces malformed UTF-16, and never fails
	return text
}
