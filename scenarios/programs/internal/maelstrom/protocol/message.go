// Package protocol reads and writes the messages of Jepsen's Maelstrom. A node gets them on its standard input, and
// prints them on its standard output, one JSON object on each line:
//
//	{"src":"c1","dest":"n0","body":{"type":"read","msg_id":7,"key":3}}
//
// The package does not interpret the requests of workloads and services.
package protocol

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// Message is one line of the protocol. It implements [programio.Segment], so that reports show it as they show the
// messages of other programs. Its exported fields must not be changed once it is sent.
type Message struct {
	Src, Dest string
	// Body is a JSON object or null, as its sender has printed it. Fields holds its members.
	Body   json.RawMessage
	Fields map[string]json.RawMessage
	// Type is the member "type", or "" if that is no string. Messages between nodes need none.
	Type string
	// ID numbers all messages of a run. Maelstrom passes it to the receiver, and some nodes rely on that.
	ID int
	// Request is the message that this one answers. Only reports use it, so it may be nil in any message.
	Request *Message

	// described caches the result of Messages.
	described []*programio.Message
}

// Body holds the members of a new message. Each value must be encodable as JSON.
type Body map[string]any

// New returns a message with the given body.
func New(src, dest string, body Body) *Message {
	m := &Message{Src: src, Dest: dest}
	text, err := json.Marshal(body)
	if err == nil {
		err = m.setBody(text)
	}
	if err != nil {
		panic(fmt.Sprintf("protocol: the body of a message to %s: %v", dest, err))
	}
	return m
}

// setBody sets the body, and the fields that follow from it.
func (m *Message) setBody(body json.RawMessage) error {
	m.Body = body
	if err := json.Unmarshal(body, &m.Fields); err != nil {
		return err
	}
	m.Type, _ = stringOf(m.Fields["type"])
	return nil
}

// stringOf returns the string that a JSON value is, or false if it is none.
func stringOf(value json.RawMessage) (s string, ok bool) {
	if !bytes.HasPrefix(value, []byte(`"`)) {
		return "", false
	}
	err := json.Unmarshal(value, &s)
	return s, err == nil
}

// AppendLine appends the message to b as its receiver reads it, with the newline.
func (m *Message) AppendLine(b []byte) []byte {
	src, _ := json.Marshal(m.Src)
	dest, _ := json.Marshal(m.Dest)
	return fmt.Appendf(b, `{"id":%d,"src":%s,"dest":%s,"body":%s}`+"\n", m.ID, src, dest, m.Body)
}

// Answers reports whether m is a reply to the request with the given msg_id.
func (m *Message) Answers(msgID int) bool {
	return string(m.Fields["in_reply_to"]) == strconv.Itoa(msgID)
}

// Kind implements [sim.Message].
func (m *Message) Kind() string { return cmp.Or(m.Type, "message") }

// Fold implements [sim.Message].
func (m *Message) Fold(d sim.Digest) sim.Digest { return d.MixString(m.Src).MixBytes(m.Body) }

// String implements [sim.Message]. It returns the type and the members, such as "cas from=1 key=0 to=2".
func (m *Message) String() string { return strings.TrimSpace(m.Kind() + " " + m.members()) }

// The numbers of bytes that reports show of one member, of all members, and of a quoted line or body.
const maxMember, maxMembers, maxQuote = 60, 160, 300

// members returns the members in the order of their names, without those that every request or reply has.
func (m *Message) members() string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(m.Fields)) {
		if !IsReserved(name) {
			all = append(all, name+"="+shorten(strings.ReplaceAll(string(m.Fields[name]), `"`, ""), maxMember))
		}
	}
	return shorten(strings.Join(all, " "), maxMembers)
}

// IsReserved reports whether the protocol itself defines the member of a body with the given name.
func IsReserved(name string) bool {
	return name == "type" || name == "msg_id" || name == "in_reply_to"
}

// JSON returns the body for a report. A long one is cut short.
func (m *Message) JSON() string { return shorten(string(m.Body), maxQuote) }

// Bytes implements [programio.Segment].
func (m *Message) Bytes() []byte { return m.Body }

// Messages implements [programio.Segment].
func (m *Message) Messages() []*programio.Message {
	if m.described != nil {
		return m.described
	}
	described := &programio.Message{Method: m.Kind(), Fields: m.members()}
	if m.Request != nil {
		described = &programio.Message{Fields: m.String(), Request: m.Request.Messages()[0]}
	}
	m.described = []*programio.Message{described}
	return m.described
}

// shorten returns text, or else its first n bytes and an ellipsis. It does not divide a character.
func shorten(text string, n int) string {
	if len(text) <= n {
		return text
	}
	for n > 0 && !utf8.RuneStart(text[n]) {
		n--
	}
	return text[:n] + "…"
}

// Canonical returns a text that is the same for equal JSON values, whatever their spaces and the order of their
// members. As in Maelstrom, the integer 1 differs from 1.0. A missing value equals null.
func Canonical(value json.RawMessage) string {
	if IsInteger(value) {
		return string(value)
	}
	var decoded any
	d := json.NewDecoder(bytes.NewReader(value))
	d.UseNumber() // a float64 would round large integers
	if d.Decode(&decoded) != nil {
		return "null"
	}
	text, _ := json.Marshal(decoded)
	return string(text)
}

// IsInteger reports whether a JSON value is a number without a fraction or an exponent.
func IsInteger(value json.RawMessage) bool {
	digits := bytes.TrimPrefix(value, []byte("-"))
	return len(digits) > 0 && !bytes.ContainsFunc(digits, func(r rune) bool { return r < '0' || r > '9' })
}
