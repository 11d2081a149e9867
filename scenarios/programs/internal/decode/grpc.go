package decode

import (
	"net/url"
	"path"
	"strconv"
	"strings"
)

// grpc returns the complete messages in the body of s, and its status if that is an error. Each message follows a flag
// for compression and a length.
func (h *http2) grpc(from Side, s *stream) (messages []*Message) {
	for {
		r := reader{data: s.body[from]}
		compressed := r.uint(1) != 0
		data := r.take(r.uint(4))
		if r.err != nil {
			break
		}
		var v value = string(data)
		if !compressed {
			v = h.grpcValue(from, s, data)
		}
		messages = append(messages, h.grpcMessage(from, s, v))
		s.body[from] = r.data
	}
	if status := s.headers[from]["grpc-status"]; status != "" && status != "0" {
		delete(s.headers[from], "grpc-status")
		problem := grpcError(status, s.headers[from]["grpc-message"])
		messages = append(messages, asError(h.grpcMessage(from, s, problem)))
	}
	return messages
}

// grpcMethod returns the method that s calls, as the program of a side declares it, or nil.
func (h *http2) grpcMethod(from Side, s *stream) *method {
	return h.conn.schemas[from].get().methods[s.headers[Dialer][":path"]]
}

// grpcValue decodes a message. If its method is unknown, or has another codec, its fields keep their numbers.
func (h *http2) grpcValue(from Side, s *stream, data []byte) value {
	_, codec, _ := strings.Cut(s.headers[Dialer]["content-type"], "+")
	if m := h.grpcMethod(from, s); m != nil && (codec == "" || codec == "proto") {
		schema := h.conn.schemas[from].get()
		if fields, ok := schema.decode(&reader{isExact: h.conn.isExact}, schema.messages[m.types[from]], data, 0); ok {
			return fields
		}
	}
	if h.conn.isExact {
		return h.conn.bodyValue(from, data)
	}
	if fields, ok := numbered(new(reader), data, 0); ok {
		return fields
	}
	return string(data)
}

// grpcMessage returns the message with the value v. It is a reply only if its request is certain: the method has a
// single response, or the call has had a single request. Within two streams, no message is known to answer another.
func (h *http2) grpcMessage(from Side, s *stream, v value) *Message {
	name := path.Base(s.headers[Dialer][":path"])
	if from == Dialer {
		request := h.conn.message(from, name, v)
		request.Target = s.headers[Dialer][":path"]
		return s.pair(from, request)
	}
	m := h.grpcMethod(from, s)
	if s.request != nil && (m != nil && !m.streamsReplies || s.ended[Dialer] && s.requests == 1) {
		return s.pair(from, h.conn.message(from, "", v))
	}
	if h.conn.isExact {
		name = "" // it must not pass for a request
	}
	return h.conn.message(from, name, v)
}

// grpcCodes lists the names of the status codes of gRPC, by number.
var grpcCodes = strings.Fields(`OK Canceled Unknown InvalidArgument DeadlineExceeded NotFound AlreadyExists
	PermissionDenied ResourceExhausted FailedPrecondition Aborted OutOfRange Unimplemented Internal Unavailable DataLoss
	Unauthenticated`)

// grpcError returns the value for a status and its message, which is percent-encoded.
func grpcError(status, message string) value {
	if code, err := strconv.Atoi(status); err == nil && code >= 0 && code < len(grpcCodes) {
		status = grpcCodes[code]
	}
	if plain, err := url.PathUnescape(message); err == nil {
		message = plain
	}
	return record{{"status", status}, {"error", message}}
}
