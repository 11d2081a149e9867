package decode

import (
	"fmt"
	"net"
	"net/rpc"
	"net/rpc/jsonrpc"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// decodeExactly describes the messages in the writes, up to the first gap.
func decodeExactly(writes []write) (texts []string) {
	c := NewExactConn()
	schema := FindSchema([]byte(raftFile + proto3))
	for _, w := range writes {
		c.SetSchema(w.from, func() *Schema { return schema })
		for _, m := range c.Write(w.from, []byte(w.data)) {
			head := m.Target
			switch {
			case m.IsError:
				head = "error"
			case m.Request != nil:
				head = "reply"
			case head == "":
				head = m.Method
			}
			texts = append(texts, fmt.Sprint(head, " ", m.Body))
		}
		if c.HasGap() {
			return append(texts, "gap")
		}
	}
	return texts
}

func TestExactDecoderReturnsEachValueOrAGap(t *testing.T) {
	gobCalls := calls(rpc.NewClient, func(s *rpc.Server, c net.Conn) { s.ServeConn(c) })
	jsonCalls := calls(jsonrpc.NewClient, func(s *rpc.Server, c net.Conn) { s.ServeCodec(jsonrpc.NewServerCodec(c)) })
	wantCalls := []string{
		"Raft.AppendEntries [{Leader n1} {Index 0} {Term 14} {Entries [[{Term 14} {Command [{Key x} {Value 1.2}]}]]}]",
		"reply [{Term 14} {Success true}]",
		"Raft.AppendEntries [{Leader n3} {Index 42} {Term 14} {Entries <nil>}]", "reply [{Term 14} {Success false}]",
		"Raft.AppendEntries [{Leader } {Index 0} {Term -1} {Entries <nil>}]", "error [{error EOF}]",
	}
	connect := []write{{Dialer, "CONNECT /_goRPC_ HTTP/1.0\n\n"}, {Listener, "HTTP/1.0 200 Connected to Go RPC\n\n"}}
	long := strings.Repeat("-", 2*maxGuess)
	const chunks = "POST /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n4\r\n{\"a\"\r\n"
	const declared = " [{term 7} {entries <nil>} {load 0} {voters <nil>}]"

	// The client gives up before the server sends its headers.
	cancelled := echo("Append", encode(1, 7))
	reply := slices.IndexFunc(cancelled, func(w write) bool {
		return w.from == Dialer && strings.Contains(w.data, framed(encode(1, 7)))
	}) + 1
	cancelled = slices.Insert(cancelled, reply, write{Dialer, "\x00\x00\x04\x03\x00\x00\x00\x00\x01\x00\x00\x00\x08"})

	for _, tt := range []struct {
		name   string
		writes []write
		want   []string
	}{
		{"gob", gobCalls, wantCalls},
		{"gob over HTTP", append(connect, gobCalls...),
			append([]string{"/_goRPC_ <nil>", "reply <nil>"}, wantCalls...)},
		{"jsonrpc", jsonCalls, wantCalls},
		{"long HTTP", posts(false, "/a?b", "", `{"a":"`+long+`"}`),
			[]string{"/a?b [{a " + long + "}]", "reply [{a " + long + "}]"}},
		{"a value before the last chunk", []write{{Dialer, chunks}, {Dialer, "3\r\n:1}\r\n"}}, []string{"/a [{a 1}]"}},
		{"a second value", []write{{Dialer, chunks}, {Dialer, "3\r\n:1}\r\n2\r\n{}\r\n"}},
			[]string{"/a [{a 1}]", "gap"}},
		{"an interim status and an error", []write{{Dialer, "GET /a HTTP/1.1\r\n\r\n"},
			{Listener, "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 503 No\r\nContent-Length: 2\r\n\r\nno"}},
			[]string{"/a <nil>", "error no"}},
		{"gRPC", echo("Append", encode(1, 7)), []string{"/raft.Raft/Append" + declared, "reply" + declared}},
		{"cancelled gRPC", cancelled, []string{"/raft.Raft/Append" + declared}},
		{"hashicorp's snapshot on a multiplexed port", []write{{Dialer, "\x01"}, {Dialer, snapshot[:9]},
			{Dialer, snapshot[9:] + "\xc1"}, {Dialer, "\xc1\xc1\xc1"}, {Listener, "\xa2no\x80"}},
			[]string{"InstallSnapshot [{ProtocolVersion 3} {Size 4}]", "error [{error no}]"}},
		{"bytes that could be a length", []write{{Dialer, "\x00\x00\x10\x00raw"}}, []string{"gap"}},
		{"other bytes after a call", append(gobCalls, write{Dialer, "\x80\x80\x80"}), append(wantCalls, "gap")},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if diff := cmp.Diff(tt.want, decodeExactly(tt.writes)); diff != "" {
				t.Errorf("%.2000s", diff)
			}
		})
	}
}
