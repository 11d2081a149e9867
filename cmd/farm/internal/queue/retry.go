package queue

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
)

const (
	// pause is the time between two attempts.
	pause = 200 * time.Millisecond
	// The timeout of an attempt doubles each time that it expires.
	minTimeout, maxTimeout = 3 * time.Second, time.Minute
)

// permanent marks an error that another attempt would not resolve.
type permanent struct{ error }

// Unwrap returns the marked error.
func (p permanent) Unwrap() error { return p.error }

// retry calls attempt until it succeeds, fails permanently, or has failed for c.Patience. It logs an error that lasts.
func (c *Conn) retry(ctx context.Context, action string, attempt func(context.Context) error) error {
	start, timeout, logAfter := time.Now(), minTimeout, minTimeout
	for {
		bounded, cancel := context.WithTimeout(ctx, timeout)
		err := attempt(bounded)
		if bounded.Err() != nil {
			timeout = min(2*timeout, maxTimeout)
		}
		cancel()
		_, final := errors.AsType[permanent](err)
		switch waited := time.Since(start); {
		case err == nil:
			return nil
		case final || waited > c.Patience || errors.Is(err, nats.ErrMaxPayload):
			return fmt.Errorf("%s: %w", action, explain(err))
		case waited > logAfter && ctx.Err() == nil:
			c.Log.Printf("%s: %v; trying again", action, explain(err))
			logAfter = waited + time.Minute
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
		}
	}
}

// explain replaces the error that the client returns while it reconnects.
func explain(err error) error {
	if errors.Is(err, nats.ErrReconnectBufExceeded) {
		return nats.ErrDisconnected
	}
	return err
}
