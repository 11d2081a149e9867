package queue

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Errors of the JetStream API for which the client has no names.
const (
	codeNoPeers          jetstream.ErrorCode = 10005
	codeTooManyStreams   jetstream.ErrorCode = 10027
	codeNotClustered     jetstream.ErrorCode = 10074
	codeMaxBytesRequired jetstream.ErrorCode = 10113
)

// peerTime is the time for which a cluster that lacks a third server may still be starting.
const peerTime = 10 * time.Second

// Create creates the streams of the hunt, unless they exist. Zero replicas means as many as the hunt has, and for a new
// hunt one on each server, up to 3. A message that is neither acknowledged nor extended within ackWait is delivered
// again.
func (c *Conn) Create(ctx context.Context, replicas int, ackWait time.Duration) error {
	// A client cannot ask for the size of its cluster, and a leaf node announces its own name as that of one. So only
	// a refusal shows that there are fewer than three servers.
	most := 3
	var lacksPeersSince time.Time

	return c.retry(ctx, "creating the streams", func(ctx context.Context) error {
		if replicas != 0 {
			return explainCreation(c.create(ctx, replicas, ackWait))
		}

		switch stream, err := c.js.Stream(ctx, c.queueStream()); {
		case err == nil:
			return explainCreation(c.create(ctx, stream.CachedInfo().Config.Replicas, ackWait))
		case !errors.Is(err, jetstream.ErrStreamNotFound):
			return explainCreation(err)
		}

		err := c.create(ctx, most, ackWait)
		switch code := codeOf(err); {
		case code == codeNotClustered:
			err = c.create(ctx, 1, ackWait)
		case code != codeNoPeers || most == 2:
		case lacksPeersSince.IsZero():
			lacksPeersSince = time.Now()
		case time.Since(lacksPeersSince) > min(peerTime, c.Patience/2):
			c.Log.Print("the cluster has no room for 3 copies of the data; trying 2")
			most = 2
		}
		return explainCreation(err)
	})
}

// create is one attempt of Create.
func (c *Conn) create(ctx context.Context, replicas int, ackWait time.Duration) error {
	for _, config := range []jetstream.StreamConfig{
		{Name: c.queueStream(), Subjects: []string{c.subject(tasks + ".*"), c.subject(results + ".*")},
			Replicas: replicas, Retention: jetstream.WorkQueuePolicy},
		{Name: c.stateStream(), Subjects: []string{c.subject("ledger"), c.subject("findings.*")},
			Replicas: replicas, MaxMsgsPerSubject: 1},
	} {
		if _, err := c.js.CreateOrUpdateStream(ctx, config); err != nil {
			return err
		}
	}
	for _, name := range []string{tasks, results} {
		// The default limits, 1,000 unacknowledged messages and 512 waiting requests, would bound the slots.
		_, err := c.js.CreateOrUpdateConsumer(ctx, c.queueStream(), jetstream.ConsumerConfig{Durable: name,
			FilterSubject: c.subject(name + ".*"), AckWait: ackWait, MaxAckPending: -1, MaxWaiting: 1 << 16})
		if err != nil {
			return err
		}
	}
	_, err := c.js.CreateOrUpdateObjectStore(ctx, jetstream.ObjectStoreConfig{Bucket: c.bucket(), Replicas: replicas})
	return err
}

// codeOf returns the code of an error of the JetStream API, or else 0.
func codeOf(err error) jetstream.ErrorCode {
	if e, ok := errors.AsType[*jetstream.APIError](err); ok {
		return e.ErrorCode
	}
	return 0
}

// explainCreation adds advice to an error of Create, and marks it as permanent if the configuration causes it. A server
// that is starting also lacks peers or JetStream, so those errors may pass.
func explainCreation(err error) error {
	switch code := codeOf(err); {
	case code == codeNotClustered:
		return permanent{fmt.Errorf("%w; leave out --replicas", err)}
	case code == codeNoPeers:
		return fmt.Errorf("%w; --replicas sets the number of servers that are needed", err)
	case code == codeMaxBytesRequired:
		return permanent{fmt.Errorf("%w; use an account without max_bytes_required", err)}
	case code == codeTooManyStreams, code == jetstream.JSErrCodeMaximumConsumersLimit:
		return permanent{err}
	case errors.Is(err, nats.ErrNoResponders):
		return fmt.Errorf("%w; is JetStream enabled on the server?", err)
	}
	return err
}
