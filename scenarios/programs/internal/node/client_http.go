package node

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// MaxRedirects is the number of redirects that one attempt follows.
const MaxRedirects = 5

// HTTP maps operations to HTTP requests.
type HTTP struct {
	Port    int
	Header  http.Header
	Request func(op any) (method, target, body string)
	// Result interprets a response that is no redirect.
	Result func(op any, status int, body []byte) (output any, o sim.Outcome, err error)
}

// httpTransport speaks HTTP/1.1 without a process, over one connection for each request.
type httpTransport struct {
	base
	*HTTP
	op        any
	url       *url.URL
	server    sim.NodeID
	redirects int
	// port is the offset of the last ephemeral port.
	port int64

	channel  sim.ChanID
	sent     bool
	received []byte
}

// NewHTTPTransport returns the transport of an HTTP client.
func NewHTTPTransport(r *Run, id sim.NodeID, h *HTTP) Transport {
	return &httpTransport{base: base{id: id, run: r}, HTTP: h}
}

func (*httpTransport) Detach()             {}
func (*httpTransport) Listens(uint16) bool { return false }

func (t *httpTransport) step(_ sim.Time, ev *sim.Event, out *sim.Effects, next *attempt) (r *result) {
	t.out = out
	s, _ := ev.Msg.(*segment)
	switch {
	case next != nil && next.number == 0:
		t.hangUp()
	case next != nil:
		_, target, _ := t.Request(next.op)
		t.op, t.redirects, t.url = next.op, 0, &url.URL{Scheme: "http", Host: fmt.Sprint(next.server, ":", t.Port)}
		r = t.connect(target)
	case s != nil && s.refusable:
		out.Send(ev.From, s.PortUnreachable())
	case t.channel == 0 || ev.Chan != t.channel:
	case ev.Kind == sim.Opened:
		t.send()
	case !t.sent:
		r = &result{outcome: sim.Failed, problem: "connection to " + t.url.Host + " refused"}
	case s == nil && t.wasReset(t.channel) || s != nil && s.op == wire.Reset:
		r = &result{outcome: sim.Unknown, problem: "connection reset"}
	case s == nil || s.op == wire.Fin:
		r = t.parse(true)
	case s.op == wire.Bytes:
		t.received = append(t.received, s.data...)
		r = t.parse(false)
	}
	if r != nil {
		t.hangUp()
	}
	return r
}

func (t *httpTransport) hangUp() {
	if t.channel != 0 {
		t.out.Close(t.channel)
	}
	t.channel, t.sent, t.received = 0, false, t.received[:0]
}

// connect opens a connection for a URL, which may be relative to the previous one. It returns nil on success.
func (t *httpTransport) connect(location string) *result {
	t.hangUp()
	u, err := t.url.Parse(location)
	if err != nil {
		return &result{outcome: sim.Failed, problem: err.Error()}
	}
	i := slices.IndexFunc(t.run.Servers, func(n sim.NodeID) bool {
		return u.Hostname() == n.String() || u.Hostname() == IP(n) || u.Hostname() == privateIP(n)
	})
	if i < 0 || u.Scheme != "http" || t.redirects > MaxRedirects {
		return &result{outcome: sim.Failed, problem: "cannot follow the redirect to " + location}
	}
	port, err := strconv.ParseUint(u.Port(), 10, 16)
	if err != nil {
		port = 80
	}
	t.url, t.server = u, t.run.Servers[i]
	from, to := hostOf(t.id), hostOf(t.server)
	if u.Hostname() == privateIP(t.server) {
		from, to = wire.Private(from), wire.Private(to)
	}
	t.channel = t.dial(wire.Route{From: wire.NewEndpoint(from, t.nextPort()), To: wire.NewEndpoint(to, uint16(port))})
	return nil
}

// nextPort returns the ephemeral port for a new connection.
func (t *httpTransport) nextPort() uint16 {
	if t.port == 0 && !t.run.Legacy {
		t.port = t.run.portOffset(t.drawSeed())
	}
	t.port++
	return uint16(wire.FirstPort + t.port%wire.Ports)
}

func (t *httpTransport) send() {
	method, _, body := t.Request(t.op)
	var b bytes.Buffer
	fmt.Fprintf(&b, "%s %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nContent-Length: %d\r\n",
		method, t.url.RequestURI(), t.url.Host, len(body))
	_ = t.Header.Write(&b)
	b.WriteString("\r\n" + body)
	t.sent = true
	t.write(t.channel, b.Bytes())
}

// parse returns the result of the response, or nil if the attempt continues.
func (t *httpTransport) parse(closed bool) *result {
	var body []byte
	response, err := http.ReadResponse(bufio.NewReaderSize(bytes.NewReader(t.received), 256), nil)
	if err == nil {
		body, err = io.ReadAll(response.Body)
	}
	switch {
	case !closed && (err != nil || response.ContentLength < 0 && response.TransferEncoding == nil):
		return nil
	case err != nil:
		return &result{outcome: sim.Unknown, problem: err.Error()}
	}
	// 303 See Other follows a request that was carried out, and the other redirects one that was not.
	if to := response.Header.Get("Location"); to != "" && response.StatusCode/100 == 3 &&
		response.StatusCode != http.StatusSeeOther {
		t.redirects++
		return t.connect(to)
	}
	output, outcome, err := t.Result(t.op, response.StatusCode, body)
	if err == nil {
		err = errors.New(response.Status)
	}
	return &result{outcome, output, err.Error(), t.server}
}
