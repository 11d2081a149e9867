// Command worker is an application on top of etcd: for each job it takes a lock, works, and stores the result. Without
// -fenced it has a classic bug: its lease can expire during the work, and it then writes while another worker holds the
// lock.
package main

import (
	"context"
	"errors"
	"flag"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"

	"schism/scenarios/programs"
)

var fenced = flag.Bool("fenced", false, "write only while the lock is still held")

// receipt holds the revisions at which a worker has got the lock, and at which it has written.
type receipt struct{ Locked, Wrote int64 }

func main() {
	flag.Parse()
	programs.Serve(func(ctx context.Context, call programs.Call) (receipt, error) {
		etcd, err := clientv3.NewFromURL(call.Server + ":2379")
		if err != nil {
			return receipt{}, err
		}
		defer etcd.Close()
		return work(ctx, etcd, call.Op)
	})
}

func work(ctx context.Context, etcd *clientv3.Client, job string) (receipt, error) {
	session, err := concurrency.NewSession(etcd, concurrency.WithTTL(2), concurrency.WithContext(ctx))
	if err != nil {
		return receipt{}, err
	}
	defer session.Close() // releases the lock
	lock := concurrency.NewMutex(session, "lock")
	if err := lock.Lock(ctx); err != nil {
		return receipt{}, err
	}
	time.Sleep(300 * time.Millisecond) // the work

	write := etcd.Txn(ctx)
	if *fenced {
		write = write.If(lock.IsOwner())
	}
	r, err := write.Then(clientv3.OpPut("result", job)).Commit()
	if err != nil {
		return receipt{}, err
	}
	if !r.Succeeded {
		return receipt{}, errors.New("the lock was lost")
	}
	return receipt{Locked: lock.Header().Revision, Wrote: r.Header.Revision}, nil
}
