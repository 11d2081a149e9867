// Package simclient is the main loop of a client program, which performs the operations of a test on a simulated
// server. Pass such a program to programs.Client.
//
// All that a simulated program imports is compiled again for the simulated host. So this package imports only a small
// part of schism, unlike the package programs, which offers the same names.
package simclient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"

	"schism/checker/model"
	"schism/scenarios/internal/clients/padding"
	"schism/scenarios/programs/internal/control"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// Call is one attempt at an operation, for the function that a client program passes to [Serve].
type Call struct {
	// Op is the operation as it stands in a case: "put x 1.2", "get x".
	Op string
	// Request is Op in parsed form, for the services of package services and for scenarios.KV, whose "put" is a
	// "write". Its values have their full size, and Client is set. It is the zero value for other operations, such as
	// those of a programs.Formation and of Cluster.Operator.
	Request model.Request
	// Server is the host name of the server to ask, such as "n2". Servers lists all of them.
	Server  string
	Servers []string
}

// ErrRefused is the error for an operation that has surely not taken effect and never will, for example because the
// server does not lead.
var ErrRefused = errors.New("refused")

// ErrUnreachable is [ErrRefused] for a request that was not sent, for example because the dial failed. Stories do not
// count it as an answer of the server.
var ErrUnreachable = fmt.Errorf("no connection: %w", ErrRefused)

// Redirect is [ErrRefused] with a hint: the host name of the server that gets the operation next. A call
// that names its server, as with steps.Cluster.At, ends with this error instead.
type Redirect string

// Error implements error.
func (r Redirect) Error() string { return "redirected to " + string(r) }

// Unwrap returns ErrRefused.
func (Redirect) Unwrap() error { return ErrRefused }

// Replace acts as an operator who sets a server up anew. At its next event the server is killed; it then starts with
// its initial files and its JoinArgs. A client program calls it once it has prepared the membership.
func Replace(server string) {
	device := openControl()
	defer device.Close()
	if err := json.NewEncoder(device).Encode(control.Response{Replace: server}); err != nil {
		log.Fatal("simclient.Replace: ", err)
	}
}

// Serve is the main loop of a client program. It does not return.
//
//	func main() {
//		simclient.Serve(func(ctx context.Context, call simclient.Call) (string, error) {
//			return mylib.Do(ctx, call.Server+":7000", call.Op)
//		})
//	}
//
// If do returns an error that wraps [ErrRefused], the next server is asked. After any other error the outcome is
// unknown. ctx is canceled when the attempt is given up. Each call has its own goroutine, and the next one may begin
// before a canceled one has returned.
func Serve[O any](do func(ctx context.Context, call Call) (O, error)) {
	device := openControl()
	requests := json.NewDecoder(device)
	next := func() (r control.Request) {
		if err := requests.Decode(&r); err != nil {
			log.Fatal("simclient.Serve: ", err)
		}
		return r
	}
	perform := func(ctx context.Context, r control.Request) {
		parsed := parseRequest(r)
		try := func() (O, error) {
			return do(ctx, Call{Op: r.Op, Request: parsed, Server: r.Server, Servers: r.Servers})
		}
		output, err := try()
		for range control.MaxRedirects {
			if hint, ok := errors.AsType[Redirect](err); ok && (!r.IsPinned || string(hint) == r.Server) {
				r.Server = string(hint)
				output, err = try()
			}
		}
		if err := respond(device, r, output, err); err != nil {
			log.Fatal("simclient.Serve: ", err)
		}
	}
	for r := next(); ; {
		ctx, cancel := context.WithCancel(context.Background())
		if r.Number != 0 {
			go perform(ctx, r)
		}
		r = next()
		cancel()
	}
}

// parseRequest returns Call.Request.
func parseRequest(r control.Request) model.Request {
	parsed, err := model.ParseRequest(r.Op)
	if err != nil {
		return model.Request{}
	}
	parsed.Client = os.Getenv("HOSTNAME")
	return padding.Expand(parsed)
}

func openControl() *os.File {
	device, err := os.OpenFile(wire.ControlDevice, os.O_RDWR, 0)
	if err != nil {
		log.Fatal("this program is a simulated client; pass it to programs.Client in a test")
	}
	return device
}

func respond(device *os.File, to control.Request, output any, failure error) (err error) {
	r := control.Response{Number: to.Number, Outcome: sim.OK}
	if !errors.Is(failure, ErrUnreachable) {
		r.Server = to.Server
	}
	switch {
	case errors.Is(failure, ErrRefused):
		r.Outcome, r.Error = sim.Failed, failure.Error()
	case failure != nil:
		r.Outcome, r.Error = sim.Unknown, failure.Error()
	default:
		if reply, ok := output.(model.Reply); ok {
			output = padding.Contract(reply)
		}
		if r.Output, err = json.Marshal(output); err != nil {
			return err
		}
	}
	return json.NewEncoder(device).Encode(r)
}
