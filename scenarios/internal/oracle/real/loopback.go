package main

import (
	"context"
	"fmt"
	"net"
	"time"
)

// How long a request to a single server may take, and one to a member of three, which may have no quorum.
const singlePatience, trioPatience = 30 * time.Second, 1500 * time.Millisecond

// freePorts returns n ports of the loopback interface that are free now.
func freePorts(n int) (ports []int, err error) {
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer l.Close()
		ports = append(ports, l.Addr().(*net.TCPAddr).Port)
	}
	return ports, nil
}

// loopback returns the address of a port.
func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }

// await waits until done is true, for two minutes at most. goal names the condition in the error.
func await(ctx context.Context, goal string, done func() bool) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for !done() {
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for %s: %w", goal, context.Cause(ctx))
		case <-time.After(50 * time.Millisecond):
		}
	}
	return nil
}
