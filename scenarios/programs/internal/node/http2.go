package node

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
)

// The framing of HTTP/2 (RFC 9113, sections 3.4, 4.1 and 6), and of a gRPC message within a DATA frame.
const (
	http2Preface    = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	frameHeaderSize = 9
	grpcHeaderSize  = 5
)

var frameTypes = [...]string{"DATA", "HEADERS", "PRIORITY", "RST_STREAM", "SETTINGS", "PUSH_PROMISE", "PING", "GOAWAY",
	"WINDOW_UPDATE", "CONTINUATION"}

// http2Summary describes complete HTTP/2 frames by their gRPC messages, or else by their types. It returns "" for other
// data. Headers are not shown, since their compression depends on the whole connection.
func http2Summary(data []byte) string {
	var types, messages []string
	if rest, ok := bytes.CutPrefix(data, []byte(http2Preface)); ok {
		data, types = rest, []string{"preface"}
	}
	for len(data) > 0 {
		if len(data) < frameHeaderSize {
			return ""
		}
		end, kind := frameHeaderSize+int(binary.BigEndian.Uint32(data)>>8), int(data[3])
		if end > len(data) || kind >= len(frameTypes) || kind == 0 && binary.BigEndian.Uint32(data[5:]) == 0 {
			return ""
		}
		body := data[frameHeaderSize:end]
		if size := len(body) - grpcHeaderSize; kind == 0 && size >= 0 && body[0] == 0 &&
			int(binary.BigEndian.Uint32(body[1:])) == size {
			texts, _ := protobufTexts(body[grpcHeaderSize:], maxNesting)
			messages = append(messages, "{"+strings.Join(texts, " ")+"}")
		}
		types, data = append(types, frameTypes[kind]), data[end:]
	}
	switch {
	case messages != nil:
		return "gRPC " + shorten(strings.Join(messages, " "), maxExcerpt)
	case types != nil:
		return "HTTP/2 " + shorten(strings.Join(slices.Compact(types), " "), maxExcerpt)
	}
	return ""
}

const maxNesting = 6

// protobufTexts returns the printable strings in a protocol buffer and in those nested up to depth levels below it.
func protobufTexts(b []byte, depth int) (texts []string, ok bool) {
	const varint, fixed64, delimited, fixed32 = 0, 1, 2, 5 // wire types
	for len(b) > 0 {
		tag, n := binary.Uvarint(b)
		if n <= 0 {
			return nil, false
		}
		b = b[n:]
		value, n := binary.Uvarint(b)
		switch kind := tag & 7; {
		case kind == varint && n > 0:
		case kind == fixed64 && len(b) >= 8:
			n = 8
		case kind == fixed32 && len(b) >= 4:
			n = 4
		case kind == delimited && n > 0 && value <= uint64(len(b)-n):
			field := b[n:][:value]
			if n += len(field); len(field) > 0 && !bytes.ContainsFunc(field, isUnprintable) {
				texts = append(texts, string(field))
			} else if depth > 0 {
				nested, _ := protobufTexts(field, depth-1)
				texts = append(texts, nested...)
			}
		default:
			return nil, false
		}
		b = b[n:]
	}
	return texts, true
}

func isUnprintable(r rune) bool { return r < ' ' || r > '~' }
