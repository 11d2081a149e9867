package node

import (
	"bytes"
	"fmt"
	"strings"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// segment is a message between two kernels.
type segment struct {
	op wire.Op
	// number is the size of a window update, or the ports of a datagram.
	number int64
	data   []byte
	// part is "first" or "last" if data is a part of the write whole.
	part  string
	whole []byte
}

// Kind implements [sim.Message].
func (s *segment) Kind() string {
	if s.op == wire.Datagram {
		return "UDP"
	}
	return "TCP"
}

// Fold implements [sim.Message].
func (s *segment) Fold(d sim.Digest) sim.Digest {
	return d.Mix(uint64(s.number)<<8 | uint64(s.op)).MixBytes(s.data)
}

// String implements [sim.Message].
func (s *segment) String() string {
	switch {
	case s.op == wire.Window:
		return "window update"
	case s.op == wire.Fin:
		return "FIN"
	case s.op == wire.Reset:
		return "RST"
	case s.op == wire.Probe:
		return "keep-alive"
	case s.part != "":
		return fmt.Sprintf("%s (%s %d of %d bytes)", summary(s.whole), s.part, len(s.data), len(s.whole))
	}
	return summary(s.data)
}

// maxExcerpt is the number of characters of a payload that a story shows.
const maxExcerpt = 48

// summary describes a payload: HTTP/1 by its first line and body, HTTP/2 by its frames, text as it is, and other data
// by the words in it.
func summary(data []byte) string {
	if text := http2Summary(data); text != "" {
		return text
	}
	line, _, _ := bytes.Cut(data, []byte("\r\n"))
	if before, after, ok := bytes.Cut(line, []byte("HTTP/1.1")); ok && !bytes.ContainsFunc(line, isBinary) {
		text := shorten(strings.TrimSpace(string(before)+string(after)), 2*maxExcerpt)
		if _, body, _ := bytes.Cut(data, []byte("\r\n\r\n")); len(body) > 0 {
			text += " " + excerpt(body)
		}
		return text
	}
	if len(data) >= 5 && data[0] >= 20 && data[0] <= 23 && data[1] == 3 && data[2] <= 3 { // the header of a record
		return fmt.Sprintf("%d bytes of TLS", len(data))
	}
	return excerpt(data)
}

func excerpt(data []byte) string {
	if !bytes.ContainsFunc(data, isBinary) {
		return fmt.Sprintf("%q", shorten(string(data), maxExcerpt))
	}
	var words []string
	for word := range bytes.FieldsFuncSeq(data[:min(len(data), 512)], func(r rune) bool { return r < '-' || r > 'z' }) {
		if len(word) >= 6 {
			words = append(words, string(word))
		}
	}
	if words == nil {
		return fmt.Sprintf("%d bytes", len(data))
	}
	return fmt.Sprintf("%d bytes with %q", len(data), shorten(strings.Join(words, " "), maxExcerpt))
}

func isBinary(r rune) bool { return isUnprintable(r) && r != '\n' && r != '\r' && r != '\t' }

func shorten(text string, limit int) string {
	if short := fmt.Sprintf("%.*s", limit, text); short != text {
		return short + "…"
	}
	return text
}
