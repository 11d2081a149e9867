package decode

import (
	"bufio"
	"bytes"
	"context"
	_ "embed"
	"encoding/gob"
	"io"
	"net"
	"net/http"
	"net/rpc"
	"net/rpc/jsonrpc"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
)

// write is one write to a connection.
type write struct {
	from Side
	data string
}

func newConn(own func() Format) *Conn {
	if own == nil {
		own = func() Format { return nil }
	}
	return NewConn([2][]string{{"n1", "127.0.1.1"}, {"n2", "127.0.1.2"}}, own)
}

// decodeAll returns the texts of the messages in the writes, each of which is cut after the given number of bytes.
func decodeAll(c *Conn, writes []write, size int) (texts []string) {
	for _, w := range writes {
		for part := range slices.Chunk([]byte(w.data), size) {
			for _, m := range c.Write(w.from, part) {
				texts = append(texts, m.String())
			}
		}
	}
	return texts
}

// tap is one end of a connection whose writes are recorded.
type tap struct {
	net.Conn
	from   Side
	mu     *sync.Mutex
	writes *[]write
}

func (t tap) Write(data []byte) (int, error) {
	t.mu.Lock()
	*t.writes = append(*t.writes, write{t.from, string(data)})
	t.mu.Unlock()
	return t.Conn.Write(data)
}

// recordOf returns the writes of a client and a server of the standard library.
func recordOf(client, server func(net.Conn)) []write {
	var mu sync.Mutex
	var writes []write
	a, b := net.Pipe()
	defer a.Close()
	go server(tap{b, Listener, &mu, &writes})
	client(tap{a, Dialer, &mu, &writes})
	mu.Lock()
	defer mu.Unlock()
	return slices.Clone(writes)
}

type (
	Raft  struct{}
	Entry struct {
		Term    int
		Command any
	}
	Put    struct{ Key, Value string }
	Append struct {
		Leader      string
		Index, Term int
		Entries     []Entry
	}
	Result struct {
		Term    int
		Success bool
	}
)

func init() { gob.Register(Put{}) }

func (Raft) AppendEntries(a Append, r *Result) error {
	*r = Result{a.Term, a.Index == 0}
	if a.Term < 0 {
		return io.EOF
	}
	return nil
}

func calls(newClient func(io.ReadWriteCloser) *rpc.Client, serve func(*rpc.Server, net.Conn)) []write {
	s := rpc.NewServer()
	_ = s.Register(Raft{})
	return recordOf(func(c net.Conn) {
		client := newClient(c)
		for _, a := range []Append{{"n1", 0, 14, []Entry{{14, Put{"x", "1.2"}}}}, {"n3", 42, 14, nil}, {Term: -1}} {
			_ = client.Call("Raft.AppendEntries", a, new(Result))
		}
	}, func(c net.Conn) { serve(s, c) })
}

var wantCalls = []string{
	`AppendEntries Term=14 Index=0 Entries=[{Term=14 Command={Key="x" Value="1.2"}}]`,
	"AppendEntries reply Term=14 Success=true",
	`AppendEntries Term=14 Leader="n3" Index=42`, "AppendEntries reply Term=14 Success=false",
	"AppendEntries Term=-1 Index=0", `AppendEntries reply error="EOF"`,
}

// oneConn is a listener with a single connection.
type oneConn chan net.Conn

