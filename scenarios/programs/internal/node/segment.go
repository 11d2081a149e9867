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
	// number is the size of a window update.
	number int64
	// route is that of a datagram. If refusable is set, a closed port answers it.
	route     wire.Route
	refusable bool
	data      []byte
	// pieces lists the origins of the data of a connection.
	pieces []piece
}

// piece is a write, or the "first" or "last" part of it.
type piece struct {
	write []byte
	part  string
	size  int
}

func (p piece) String() string {
	if p.part == "" {
		return summary(p.write)
	}
	return fmt.Sprintf("%s (%s %d of %d bytes)", summary(p.write), p.part, p.size, len(p.write))
}

// isIncomplete reports whether s ends in the middle of a write.
func (s *segment) isIncomplete() bool {
	return len(s.pieces) > 0 && s.pieces[len(s.pieces)-1].part == "first"
}

// PortUnreachable returns the answer of a closed port, or nil; see [sim.External].
func (s *segment) PortUnreachable() sim.Message {
	if !s.refusable {
		return nil
	}
	return &segment{op: wire.Refused, route: s.route}
}

// Kind implements [sim.Message].
func (s *segment) Kind() string {
	switch s.op {
	case wire.Datagram:
		return "UDP"
	case wire.Refused:
		return "ICMP"
	}
	return "TCP"
}

// Fold implements [sim.Message].
func (s *segment) Fold(d sim.Digest) sim.Digest {
	from, to := s.route.From, s.route.To
	route := flag(isPrivate(from))<<33 | flag(isPrivate(to))<<32 | int64(from.Port())<<16 | int64(to.Port())
	return d.Mix(uint64(s.number|route)<<8 | uint64(s.op)).MixBytes(s.data)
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
	case s.op == wire.Refused:
		return fmt.Sprint("port ", s.route.To.Port(), " unreachable")
	case s.op == wire.Datagram:
		return summary(s.data)
	}
	var texts []string
	for _, p := range s.pieces[:min(len(s.pieces), maxPieces)] {
		texts = append(texts, p.String())
	}
	if more := len(s.pieces) - maxPieces; more > 0 {
		texts = append(texts, fmt.Sprint(more, " more"))
	}
	return strings.Join(texts, " + ")
}

// maxPieces is the number of writes in one segment that a story shows.
const maxPieces = 3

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
