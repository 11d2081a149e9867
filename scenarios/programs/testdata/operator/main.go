// Command operator is a client that replaces the server in its argument, and redirects every operation to n2.
package main

import (
	"context"
	"os"
	"time"

	"schism/scenarios/programs"
)

func main() {
	time.AfterFunc(5*time.Second, func() { programs.Replace(os.Args[1]) })
	programs.Serve(func(_ context.Context, call programs.Call) (string, error) {
		if call.Server != "n2" {
			return "", programs.Redirect("n2")
		}
		return call.Server, nil
	})
}