func (l oneConn) Close() error   { return nil }
func (l oneConn) Addr() net.Addr { return new(net.TCPAddr) }
func (l oneConn) Accept() (net.Conn, error) {
	if c, ok := <-l; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

// sender makes a request on one connection. An http.Client would not do, since on a busy computer it may dial again:
// if its first connection is not yet in the pool, or if it has not heard within 50 ms that a request was written.
type sender func(*http.Request) (*http.Response, error)

func http1Sender(c net.Conn) sender {
	responses := bufio.NewReader(c)
	return func(request *http.Request) (*http.Response, error) {
		if err := request.Write(c); err != nil {
			return nil, err
		}
		return http.ReadResponse(responses, request)
	}
}

func http2Sender(c net.Conn, protocols *http.Protocols) sender {
	transport := http.Transport{Protocols: protocols,
		DialContext: func(context.Context, string, string) (net.Conn, error) { return c, nil }}
	return must(transport.NewClientConn(context.Background(), "http", "n2:80")).RoundTrip
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// posts sends each body to a server that returns it, or fails with the status 14 of gRPC if it is empty.
func posts(http2 bool, target, contentType string, bodies ...string) []write {
	protocols := new(http.Protocols)
	protocols.SetHTTP1(!http2)
	protocols.SetUnencryptedHTTP2(http2)
	return recordOf(func(c net.Conn) {
		send := http1Sender(c)
		if http2 {
			send = http2Sender(c, protocols)
		}
		for _, body := range bodies {
			request := must(http.NewRequest(http.MethodPost, "http://n2"+target, strings.NewReader(body)))
			request.Header.Set("Content-Type", contentType)
			response := must(send(request))
			must(io.Copy(io.Discard, response.Body))
			response.Body.Close()
		}
	}, func(c net.Conn) {
		l := make(oneConn, 1)
		l <- c
		close(l)
		_ = (&http.Server{Protocols: protocols, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if string(body) == noFields {
				w.Header().Set("Grpc-Status", "14")
				w.Header().Set("Grpc-Message", "no leader")
				return
			}
			_, _ = w.Write(body)
			if string(body) == withTrailer {
				w.Header().Set(http.TrailerPrefix+"Error", "no leader")
			}
		})}).Serve(l)
	})
}

const (
	// put is a protocol buffer with the fields 1: "x", 2: {1: "1.2"}, 3: 7 and 3: 8.
	put      = "\x0a\x01x\x12\x05\x0a\x031.2\x18\x07\x18\x08"
	putText  = `1="x" 2={1="1.2"} 3=[7 8]`
	grpcPut  = "\x00\x00\x00\x00\x0e" + put
	noFields = "\x00\x00\x00\x00\x00"
	// withTrailer is the body after which the server of posts sends a trailer.
	withTrailer = "fail"
	// header is the ResponseHeader of etcd.
	header = "1={1=…178418 2=…975437 3=7 4=2}"

	// These are as hashicorp/raft sends them.
	vote = "\x01\x85\xa4Addr\xae127.0.1.1:7000\xa2ID\xa2n1\xacLastLogIndex\xcd\x01\x2c\xafProtocolVersion\x03" +
		"\xa4Term\x0e"
	snapshot = "\x02\x82\xafProtocolVersion\x03\xa4Size\x04"
	refusal  = "\xa0\x84\xa7Granted\xc2\xa5Peers\xc0\xafProtocolVersion\x03\xa4Term\x0f"
)

func gobs(values ...any) []write {
	return recordOf(func(c net.Conn) {
		e := gob.NewEncoder(c)
		for _, v := range values {
			_ = e.Encode(v)
		}
	}, func(c net.Conn) { _, _ = io.Copy(io.Discard, c) })
}

//go:embed testdata/grpc-go.txt
var grpcGo string

// captured returns the writes in a text that has one on each line: ">" for the dialer or "<", and a quoted string.
func captured(text string) (writes []write) {
	for line := range strings.Lines(text) {
		if data, err := strconv.Unquote(strings.TrimSpace(line[1:])); err == nil {
			writes = append(writes, write{map[byte]Side{'>': Dialer, '<': Listener}[line[0]], data})
		}
	}
	return writes
}

type example struct {
	name   string
	writes []write
	want   []string
}

