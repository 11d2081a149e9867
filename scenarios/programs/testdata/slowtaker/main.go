// Command slowtaker is a client of the queue of examples/journal, which removes an element as it delivers it. The first
// element that the client gets reaches its caller only after the dequeue was given up. With the argument "drop", it
// never does.
package main

import (
	"context"
	"io"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	"schism/checker/model"
	"schism/scenarios/programs/simclient"
)

func main() {
	var hasTaken atomic.Bool
	simclient.Serve(func(ctx context.Context, call simclient.Call) (model.Reply, error) {
		if call.Request.Do == "enqueue" {
			return post(call.Server, "/push/"+call.Request.Value)
		}
		reply, err := post(call.Server, "/take")
		if reply.Value == "" || hasTaken.Swap(true) {
			return reply, err
		}
		<-ctx.Done()
		time.Sleep(10 * time.Millisecond)
		if os.Args[1] == "drop" {
			return model.Reply{}, ctx.Err()
		}
		return reply, nil
	})
}

func post(server, path string) (model.Reply, error) {
	response, err := http.Post("http://"+server+":8080"+path, "text/plain", nil)
	if err != nil {
		return model.Reply{}, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return model.Reply{Value: string(body)}, err
}
