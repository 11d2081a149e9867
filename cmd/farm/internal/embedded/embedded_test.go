package embedded

import (
	"bufio"
	"context"
	"errors"
	"io"
	"log"
	"net"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
)

// TestOnlyLoopbackNeedsNoTokenFile checks the options, and starts no server.
func TestOnlyLoopbackNeedsNoTokenFile(t *testing.T) {
	for listen, loopback := range map[string]bool{
		"127.0.0.1:4222": true, "[::1]:4222": true, "localhost:0": true,
		":4222": false, "0.0.0.0:4222": false, "[::]:4222": false, "192.0.2.1:4222": false, "hunt.example:4222": false,
	} {
		if _, err := (Config{Listen: listen}).options(); (err == nil) != loopback {
			t.Errorf("%s without a token: %v", listen, err)
		}
		if o, err := (Config{Listen: listen, Token: "secret"}).options(); err != nil || o.Authorization != "secret" {
			t.Errorf("%s with a token: %v", listen, err)
		}
	}
}

func TestStoreHasOneServerAtATime(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	c := Config{Listen: "127.0.0.1:0", Store: t.TempDir(), Log: log.New(io.Discard, "", 0)}
	first, err := Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	defer first.Stop()
	ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer cancel()
	if _, err := Start(ctx, c); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the second server does not wait: %v", err)
	}
}

func TestGeneratedTokenIsPrivate(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	s, err := Start(t.Context(), Config{Listen: "127.0.0.1:0", Store: t.TempDir(), Log: log.New(io.Discard, "", 0)})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Stop()

	for _, url := range []string{s.ClientURL(), strings.Replace(s.ClientURL(), "127.0.0.1", "localhost", 1)} {
		nc, err := nats.Connect(url, nats.Timeout(time.Minute), AsOwner())
		if err != nil {
			t.Errorf("the owner at %s: %v", url, err)
		}
		nc.Close()
	}
	info, err := os.Stat(s.TokenFile)
	if err != nil {
		t.Fatal(err)
	}
	if runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
		t.Errorf("the file has the mode %v", info.Mode())
	}
}

// The listener stands for a program of another user, which has taken the port of a stopped server.
func TestAnotherListenerGetsNoToken(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	o := &server.Options{Port: l.Addr().(*net.TCPAddr).Port}
	if _, err := addOwnToken(o); err != nil {
		t.Fatal(err)
	}

	greeting := make(chan string, 1)
	go func() {
		defer close(greeting)
		conn, err := l.Accept()
		if err != nil {
			return
		}
		defer conn.Close()
		io.WriteString(conn, `INFO {"auth_required":true,"max_payload":1024}`+"\r\n")
		line, _ := bufio.NewReader(conn).ReadString('\n')
		greeting <- line
	}()

	nc, _ := nats.Connect(l.Addr().String(), nats.Timeout(time.Minute), AsOwner())
	nc.Close()
	if got := <-greeting; !strings.HasPrefix(got, "CONNECT") || strings.Contains(got, o.Authorization) {
		t.Errorf("the listener has got %q", got)
	}
}

func TestOnlyALoopbackAddressHasASocket(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	seen := map[string]bool{}
	for address, want := range map[string]bool{"127.0.0.1:4222": true, "127.0.0.2:4222": true, "127.0.0.1:4223": true,
		"[::1]:4222": true, "192.0.2.1:4222": false, "hunt.example:4222": false} {
		socket, _, ok := ownFiles(address)
		if ok != want || ok && seen[socket] {
			t.Errorf("%s has the socket %q: %t", address, socket, ok)
		}
		seen[socket] = true
	}
}
