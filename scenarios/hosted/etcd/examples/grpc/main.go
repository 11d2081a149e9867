// Command grpc is a client program for a built-in service over gRPC. The service is etcd's, through its generated
// stubs; replace do to use your own.
package main

import (
	"context"
	"errors"
	"log"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials/insecure"

	"schism/checker/model"
	"schism/scenarios/programs/simclient"
)

func main() {
	simclient.Serve(func(ctx context.Context, call simclient.Call) (model.Reply, error) {
		// A connection of its own keeps gRPC's backoff after an outage from delaying later operations.
		conn, err := grpc.NewClient("passthrough:///"+call.Server+":2379",
			grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithDisableRetry())
		if err != nil {
			log.Fatal(err)
		}
		defer conn.Close()
		if !connects(ctx, conn) {
			return model.Reply{}, simclient.ErrUnreachable
		}
		return do(ctx, pb.NewKVClient(conn), call.Request)
	})
}

// connects reports whether conn becomes ready. The code Unavailable of a call would not show whether it was sent.
func connects(ctx context.Context, conn *grpc.ClientConn) bool {
	ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	conn.Connect()
	for state := conn.GetState(); state != connectivity.Ready; state = conn.GetState() {
		if state == connectivity.TransientFailure || !conn.WaitForStateChange(ctx, state) {
			return false
		}
	}
	return true
}

// do performs a request. Its errors leave the outcome unknown; wrap simclient.ErrRefused for one that proves that the
// server has done nothing.
func do(ctx context.Context, kv pb.KVClient, r model.Request) (out model.Reply, err error) {
	switch r.Do {
	case "read":
		response, err := kv.Range(ctx, &pb.RangeRequest{Key: []byte(r.Key)})
		if err == nil && len(response.Kvs) > 0 {
			out.Value = string(response.Kvs[0].Value)
		}
		return out, err
	case "write":
		_, err = kv.Put(ctx, &pb.PutRequest{Key: []byte(r.Key), Value: []byte(r.Value)})
		return out, err
	case "delete":
		response, err := kv.DeleteRange(ctx, &pb.DeleteRangeRequest{Key: []byte(r.Key)})
		return model.Reply{No: err == nil && response.Deleted == 0}, err
	}
	return out, errors.New("unknown operation " + r.Do)
}
