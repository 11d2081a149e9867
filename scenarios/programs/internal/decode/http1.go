package decode

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"
)

// http1 is HTTP/1 (RFC 9112). A message is complete with its body. But a chunked body, or one that lasts until the
// connection is closed, may be an endless stream: its head is a message, and so is each value or chunk in it.
type http1 struct {
	conn *Conn
	open queue
	// streams decodes the body of each side while it is such a stream, and is nil otherwise.
	streams [2]*Conn
	chunked [2]bool
}

var (
	requestLine = regexp.MustCompile(`^([A-Z]{3,16}) ([!-~]+) HTTP/1\.[01]\r?\n`)
	statusLine  = regexp.MustCompile(`^HTTP/1\.[01] ([0-9]{3}[ -~]*)\r?\n`)
	// firstLine matches the beginning of either line.
	firstLine     = regexp.MustCompile(`^([A-Z]{1,16}|[A-Z]{3,16} [!-~]*( [HTP/1.0]*)?|HTTP/[ -~]*)\r?$`)
	endOfHead     = regexp.MustCompile(`\n\r?\n`)
	contentLength = regexp.MustCompile(`(?i)\ncontent-length: *([0-9]+)`)
	chunked       = regexp.MustCompile(`(?i)\ntransfer-encoding: *chunked`)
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
	request, status := requestLine.FindSubmatch(data), statusLine.FindSubmatch(data)
	if request == nil && status == nil && !firstLine.Match(data) {
		return 0, nil, errFormat
	}
	end := endOfHead.FindIndex(data)
	if end == nil {
		return 0, nil, ErrShort
	}
	head, r := data[:end[1]], reader{data: data[end[1]:]}
	var body []byte
	length := contentLength.FindSubmatch(head)
	bodiless := status != nil && h.hasNoBody(string(status[1]))
	if length != nil && !bodiless {
		n, _ := strconv.ParseUint(string(length[1]), 10, 64)
		if body = r.take(n); r.err != nil {
			return 0, nil, r.err
		}
	}
	var m *Message
	if request != nil {
		m = h.conn.withBody(from, string(request[1]), string(request[2]), body)
		h.open.push(m)
	} else if m = h.conn.withBody(from, "", string(status[1]), body); status[1][0] != '1' {
		m.Request = h.open.pop()
	}
	h.chunked[from] = !bodiless && chunked.Match(head)
	if h.chunked[from] || status != nil && !bodiless && length == nil {
		h.streams[from] = h.conn.body()
	}
	return len(data) - len(r.data), []*Message{m}, nil
}

// hasNoBody reports whether the next response has no body, whatever its header says.
func (h *http1) hasNoBody(status string) bool {
	return status[0] == '1' || strings.HasPrefix(status, "204") || strings.HasPrefix(status, "304") ||
		len(h.open) > 0 && (h.open[0].Method == "HEAD" || h.open[0].Method == "CONNECT")
}

// chunk decodes one chunk: its size in hexadecimal digits on a line, its data and the end of a line.
func (h *http1) chunk(from Side, data []byte) (int, []*Message, error) {
	line, rest, complete := bytes.Cut(data, []byte("\r\n"))
	if !complete {
		return 0, nil, ErrShort
	}
	size, err := strconv.ParseUint(string(line), 16, 32)
	if err != nil {
		return 0, nil, errFormat
	}
	r := reader{data: rest}
	content := r.take(size)
	if r.take(2); r.err != nil {
		return 0, nil, r.err
	}
	var messages []*Message
	if size == 0 {
		h.chunked[from], h.streams[from] = false, nil
	} else {
		messages = h.streamed(from, content)
	}
	return len(data) - len(r.data), messages, nil
}

// streamed returns the values in a part of a streamed body, or else its text.
func (h *http1) streamed(from Side, data []byte) []*Message {
	messages := h.streams[from].Write(from, data)
	if text := strings.TrimSpace(string(data)); h.streams[from].format == nil && text != "" && isLines(text) {
		return []*Message{h.conn.message(from, "", text)}
	}
	return messages
}

// withBody returns an HTTP message. head is its target or its status.
func (c *Conn) withBody(from Side, method, head string, body []byte) *Message {
	var v value
	if decoded, ok := whole(body); ok {
		v = decoded
	} else if text := strings.TrimSpace(string(body)); text != "" {
		v = text
		if unquoted, err := strconv.Unquote(text); err == nil && text[0] == '"' { // a string in JSON
			v = unquoted
		}
	}
	m := c.message(from, method, v)
	if !isText(head) {
		head = quote(head)
	}
	m.Fields, m.Texts = strings.TrimSpace(shorten(head, maxTarget)+" "+m.Fields), append(m.Texts, head)
	return m
}
