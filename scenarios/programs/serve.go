package programs

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"os"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// Call is one attempt at an operation, for the function that a client program passes to [Serve].
type Call struct {
	// Op is the operation as it stands in a case: "put x 1.2", "get x".
	Op string
	// Server is the host name of the server to ask, such as "n2". Servers lists all of them.
	Server  string
	Servers []string
}

// ErrRefused is the error for an operation that has surely not taken effect and never will, for example because the
// dial failed or the server does not lead.
var ErrRefused = errors.New("refused")

// Serve is the main loop of a client program; see [Client]. It does not return.
//
//	func main() {
//		programs.Serve(func(ctx context.Context, call programs.Call) (string, error) {
//			return mylib.Do(ctx, call.Server+":7000", call.Op)
//		})
//	}
//
// If do returns an error that wraps [ErrRefused], the next server is asked. After any other error the outcome is
// unknown. ctx is canceled when the attempt is given up. Each call has its own goroutine, and the next one may begin
// before a canceled one has returned.
func Serve[O any](do func(ctx context.Context, call Call) (O, error)) {
	control, err := os.OpenFile(wire.ControlDevice, os.O_RDWR, 0)
	if err != nil {
		log.Fatal("this program is a simulated client; pass it to programs.Client in a test")
	}
	requests := json.NewDecoder(control)
	next := func() (r node.Request) {
		if err := requests.Decode(&r); err != nil {
			log.Fatal("programs.Serve: ", err)
		}
		return r
	}
	perform := func(ctx context.Context, r node.Request) {
		output, err := do(ctx, Call{Op: r.Op, Server: r.Server, Servers: r.Servers})
		if err := respond(control, r.Number, output, err); err != nil {
			log.Fatal("programs.Serve: ", err)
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

func respond(control *os.File, number sim.Token, output any, failure error) (err error) {
	r := node.Response{Number: number, Outcome: sim.OK}
	switch {
	case errors.Is(failure, ErrRefused):
		r.Outcome, r.Error = sim.Failed, failure.Error()
	case failure != nil:
		r.Outcome, r.Error = sim.Unknown, failure.Error()
	default:
		if r.Output, err = json.Marshal(output); err != nil {
			return err
		}
	}
	return json.NewEncoder(control).Encode(r)
}
