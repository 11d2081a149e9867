package main

import (
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"schism/raft/kvapi"
)

// The enumerations of package kvapi have the numbers of etcd's.

func rangeRequest(op *kvapi.Op) *pb.RangeRequest {
	b := op.Bounds
	return &pb.RangeRequest{
		Key: []byte(op.Span.Key), RangeEnd: []byte(op.Span.End), Revision: int64(op.Revision), Limit: op.Limit,
		SortTarget: pb.RangeRequest_SortTarget(op.By), SortOrder: pb.RangeRequest_SortOrder(op.Order),
		Serializable: op.Flags&kvapi.FlagSerializable != 0,
		KeysOnly:     op.Flags&kvapi.FlagKeysOnly != 0, CountOnly: op.Flags&kvapi.FlagCountOnly != 0,
		MinModRevision: int64(b.MinMod), MaxModRevision: int64(b.MaxMod),
		MinCreateRevision: int64(b.MinCreate), MaxCreateRevision: int64(b.MaxCreate),
	}
}

func putRequest(op *kvapi.Op) *pb.PutRequest {
	return &pb.PutRequest{
		Key: []byte(op.Span.Key), Value: []byte(op.Value), Lease: int64(op.Lease),
		PrevKv:      op.Flags&kvapi.FlagPrevKV != 0,
		IgnoreValue: op.Flags&kvapi.FlagIgnoreValue != 0, IgnoreLease: op.Flags&kvapi.FlagIgnoreLease != 0,
	}
}

func deleteRequest(op *kvapi.Op) *pb.DeleteRangeRequest {
	return &pb.DeleteRangeRequest{
		Key: []byte(op.Span.Key), RangeEnd: []byte(op.Span.End), PrevKv: op.Flags&kvapi.FlagPrevKV != 0,
	}
}

func txnRequest(op *kvapi.Op) *pb.TxnRequest {
	return &pb.TxnRequest{Compare: each(op.If, condition), Success: each(op.Then, part), Failure: each(op.Else, part)}
}

// each returns the list of the results of f.
func each[A, B any](list []A, f func(A) B) (all []B) {
	for _, a := range list {
		all = append(all, f(a))
	}
	return all
}

func condition(c kvapi.Compare) *pb.Compare {
	x := &pb.Compare{Key: []byte(c.Span.Key), RangeEnd: []byte(c.Span.End),
		Target: pb.Compare_CompareTarget(c.Target), Result: pb.Compare_CompareResult(c.Result)}
	switch c.Target {
	case kvapi.CompareVersion:
		x.TargetUnion = &pb.Compare_Version{Version: c.Number}
	case kvapi.CompareCreate:
		x.TargetUnion = &pb.Compare_CreateRevision{CreateRevision: c.Number}
	case kvapi.CompareMod:
		x.TargetUnion = &pb.Compare_ModRevision{ModRevision: c.Number}
	case kvapi.CompareLease:
		x.TargetUnion = &pb.Compare_Lease{Lease: c.Number}
	default:
		x.TargetUnion = &pb.Compare_Value{Value: []byte(c.Value)}
	}
	return x
}

func part(op kvapi.Op) *pb.RequestOp {
	x := &pb.RequestOp{}
	switch op.Kind {
	case kvapi.Range:
		x.Request = &pb.RequestOp_RequestRange{RequestRange: rangeRequest(&op)}
	case kvapi.Put:
		x.Request = &pb.RequestOp_RequestPut{RequestPut: putRequest(&op)}
	case kvapi.DeleteRange:
		x.Request = &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: deleteRequest(&op)}
	default:
		x.Request = &pb.RequestOp_RequestTxn{RequestTxn: txnRequest(&op)}
	}
	return x
}

