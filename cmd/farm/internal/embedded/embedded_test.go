package embedded

import (
	"context"
	"errors"
	"io"
	"log"
	"os"
	"runtime"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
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

	if got := OwnToken(s.ClientURL()); got != s.Token || got == "" {
		t.Errorf("the owner finds %q, and the server has %q", got, s.Token)
	}
	info, err := os.Stat(s.TokenFile)
	if err != nil {
		t.Fatal(err)
	}
	if runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
		t.Errorf("the file has the mode %v", info.Mode())
	}
}

// TestTokenIsOnlyForItsOwnAddress starts no server, and connects to none.
func TestTokenIsOnlyForItsOwnAddress(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	o := &server.Options{Port: server.DEFAULT_PORT}
	if _, err := addOwnToken(o); err != nil {
		t.Fatal(err)
	}

	for _, tt := range []struct{ url, want string }{
		{"127.0.0.1:4222", o.Authorization},
		{"localhost", o.Authorization},
		{"tls://[::1]:4222", o.Authorization},
		{"127.0.0.1:4223", ""},
		{"hunt.example:4222", ""},
		{"nats://127.0.0.1:4222/,nats://hunt.example:4222", ""},
	} {
		t.Run(tt.url, func(t *testing.T) {
			if got := OwnToken(tt.url); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
