// Command client is the simulated client of the counter.
package main

import (
	"context"
	"fmt"
	"net"

	"schism/scenarios/programs/simclient"
)

func main() {
	simclient.Serve(func(ctx context.Context, call simclient.Call) (value int, err error) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", call.Server+":7000")
		if err != nil {
			return 0, fmt.Errorf("%w: %v", simclient.ErrUnreachable, err)
		}
		defer conn.Close()
		defer context.AfterFunc(ctx, func() { conn.Close() })()
		fmt.Fprintln(conn, call.Op)
		var newline rune // without it, the number may be cut short
		_, err = fmt.Fscanf(conn, "%d%c", &value, &newline)
		return value, err
	})
}