func watchRequest(op *kvapi.Op) *pb.WatchRequest {
	x, id := &pb.WatchRequest{}, int64(op.WatchID)
	switch op.Kind {
	case kvapi.ProgressRequest:
		x.RequestUnion = &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}
	case kvapi.CancelWatch:
		x.RequestUnion = &pb.WatchRequest_CancelRequest{CancelRequest: &pb.WatchCancelRequest{WatchId: id}}
	default:
		create := &pb.WatchCreateRequest{
			Key: []byte(op.Span.Key), RangeEnd: []byte(op.Span.End), StartRevision: int64(op.Revision), WatchId: id,
			PrevKv: op.Flags&kvapi.FlagPrevKV != 0, Fragment: op.Flags&kvapi.FlagFragment != 0,
			ProgressNotify: op.Flags&kvapi.FlagProgress != 0,
		}
		for filter, flag := range []kvapi.Flags{kvapi.FlagNoPut, kvapi.FlagNoDelete} {
			if op.Flags&flag != 0 {
				create.Filters = append(create.Filters, pb.WatchCreateRequest_FilterType(filter))
			}
		}
		x.RequestUnion = &pb.WatchRequest_CreateRequest{CreateRequest: create}
	}
	return x
}

// response is any response of etcd.
type response interface{ GetHeader() *pb.ResponseHeader }

func resultOf(response response) (x kvapi.Result) {
	switch r := response.(type) {
	case *pb.RangeResponse:
		x.KVs, x.More, x.Count = each(r.Kvs, keyValueOf), r.More, r.Count
	case *pb.PutResponse:
		if r.PrevKv != nil {
			x.Prev = append(x.Prev, keyValueOf(r.PrevKv))
		}
	case *pb.DeleteRangeResponse:
		x.Deleted, x.Prev = r.Deleted, each(r.PrevKvs, keyValueOf)
	case *pb.TxnResponse:
		x.Succeeded, x.Responses = r.Succeeded, each(r.Responses, resultOfPart)
	case *pb.HashKVResponse:
		x.Hash, x.Compacted = uint64(r.Hash), kvapi.Revision(max(0, r.CompactRevision))
	case *pb.LeaseGrantResponse:
		x.Lease, x.TTL = kvapi.LeaseID(r.ID), kvapi.Seconds(r.TTL)
	case *pb.LeaseKeepAliveResponse:
		x.Lease, x.TTL = kvapi.LeaseID(r.ID), kvapi.Seconds(r.TTL)
	case *pb.LeaseTimeToLiveResponse:
		x.Lease, x.TTL, x.GrantedTTL = kvapi.LeaseID(r.ID), kvapi.Seconds(r.TTL), kvapi.Seconds(r.GrantedTTL)
		x.Keys = each(r.Keys, func(key []byte) string { return string(key) })
	case *pb.LeaseLeasesResponse:
		x.Leases = each(r.Leases, func(l *pb.LeaseStatus) kvapi.LeaseID { return kvapi.LeaseID(l.ID) })
	}
	return x
}

func resultOfPart(part *pb.ResponseOp) kvapi.Result {
	switch r := part.Response.(type) {
	case *pb.ResponseOp_ResponseRange:
		return resultOf(r.ResponseRange)
	case *pb.ResponseOp_ResponsePut:
		return resultOf(r.ResponsePut)
	case *pb.ResponseOp_ResponseDeleteRange:
		return resultOf(r.ResponseDeleteRange)
	}
	return resultOf(part.GetResponseTxn())
}

func keyValueOf(kv *mvccpb.KeyValue) kvapi.KeyValue {
	return kvapi.KeyValue{
		Key: string(kv.Key), Value: string(kv.Value), Version: kv.Version, Lease: kvapi.LeaseID(kv.Lease),
		CreateRevision: kvapi.Revision(kv.CreateRevision), ModRevision: kvapi.Revision(kv.ModRevision),
	}
}

func watchResponseOf(m *pb.WatchResponse) *kvapi.WatchResponse {
	return &kvapi.WatchResponse{
		Header: kvapi.Header{Revision: kvapi.Revision(m.Header.Revision)}, WatchID: kvapi.WatchID(m.WatchId),
		Created: m.Created, Canceled: m.Canceled, Fragment: m.Fragment, Compacted: kvapi.Revision(m.CompactRevision),
		Events: each(m.Events, func(e *mvccpb.Event) kvapi.Event {
			x := kvapi.Event{Type: kvapi.EventType(e.Type), KV: keyValueOf(e.Kv)}
			if e.PrevKv != nil {
				x.Prev = new(keyValueOf(e.PrevKv))
			}
			return x
		}),
	}
}
