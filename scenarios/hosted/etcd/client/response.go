package main

import (
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"hosted/etcd/internal/operation"

	"schism/raft/kvapi"
)

var errLearner = rpctypes.Error(rpctypes.ErrGRPCNotSupportedForLearner)

// refusals holds the errors that a member returns before it proposes a request.
var refusals = map[error]bool{
	rpctypes.ErrNoLeader: true, rpctypes.ErrNotLeader: true, rpctypes.ErrTooManyRequests: true,
	rpctypes.ErrNotCapable: true, errLearner: true,
}

// answers holds the errors that end an operation without an effect. After any other error, the outcome is unknown.
var answers = map[error]kvapi.Code{
	rpctypes.ErrBadLeaderTransferee: kvapi.ErrBadLeaderTransferee,
	rpctypes.ErrCompacted:           kvapi.ErrCompacted,
	rpctypes.ErrDuplicateKey:        kvapi.ErrDuplicateKey,
	rpctypes.ErrEmptyKey:            kvapi.ErrEmptyKey,
	rpctypes.ErrFutureRev:           kvapi.ErrFutureRev,
	rpctypes.ErrKeyNotFound:         kvapi.ErrKeyNotFound,
	rpctypes.ErrLeaseExist:          kvapi.ErrLeaseExist,
	rpctypes.ErrLeaseNotFound:       kvapi.ErrLeaseNotFound,
	rpctypes.ErrLeaseProvided:       kvapi.ErrLeaseProvided,
	rpctypes.ErrValueProvided:       kvapi.ErrValueProvided,
}

type response interface{ GetHeader() *pb.ResponseHeader }

// output converts the results of a call.
func output(r response, err error) (operation.Output, error) {
	if err != nil {
		return operation.Output{}, err
	}
	header := kvapi.Header{Revision: kvapi.Revision(r.GetHeader().GetRevision()), Term: r.GetHeader().GetRaftTerm()}
	return operation.Output{KV: &kvapi.Output{Header: header, Result: result(r)}}, nil
}

// oneOf returns the response that is not nil.
func oneOf(get *pb.RangeResponse, put *pb.PutResponse, del *pb.DeleteRangeResponse, txn *pb.TxnResponse) response {
	switch {
	case get != nil:
		return get
	case put != nil:
		return put
	case del != nil:
		return del
	}
	return txn
}

func result(r response) kvapi.Result {
	switch r := r.(type) {
	case *pb.RangeResponse:
		return kvapi.Result{KVs: each(r.Kvs, keyValue), More: r.More, Count: r.Count}
	case *pb.PutResponse:
		if r.PrevKv != nil {
			return kvapi.Result{Prev: []kvapi.KeyValue{keyValue(r.PrevKv)}}
		}
	case *pb.DeleteRangeResponse:
		return kvapi.Result{Deleted: r.Deleted, Prev: each(r.PrevKvs, keyValue)}
	case *pb.TxnResponse:
		return kvapi.Result{Succeeded: r.Succeeded, Responses: each(r.Responses, partResult)}
	case *pb.HashKVResponse:
		return kvapi.Result{Hash: uint64(r.Hash), Compacted: kvapi.Revision(max(0, r.CompactRevision))}
	case *pb.LeaseGrantResponse:
		return kvapi.Result{Lease: kvapi.LeaseID(r.ID), TTL: kvapi.Seconds(r.TTL)}
	case *pb.LeaseKeepAliveResponse:
		return kvapi.Result{Lease: kvapi.LeaseID(r.ID), TTL: kvapi.Seconds(r.TTL)}
	}
	return kvapi.Result{}
}

func partResult(p *pb.ResponseOp) kvapi.Result {
	return result(oneOf(p.GetResponseRange(), p.GetResponsePut(), p.GetResponseDeleteRange(), p.GetResponseTxn()))
}

func keyValue(kv *mvccpb.KeyValue) kvapi.KeyValue {
	return kvapi.KeyValue{
		Key: string(kv.Key), Value: string(kv.Value), Version: kv.Version, Lease: kvapi.LeaseID(kv.Lease),
		CreateRevision: kvapi.Revision(kv.CreateRevision), ModRevision: kvapi.Revision(kv.ModRevision),
	}
}
