package programs

import (
	"context"

	"schism/scenarios/programs/simclient"
)

// A client program should take these names from the package simclient, with which it compiles much faster.

// Call is [simclient.Call].
type Call = simclient.Call

// Redirect is [simclient.Redirect].
type Redirect = simclient.Redirect

// These are [simclient.ErrRefused] and [simclient.ErrUnreachable].
var (
	ErrRefused     = simclient.ErrRefused
	ErrUnreachable = simclient.ErrUnreachable
)

// Replace is [simclient.Replace].
func Replace(server string) { simclient.Replace(server) }

// Serve is [simclient.Serve].
func Serve[O any](do func(ctx context.Context, call Call) (O, error)) { simclient.Serve(do) }