var examples = sync.OnceValue(func() []example {
	rpcWrites := calls(rpc.NewClient, func(s *rpc.Server, c net.Conn) { s.ServeConn(c) })
	type all struct {
		Map   map[string]float64
		Array [2]uint
		Bytes []byte
		When  time.Time
		Many  []int
		Next  *Put
	}
	return []example{
		{"net/rpc", rpcWrites, wantCalls},
		{"net/rpc over HTTP", slices.Concat([]write{{Dialer, "CONNECT /_goRPC_ HTTP/1.0\n\n"},
			{Listener, "HTTP/1.0 200 Connected to Go RPC\n\n"}}, rpcWrites),
			slices.Concat([]string{"CONNECT /_goRPC_", "CONNECT reply 200 Connected to Go RPC"}, wantCalls)},
		{"JSON-RPC", calls(jsonrpc.NewClient,
			func(s *rpc.Server, c net.Conn) { s.ServeCodec(jsonrpc.NewServerCodec(c)) }), wantCalls},
		{"gob", gobs(Put{"x", "1.2"}, all{map[string]float64{"a": 1.5}, [2]uint{1, 300}, []byte{0, 1},
			time.Unix(1, 0).UTC(), []int{1, 2, 3, 4, -5}, &Put{Key: "y"}}, 7), []string{`Put Key="x" Value="1.2"`,
			`all Bytes=<2 bytes> When=<15 bytes> Map={a=1.5} ` +
				`Array=[1 300] Many=[1 2 …2 more… -5] Next={Key="y"}`, "7"}},
		{"JSON", []write{{Dialer, `{"data": "cHV0IHggMS4y", "from": "n1", "type": "accept", "word": "data"}` + "\n"}},
			[]string{`type="accept" data="put x 1.2" word="data"`}},
		{"msgpack", []write{{Dialer, "\x83\xa1a\xd1\xff\x00\xa1b\xc4\x02hi" +
			"\xa1c\x92\xc3\xcb\x3f\xf8\x00\x00\x00\x00\x00\x00"}},
			[]string{`a=-256 b="hi" c=[true 1.5]`}},
		{"hashicorp/raft on a shared port", []write{{Dialer, "\x07"}, {Dialer, vote}, {Dialer, snapshot + "\x01\x02"},
			{Listener, refusal}, {Dialer, "\x03\x04"}, {Listener, "\xa4full\x80"}},
			[]string{"RequestVote Term=14 LastLogIndex=300", "InstallSnapshot Size=4",
				"RequestVote reply Term=15 Granted=false", `InstallSnapshot reply error="full"`}},
		{"protobuf after a length", []write{{Dialer, "\x00\x00\x00\x0e" + put}, {Listener, "\x0e" + put}},
			[]string{putText, putText}},
		{"gRPC", posts(true, "/kv.KV/Put", "application/grpc", grpcPut, grpcPut, noFields), []string{"Put " + putText,
			"Put reply " + putText, "Put " + putText, "Put reply " + putText, "Put",
			`Put reply status="Unavailable" error="no leader"`}},
		{"grpc-go", captured(grpcGo), []string{`Put 1="x" 2="1.2"`, "Put reply " + header, `Range 1="x"`,
			"Range reply 4=1 " + header + ` 2={1="x" 2=2 3=7 4=3 5="1.2"}`,
			`Put 1="y" 2="1.3` + strings.Repeat("-", 37) + `…"`,
			`Put reply status="Unavailable" error="etcdserver: 100% “no leader”"`, `DeleteRange 1="x"`,
			`Watch 1={1="x" 3=5}`, "Watch 3=1", `Watch 11={2={1="x" 2=2 3=7 4=3 5="1.2"}}`}},
		{"HTTP/2", posts(true, "/x", "text/plain", "1.2"), []string{`POST /x "1.2"`, `POST reply 200 "1.2"`}},
		{"HTTP/1", posts(false, "/x?a=1", "application/json", `{"term": 3}`, "1.2"), []string{"POST /x?a=1 term=3",
			"POST reply 200 OK term=3", `POST /x?a=1 "1.2"`, `POST reply 200 OK "1.2"`}},
		{"a stream in HTTP/1", []write{{Dialer, "GET /stream HTTP/1.1\r\n\r\n"},
			{Listener, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"},
			{Listener, "16\r\n\x00\x00\x00\x00\x00\x00\x00\x0e" + put + "\r\n0\r\n\r\n"}},
			[]string{"GET /stream", "GET reply 200 OK", putText}},
		{"trailers in HTTP/1", slices.Repeat([]write{{Dialer, "GET /x HTTP/1.1\r\n\r\n"},
			{Listener, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"},
			{Listener, "3;a=b\r\n1.2\r\n0\r\nError: no leader\r\nTerm:7\r\n\r\n"}}, 2),
			slices.Repeat([]string{"GET /x", "GET reply 200 OK", `"1.2"`, `trailers Term="7" Error="no leader"`}, 2)},
		{"trailers in HTTP/2", posts(true, "/x", "text/plain", withTrailer),
			[]string{`POST /x "fail"`, `POST reply 200 "fail"`, `trailers error="no leader"`}},
		{"Redis", []write{{Dialer, "*3\r\n$3\r\nset\r\n$1\r\nx\r\n$3\r\n1.2\r\n*2\r\n$3\r\nGET\r\n$1\r\ny\r\n"},
			{Listener, "+OK\r\n$-1\r\n"}}, []string{`SET "x" "1.2"`, `GET "y"`, `SET reply "OK"`, "GET reply nil"}},
		{"other bytes", []write{{Dialer, "add 25\n"}, {Listener, "25\n"}, {Dialer, strings.Repeat("\x00", 9)},
			{Dialer, "\x17\x03\x03\x00\x04\x9a\x11\xe0\x42"}}, nil},
	}
})

func TestMessagesAreDecodedHoweverTheyAreSplit(t *testing.T) {
	for _, e := range examples() {
		for _, size := range []int{1 << 20, 23, 7} {
			if diff := cmp.Diff(e.want, decodeAll(newConn(nil), e.writes, size)); diff != "" {
				t.Errorf("%s, in writes of %d bytes:\n%s", e.name, size, diff)
			}
		}
	}
}

func TestADecoderOfTheUserComesFirstAndMayFail(t *testing.T) {
	c := newConn(func() Format {
		return &Own{Decode: func(data []byte, fromDialer bool) (string, string, int, bool) {
			line, _, complete := bytes.Cut(data, []byte("\n"))
			method, fields, _ := strings.Cut(string(line), " ")
			clear(data)
			switch {
			case !complete:
				return "", "", 0, false
			case method[0] == '{':
				panic("JSON")
			}
			return method, fields, len(line) + 1, !fromDialer
		}}
	})
	got := decodeAll(c, []write{{Dialer, "add 25\n"}, {Dialer, "re"}, {Dialer, "ad \x1b\n"}, {Listener, "ok 25\n"},
		{Dialer, `{"a": 1}` + "\n"}}, 100)
	if want := []string{"add 25", `read "\x1b"`, "add reply ok 25", "a=1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestEndlessMessagesTakeBoundedMemory(t *testing.T) {
	for _, begin := range []string{`{"a": 1} {"b": "`, "GET / HTTP/1.1\r\n", "\x81\xa1a\x01\xdb\x00\x7f\xff\xff"} {
		c := newConn(nil)
		c.Write(Dialer, []byte(begin[:len(begin)/2]))
		c.Write(Dialer, []byte(begin[len(begin)/2:]))
		for range 12 {
			c.Write(Dialer, bytes.Repeat([]byte("x"), 1<<20))
			if len(c.sides[Dialer].pending) > maxWork {
				t.Fatalf("%q: %d bytes are pending", begin, len(c.sides[Dialer].pending))
			}
		}
	}
}

// FuzzMessagesAreShortLines continues each example with other bytes, so that they meet every format in mid-stream.
func FuzzMessagesAreShortLines(f *testing.F) {
	all := examples()
	for i, e := range all {
		for n, w := range e.writes {
			f.Add(uint8(i), uint8(n), w.from == Dialer, []byte(w.data))
		}
	}
	f.Fuzz(func(t *testing.T, example, before uint8, fromDialer bool, data []byte) {
		writes := all[int(example)%len(all)].writes
		n := min(int(before), len(writes))
		from := Listener
		if fromDialer {
			from = Dialer
		}
		for _, text := range decodeAll(newConn(nil), slices.Insert(slices.Clone(writes), n, write{from, string(data)}),
			1<<20) {
			if utf8.RuneCountInString(text) > 2*maxFields || !isText(text) {
				t.Errorf("got %q", text)
			}
		}
	})
}
