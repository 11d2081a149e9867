package decode

import (
	"bytes"
	"slices"
	"strings"

	"golang.org/x/net/http2/hpack"
)

// The framing of HTTP/2 (RFC 9113, sections 3.4, 4.1 and 6).
const (
	http2Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"

	frameData, frameHeaders, frameReset, frameContinuation  = 0, 1, 3, 9
	flagEndStream, flagEndHeaders, flagPadded, flagPriority = 0x1, 0x4, 0x8, 0x20

	// The compression table of headers begins with defaultTable bytes, and may grow to maxTable.
	defaultTable, maxTable = 4096, 1 << 20
)

// http2 is HTTP/2 without TLS, and gRPC over it.
type http2 struct {
	conn    *Conn
	started bool
	// early is set if the listener has sent its settings before the dialer its preface.
	early bool
	// headers decompresses the headers of each side, and block holds those whose last frame is still to come.
	headers [2]*hpack.Decoder
	block   [2][]byte
	streams map[uint64]*stream
}

// stream is one request with its response.
type stream struct {
	// headers holds the fields that each side has sent, and body the bytes that are in no message yet.
	headers [2]map[string]string
	body    [2][]byte
	// trailers holds the fields that each side has sent after its first block of headers.
	trailers [2]record
	// ended is set once a side has sent its last frame.
	ended [2]bool
	// request is the last message of the dialer, until it has a reply.
	request *Message
	// requests counts the messages of the dialer.
	requests int
}

// Next implements [Format].
func (h *http2) Next(from Side, data []byte) (int, []*Message, error) {
	if !h.started && from == Dialer {
		if bytes.HasPrefix(data, []byte(http2Preface)) {
			h.started = true
			h.streams = map[uint64]*stream{}
			return len(http2Preface), nil, nil
		}
		if strings.HasPrefix(http2Preface, string(data[:min(len(data), len(http2Preface))])) {
			return 0, nil, ErrShort
		}
		return 0, nil, errFormat
	}
	const settings = "\x04\x00\x00\x00\x00\x00" // a header after its length
	h.early = h.early || len(data) > 3 && bytes.HasPrefix(data[3:], []byte(settings))
	if !h.started && !h.early {
		return 0, nil, errFormat
	}
	r := reader{data: data}
	size := r.uint(3)
	kind := r.uint(1)
	flags := r.uint(1)
	id := r.uint(4)
	payload := r.take(size)
	if r.err != nil {
		return 0, nil, r.err
	}
	var messages []*Message
	var err error
	if h.started && (kind == frameData || kind == frameHeaders || kind == frameContinuation) {
		messages, err = h.frame(from, kind, flags, id, payload)
	} else if kind == frameReset {
		delete(h.streams, id)
	}
	return len(data) - len(r.data), messages, err
}

// frame decodes a frame with headers or data.
func (h *http2) frame(from Side, kind, flags, id uint64, payload []byte) ([]*Message, error) {
	r := reader{data: payload}
	var padding uint64
	if flags&flagPadded != 0 {
		padding = r.uint(1)
	}
	if kind == frameHeaders && flags&flagPriority != 0 {
		r.take(5)
	}
	payload = r.take(uint64(len(r.data)) - padding)
	if r.err != nil {
		return nil, errFormat
	}
	s := h.streams[id]
	if s == nil {
		s = &stream{headers: [2]map[string]string{{}, {}}}
		if len(h.streams) < maxOpen {
			h.streams[id] = s
		} else if h.conn.isExact {
			return nil, errFormat
		}
	}
	s.ended[from] = s.ended[from] || flags&flagEndStream != 0
	if kind == frameData {
		s.body[from] = append(s.body[from], payload...)
	} else {
		h.block[from] = append(h.block[from], payload...)
	}
	if kind != frameData && flags&flagEndHeaders != 0 {
		if err := h.endHeaders(from, s); err != nil {
			return nil, err
		}
	}
	if len(s.body[from])+len(h.block[from]) > maxWork {
		return nil, errFormat
	} else if h.block[from] != nil {
		return nil, nil
	}
	if h.conn.isExact && len(s.headers[Dialer]) == 0 {
		// The stream has been reset or has ended, as after a timeout, so the receiver discards this frame.
		delete(h.streams, id)
		return nil, nil
	}
	if s.ended[Listener] {
		delete(h.streams, id)
	}
	if strings.HasPrefix(s.headers[Dialer]["content-type"], "application/grpc") {
		return h.grpc(from, s), nil
	}
	return h.plain(from, s), nil
}

// endHeaders decodes a complete block of headers. Every block changes the table that later ones refer to.
func (h *http2) endHeaders(from Side, s *stream) error {
	if h.headers[from] == nil {
		h.headers[from] = hpack.NewDecoder(defaultTable, nil)
		h.headers[from].SetAllowedMaxDynamicTableSize(maxTable)
	}
	fields, err := h.headers[from].DecodeFull(h.block[from])
	// The response after an interim one has a status again, whereas trailers have no pseudo-header (section 8.1).
	areTrailers := len(s.headers[from]) > 0 && !slices.ContainsFunc(fields, hpack.HeaderField.IsPseudo)
	for _, f := range fields {
		if areTrailers && len(s.trailers[from]) < maxOpen {
			s.trailers[from] = append(s.trailers[from], field{f.Name, f.Value})
		}
		if f.IsPseudo() || f.Name == "content-type" || f.Name == "grpc-status" || f.Name == "grpc-message" {
			s.headers[from][f.Name] = f.Value
		}
	}
	h.block[from] = nil
	return err
}

// plain returns the request or the response of s if it is complete.
func (h *http2) plain(from Side, s *stream) []*Message {
	if !s.ended[from] {
		return nil
	}
	headers := s.headers[from]
	m := h.conn.withBody(from, headers[":method"], headers[":path"]+headers[":status"], s.body[from])
	s.body[from] = nil
	return append([]*Message{s.pair(from, m)}, h.conn.trailers(from, s.trailers[from])...)
}

// pair records m as the request of s, or as the reply to it.
func (s *stream) pair(from Side, m *Message) *Message {
	if from == Dialer {
		s.request = m
		s.requests++
	} else {
		m.Request = s.request
		s.request = nil
	}
	return m
}
