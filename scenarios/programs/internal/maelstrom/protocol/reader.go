package protocol

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
)

// MaxLine is the greatest length of a line in bytes, without its newline.
const MaxLine = 16 << 20

// Reader divides the output of a node into messages. A line may come in several writes, and one write may have
// several lines. The zero value is ready for use.
type Reader struct {
	// partial holds the bytes after the last newline. There are at most MaxLine.
	partial []byte
}

// Read returns the messages whose lines end in output. If a line is too long or is no message, Read returns the
// messages before it, and an error that quotes the line. The reader must not be used after an error.
func (r *Reader) Read(output []byte) (messages []*Message, _ error) {
	for part := range bytes.Lines(output) {
		part, isComplete := bytes.CutSuffix(part, []byte("\n"))
		if len(r.partial)+len(part) > MaxLine {
			start := append(r.partial, part[:min(len(part), maxQuote+1)]...)
			return messages, fmt.Errorf("a line that is longer than %d MiB: %s", MaxLine>>20, quote(start))
		}
		r.partial = append(r.partial, part...)
		if !isComplete {
			break
		}
		m, err := parse(r.partial)
		if err != nil {
			return messages, fmt.Errorf("a line that %w: %s", err, quote(r.partial))
		}
		messages = append(messages, m)
		r.partial = r.partial[:0]
	}
	return messages, nil
}

// Unfinished returns the beginning of the line that still lacks its newline, or "" if there is none.
func (r *Reader) Unfinished() string {
	if len(r.partial) == 0 {
		return ""
	}
	return quote(r.partial)
}

// quote returns the beginning of a line for a report.
func quote(line []byte) string {
	if len(bytes.TrimSpace(line)) == 0 {
		return "(empty)"
	}
	return shorten(string(line[:min(len(line), maxQuote+1)]), maxQuote)
}

// parse reads one line, and keeps no reference to it. The text of an error continues the words "a line that".
func parse(line []byte) (*Message, error) {
	// A struct will not do, since package json would accept "Src" for "src", and Maelstrom does not.
	var fields map[string]json.RawMessage
	if json.Unmarshal(line, &fields) != nil || fields == nil {
		return nil, errors.New("is not a JSON object (logs belong on standard error)")
	}
	var m Message
	var ok bool
	if m.Src, ok = stringOf(fields["src"]); !ok {
		return nil, errors.New(`has no string in the field "src"`)
	}
	if m.Dest, ok = stringOf(fields["dest"]); !ok {
		return nil, errors.New(`has no string in the field "dest"`)
	}
	if m.setBody(fields["body"]) != nil {
		return nil, errors.New(`has no object in the field "body"`)
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		// A node that forwards a message may keep its id.
		isID := name == "id" && IsInteger(fields[name])
		if name != "src" && name != "dest" && name != "body" && !isID {
			return nil, fmt.Errorf(`has the field %q beside "src", "dest" and "body"`, shorten(name, maxMember))
		}
	}
	return &m, nil
}
