// Command tlsclient is the client program of programs.HTTP with TLS. The world cannot speak TLS itself, since
// crypto/tls draws random numbers that only a simulated process can repeat. The program does not use simclient.Serve,
// so that it compiles quickly.
//
// The operation of each request is "ADDRESS BYTES": it sends the bytes, and returns all that the server sends back.
package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"io"
	"log"
	"os"
	"strings"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// request and response are control.Request and control.Response.
type request struct {
	Number uint64
	Op     string
}

type response struct {
	Number  uint64
	Outcome sim.Outcome
	Output  []byte
	Error   string
}

func main() {
	control, err := os.OpenFile(wire.ControlDevice, os.O_RDWR, 0)
	check(err)
	certificate, err := tls.LoadX509KeyPair(os.Args[1], os.Args[2])
	check(err)
	// Servers may have certificates of their own, and there is nothing to protect.
	dialer := &tls.Dialer{Config: &tls.Config{Certificates: []tls.Certificate{certificate}, InsecureSkipVerify: true}}
	requests := json.NewDecoder(control)
	var r request
	for check(requests.Decode(&r)); ; {
		ctx, cancel := context.WithCancel(context.Background())
		if current := r; r.Number != 0 {
			go func() { check(json.NewEncoder(control).Encode(exchange(ctx, dialer, current))) }()
		}
		check(requests.Decode(&r))
		cancel()
	}
}

func exchange(ctx context.Context, dialer *tls.Dialer, r request) response {
	address, data, _ := strings.Cut(r.Op, " ")
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return response{Number: r.Number, Outcome: sim.Failed, Error: err.Error()}
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	var received []byte
	if _, err = io.WriteString(conn, data); err == nil {
		received, err = io.ReadAll(conn)
	}
	if err != nil {
		return response{Number: r.Number, Outcome: sim.Unknown, Error: err.Error()}
	}
	return response{Number: r.Number, Outcome: sim.OK, Output: received}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
