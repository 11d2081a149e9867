package embedded

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/rogpeppe/go-internal/lockedfile"
)

// While a server is down, any user of the computer can listen on its port, and would get the token from the next worker
// that connects. So the owner's workers send the generated token only through a socket beside its file, where no other
// user can listen.

// ownFiles returns the names of the socket and of the token for the user's server at an address such as
// "127.0.0.1:4222". It returns false if no such server can be there.
func ownFiles(address string) (socket, token string, ok bool) {
	host, portText, _ := net.SplitHostPort(address)
	port, err := strconv.Atoi(portText)
	if err != nil || !isLoopback(host) {
		return "", "", false
	}
	token, err = tokenFile(port)
	name := "farm-" + portText + "-" + strings.ReplaceAll(host, ":", "_") + ".sock"
	return filepath.Join(filepath.Dir(token), name), token, err == nil
}

// listenForOwner opens the socket of the server at an address. It returns nil if a running server has it, since the new
// one then fails to get the port.
func listenForOwner(address string) (net.Listener, error) {
	socket, _, _ := ownFiles(address)
	if conn, err := net.Dial("unix", socket); err == nil {
		return nil, conn.Close()
	}
	_ = os.Remove(socket) // a server that was killed leaves it behind, and Listen reports any other problem
	return net.Listen("unix", socket)
}

// serveOwner passes the connections of the socket on to the server, until the socket is closed.
func (s *Server) serveOwner() {
	pass := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // the client notices any error by the end of its connection
		to.Close()
	}
	for {
		client, err := s.socket.Accept()
		if err != nil {
			return
		}
		inner, err := s.InProcessConn()
		if err != nil {
			client.Close()
			continue
		}
		go pass(client, inner)
		go pass(inner, client)
	}
}

// ownDialer connects through the socket of an address if there is one, and otherwise to the address itself.
type ownDialer struct {
	net.Dialer
	// token holds the string for the latest connection. It is "" unless that is one through a socket.
	token atomic.Value
}

// dialTimeout is ample for a computer whose cores are all busy.
const dialTimeout = 10 * time.Second

// AsOwner is the option with which a client reaches the user's own server, if its URL names one. Any other server gets
// no token. The option serves one client.
func AsOwner() nats.Option {
	d := &ownDialer{Dialer: net.Dialer{Timeout: dialTimeout}}
	return func(o *nats.Options) error {
		o.CustomDialer = d
		o.TokenHandler = func() string { return d.token.Load().(string) }
		return nil
	}
}

// Dial implements [nats.CustomDialer].
func (d *ownDialer) Dial(network, address string) (net.Conn, error) {
	d.token.Store("")
	conn, err := d.Dialer.Dial(network, address)
	socket, tokenFile, mayBeOwn := ownFiles(address)
	if err != nil || !mayBeOwn {
		return conn, err
	}

	// A server opens its socket before its port, so this order cannot miss one that is just starting.
	own, err := d.Dialer.Dial("unix", socket)
	if err != nil {
		return conn, nil
	}
	conn.Close()
	token, err := lockedfile.Read(tokenFile)
	if err != nil {
		own.Close()
		return nil, err
	}
	d.token.Store(strings.TrimSpace(string(token)))
	return own, nil
}
