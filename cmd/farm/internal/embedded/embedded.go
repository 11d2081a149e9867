// Package embedded runs a NATS server with JetStream in this process.
package embedded

import (
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/rogpeppe/go-internal/lockedfile"
)

// Config describes a server.
type Config struct {
	// Listen is a host and a port; port 0 is any free one. Store is the directory for the data.
	Listen, Store string
	// Token authenticates clients. It may be empty only on loopback, where [AsOwner] finds a generated one.
	Token string
	// Cert and Key name the files for TLS, if any.
	Cert, Key string
	Log       *log.Logger
}

// options checks c, and returns the options of its server.
func (c Config) options() (*server.Options, error) {
	host, portText, err := net.SplitHostPort(c.Listen)
	port, portErr := strconv.ParseUint(portText, 10, 16)
	if err != nil || portErr != nil {
		return nil, fmt.Errorf("--listen: want a host and a port such as 127.0.0.1:4222, not %q", c.Listen)
	}
	if host == "localhost" {
		host = "127.0.0.1"
	}
	if !isLoopback(host) && c.Token == "" {
		return nil, fmt.Errorf("--listen %s is not a loopback address, so it needs --token-file", c.Listen)
	}
	const handshakeSeconds = 30 // the default of 2 is too short for machines whose cores are all busy
	o := &server.Options{Host: host, Port: int(port), Authorization: c.Token, NoSigs: true,
		AuthTimeout: handshakeSeconds, TLSTimeout: handshakeSeconds,
		JetStream: true, StoreDir: c.Store, SyncAlways: true}
	if port == 0 {
		o.Port = server.RANDOM_PORT
	}
	if c.Cert != "" || c.Key != "" {
		o.TLSConfig, err = server.GenTLSConfig(&server.TLSConfigOpts{CertFile: c.Cert, KeyFile: c.Key})
	}
	return o, err
}

// Server is a running server.
type Server struct {
	*server.Server
	// Token is the token that clients must present. TokenFile names its file, or is "" if the Config had a token.
	Token, TokenFile string

	unlock func()
	// socket is nil if the Config had a token.
	socket net.Listener
}

// Start starts a server that syncs every write, and waits until it accepts connections.
func Start(ctx context.Context, c Config) (*Server, error) {
	o, err := c.options()
	if err != nil {
		return nil, err
	}
	s := new(Server)
	if c.Token == "" {
		if s.TokenFile, err = addOwnToken(o); err != nil {
			return nil, fmt.Errorf("generating a token: %w; name your own with --token-file", err)
		}
	}
	s.Token = o.Authorization

	if s.Server, err = server.NewServer(o); err != nil {
		return nil, err
	}
	if s.unlock, err = c.lock(ctx); err != nil {
		return nil, err
	}
	if c.Token == "" {
		if s.socket, err = listenForOwner(net.JoinHostPort(o.Host, strconv.Itoa(o.Port))); err != nil {
			s.unlock()
			return nil, fmt.Errorf("opening a socket for your workers: %w; name a token with --token-file", err)
		}
	}

	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	s.SetLogger(logger{c.Log, fail}, false, false)
	s.Start()
	for ctx.Err() == nil {
		if !s.ReadyForConnections(100 * time.Millisecond) {
			continue
		}
		if s.socket != nil {
			go s.serveOwner()
		}
		return s, nil
	}
	s.Stop()
	return nil, fmt.Errorf("starting the server: %w", context.Cause(ctx))
}

// Stop stops the server, and releases its store.
func (s *Server) Stop() {
	s.Shutdown()
	s.WaitForShutdown()
	if s.socket != nil {
		s.socket.Close()
	}
	s.unlock()
}

// lock waits until no other process uses the store. Two servers in one directory would corrupt it.
func (c Config) lock(ctx context.Context) (func(), error) {
	if err := os.MkdirAll(c.Store, 0o700); err != nil {
		return nil, err
	}
	defer time.AfterFunc(time.Second, func() { c.Log.Printf("waiting for the lock on %s", c.Store) }).Stop()
	var unlock func()
	locked := make(chan error)
	go func() {
		var err error
		unlock, err = lockedfile.MutexAt(filepath.Join(c.Store, "lock")).Lock()
		select {
		case locked <- err:
		case <-ctx.Done():
			if err == nil {
				unlock()
			}
		}
	}()
	select {
	case err := <-locked:
		return unlock, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// logger implements [server.Logger].
type logger struct {
	log  *log.Logger
	fail context.CancelCauseFunc
}

// Fatalf ends the start of the server.
func (l logger) Fatalf(format string, args ...any) { l.fail(fmt.Errorf(format, args...)) }

// Errorf logs the message.
func (l logger) Errorf(format string, args ...any) { l.log.Printf("nats: "+format, args...) }

// Warnf logs the message.
func (l logger) Warnf(format string, args ...any) { l.Errorf(format, args...) }

// Noticef discards the message.
func (logger) Noticef(string, ...any) {}

// Debugf discards the message.
func (logger) Debugf(string, ...any) {}

// Tracef discards the message.
func (logger) Tracef(string, ...any) {}
