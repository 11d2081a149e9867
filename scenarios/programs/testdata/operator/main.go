// Command operator is a client that replaces the server in its argument, and redirects every operation to n2.
package main

import (
	"context"
	"os"
	"time"

	"schism/scenarios/programs/simclient"
)

func main() {
	time.AfterFunc(5*time.Second, func() { simclient.Replace(os.Args[1]) })
	simclient.Serve(func(_ context.Context, call simclient.Call) (string, error) {
		if call.Server != "n2" {
			return "", simclient.Redirect("n2")
		}
		return call.Server, nil
	})
}
