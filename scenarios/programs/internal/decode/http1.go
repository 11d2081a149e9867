package decode

import (
	"bytes"
	"strconv"
	"strings"

	"schism/sim/lazyregexp"
)

// http1 is HTTP/1 (RFC 9112). A message is complete with its body. But a chunked body, or one that lasts until the
// connection is closed, may be an endless stream: its head is a message, and so is each value or chunk in it.
type http1 struct {
	conn *Conn
	queue
	// streams decodes the body of each side while it is such a stream, and is nil otherwise.
	streams [2]*Conn
	chunked [2]bool
	// held takes the place of streams in an exact decoder.
	held [2]heldBody
}

var (
	requestLine = lazyregexp.New(`^([A-Z]{3,16}) ([!-~]+) HTTP/1\.[01]\r?\n`)
	statusLine  = lazyregexp.New(`^HTTP/1\.[01] ([0-9]{3}[ -~]*)\r?\n`)
	// firstLine matches the beginning of either line.
	firstLine     = lazyregexp.New(`^([A-Z]{1,16}|[A-Z]{3,16} [!-~]*( [HTP/1.0]*)?|HTTP/[ -~]*)\r?$`)
	endOfHead     = lazyregexp.New(`\n\r?\n`)
	contentLength = lazyregexp.New(`(?i)\ncontent-length: *([0-9]+)`)
	chunked       = lazyregexp.New(`(?i)\ntransfer-encoding:[^\n]*chunked`)
)

// maxTarget is the length of a request's target in a message.
const maxTarget = 80

// Next implements [Format].
func (h *http1) Next(from Side, data []byte) (int, []*Message, error) {
	switch {
	case h.chunked[from]:
		return h.chunk(from, data)
	case h.streams[from] != nil:
		return len(data), h.streamed(from, data), nil
	}
	request := requestLine.FindSubmatch(data)
	status := statusLine.FindSubmatch(data)
	if request == nil && status == nil && !firstLine.Match(data) {
		return 0, nil, errFormat
	}
	end := endOfHead.FindIndex(data)
	if end == nil {
		return 0, nil, ErrShort
	}
	head := data[:end[1]]
	r := reader{data: data[end[1]:]}
	bodiless := status != nil && hasNoBody(h.next(from), string(status[1]))
	inChunks := !bodiless && chunked.Match(head)
	length := contentLength.FindSubmatch(head)
	var body []byte
	if length != nil && !bodiless && !inChunks {
		n, _ := strconv.ParseUint(string(length[1]), 10, 64)
		body = r.take(n)
	}
	if r.err != nil {
		return 0, nil, r.err
	}
	var m *Message
	if request != nil {
		m = h.conn.withBody(from, string(request[1]), string(request[2]), body)
		h.push(from, m)
	} else {
		m = h.conn.withBody(from, "", string(status[1]), body)
		if !isInterim(string(status[1])) {
			h.answer(from, m)
		}
	}
	h.chunked[from] = inChunks
	if inChunks || status != nil && !bodiless && length == nil {
		h.streams[from] = h.conn.body()
	}
	size := len(data) - len(r.data)
	if h.conn.isExact && (h.streams[from] != nil || status != nil && isInterim(string(status[1]))) {
		h.held[from] = heldBody{message: m}
		return size, nil, nil
	}
	return size, []*Message{m}, nil
}

// answer pairs a response with its request.
func (h *http1) answer(from Side, response *Message) {
	response.Request = h.pop(from)
	if response.Request == nil {
		// A server may answer before it has read the whole request. That request must not get the next response.
		h.stopPairing()
	}
}

// isInterim reports whether another response to the same request follows a response with this status. After the status
// 101, the connection has another protocol.
func isInterim(status string) bool { return status[0] == '1' && !strings.HasPrefix(status, "101") }

// hasNoBody reports whether a response has no body, whatever its header says. request may be nil.
func hasNoBody(request *Message, status string) bool {
	if request != nil && (request.Method == "HEAD" || request.Method == "CONNECT" && status[0] == '2') {
		return true
	}
	return status[0] == '1' || strings.HasPrefix(status, "204") || strings.HasPrefix(status, "304")
}

// chunk decodes one chunk (RFC 9112, section 7.1): a line with its size in hexadecimal digits and optional extensions,
// its data, and the end of a line. The last chunk has the size 0, and trailers in place of data.
func (h *http1) chunk(from Side, data []byte) (int, []*Message, error) {
	line, rest, complete := bytes.Cut(data, []byte("\r\n"))
	if !complete {
		return 0, nil, ErrShort
	}
	digits, _, _ := strings.Cut(string(line), ";")
	size, err := strconv.ParseUint(strings.TrimRight(digits, " \t"), 16, 32)
	if err != nil {
		return 0, nil, errFormat
	}
	if size == 0 {
		trailers, rest, err := parseTrailers(rest)
		if err != nil {
			return 0, nil, err
		}
		h.chunked[from] = false
		h.streams[from] = nil
		if h.conn.isExact {
			return len(data) - len(rest), h.collect(from, nil, true), nil
		}
		return len(data) - len(rest), h.conn.trailers(from, trailers), nil
	}
	r := reader{data: rest}
	content := r.take(size)
	r.take(2)
	if r.err != nil {
		return 0, nil, r.err
	}
	return len(data) - len(r.data), h.streamed(from, content), nil
}

// parseTrailers parses fields up to an empty line, and returns the data after that line.
func parseTrailers(data []byte) (fields record, rest []byte, err error) {
	for {
		line, rest, complete := bytes.Cut(data, []byte("\r\n"))
		if !complete {
			return nil, nil, ErrShort
		}
		if len(line) == 0 {
			return fields, rest, nil
		}
		name, text, ok := strings.Cut(string(line), ":")
		if !ok {
			return nil, nil, errFormat
		}
		fields = append(fields, field{name, strings.TrimSpace(text)})
		data = rest
	}
}

// trailers returns the message for the fields that follow a body, if there are any. A server that has already sent its
// status can report an error only there.
func (c *Conn) trailers(from Side, fields record) []*Message {
	if len(fields) == 0 || c.isExact {
		return nil
	}
	return []*Message{c.message(from, "trailers", fields)}
}

// streamed returns the values in a part of a streamed body, or else its text.
func (h *http1) streamed(from Side, data []byte) []*Message {
	if h.conn.isExact {
		return h.collect(from, data, false)
	}
	messages := h.streams[from].Write(from, data)
	if text := strings.TrimSpace(string(data)); h.streams[from].format == nil && text != "" && isLines(text) {
		return []*Message{h.conn.message(from, "", text)}
	}
	return messages
}

// withBody returns an HTTP message. head is its target or its status.
func (c *Conn) withBody(from Side, method, head string, body []byte) *Message {
	m := c.message(from, method, c.bodyValue(from, body))
	if method != "" {
		m.Target = head
	}
	m.IsError = method == "" && head >= "300"
	if c.isExact {
		return m
	}
	if !isText(head) {
		head = quote(head)
	}
	m.Fields = strings.TrimSpace(shorten(head, maxTarget) + " " + m.Fields)
	m.Texts = append(m.Texts, head)
	return m
}

// bodyValue returns the record in a body, or else its text, or nil.
func (c *Conn) bodyValue(from Side, body []byte) value {
	if decoded, ok := whole(body, c.schemas[from]); ok {
		return decoded
	}
	text := strings.TrimSpace(string(body))
	if text == "" {
		return nil
	}
	if unquoted, err := strconv.Unquote(text); err == nil && text[0] == '"' { // a string in JSON
		return unquoted
	}
	return text
}
