// Command client is the simulated client of etcd.
package main

import (
	"context"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"schism/scenarios/programs"
)

func main() {
	clients := map[string]*clientv3.Client{}
	programs.Serve(func(ctx context.Context, call programs.Call) (string, error) {
		if clients[call.Server] == nil {
			c, err := clientv3.New(clientv3.Config{Endpoints: []string{call.Server + ":2379"}, Logger: zap.NewNop()})
			if err != nil {
				return "", err
			}
			clients[call.Server] = c
		}
		c, op := clients[call.Server], strings.Fields(call.Op)
		if op[0] == "put" {
			_, err := c.Put(ctx, op[1], op[2])
			return "", err
		}
		r, err := c.Get(ctx, op[1])
		if err != nil || len(r.Kvs) == 0 {
			return "", err
		}
		return string(r.Kvs[0].Value), nil
	})
}
