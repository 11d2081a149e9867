package embedded

import (
	"context"
	"errors"
	"io"
	"log"
	"testing"
	"time"
)

// TestOnlyLoopbackNeedsNoToken checks the options, and starts no server.
func TestOnlyLoopbackNeedsNoToken(t *testing.T) {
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
