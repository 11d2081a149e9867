package record

import (
	"slices"
	"strconv"
	"strings"

	"schism/checker/model"
)

// etcdRequest returns a request in a report of etcd's robustness tests. The field named as its type has the rest.
func etcdRequest(v *value) (*model.Request, error) {
	e := &model.EtcdRequest{Do: v.field("type").String()}
	body := v.field(e.Do)
	if body == nil || body.kind != kindMap {
		return nil, wrong(v.line, "want the field %s of a request to etcd, in %s", quote(e.Do), v.excerpt())
	}
	switch e.Do {
	case "range":
		e.Then, e.Revision = []model.EtcdOp{etcdRange(body)}, max(0, integer(body, "revision"))
	case "txn":
		for _, c := range list(body, "conditions") {
			e.Conditions = append(e.Conditions, model.EtcdCondition{Key: text(&c, "key"),
				Revision: integer(&c, "expectedrevision"), Version: integer(&c, "expectedversion")})
		}
		e.Then, e.Else = etcdOps(list(body, "operationsonsuccess")), etcdOps(list(body, "operationsonfailure"))
	case "leaseGrant", "leaseRevoke":
		e.Lease = integer(body, "leaseid")
	case "compact":
		e.Compact = integer(body, "revision")
	case "defragment":
	default:
		return nil, wrong(v.line, "unknown request to etcd: %s", quote(e.Do))
	}
	for _, op := range slices.Concat(e.Then, e.Else) {
		if op.Do != "range" && op.Do != "put" && op.Do != "delete" {
			return nil, wrong(v.line, "unknown operation in a transaction of etcd: %s", quote(op.Do))
		}
	}
	return &model.Request{Do: "etcd", Etcd: e}, nil
}

// etcdOps returns the operations of a transaction.
func etcdOps(all []value) (ops []model.EtcdOp) {
	for i := range all {
		do := strings.TrimSuffix(text(&all[i], "type"), "-operation")
		body := all[i].field(do)
		op := etcdRange(body)
		if do != "range" {
			op = model.EtcdOp{Do: do, Key: text(body, "key"), Value: etcdValue(body), Lease: integer(body, "leaseid")}
		}
		ops = append(ops, op)
	}
	return ops
}

// etcdRange returns a read of keys.
func etcdRange(v *value) model.EtcdOp {
	return model.EtcdOp{Do: "range", Key: text(v, "start"), End: text(v, "end"), Limit: integer(v, "limit"),
		KeysOnly: flag(v, "keysonly")}
}

// etcdReplyLost reports whether the output v leaves the outcome of its request unknown.
func etcdReplyLost(v *value) bool {
	return v.empty() || text(v, "error") != "" || flag(v, "persisted") || flag(v, "partialresponse")
}

// etcdReply returns the reply to a request. Replies without results of operations have none.
func etcdReply(v *value) *model.Reply {
	e := &model.EtcdReply{Revision: integer(v, "revision"), Refusal: text(v, "clienterror")}
	if r := v.field("range"); r != nil && r.kind == kindMap {
		e.Results = []model.EtcdResult{etcdResult(r)}
	}
	if txn := v.field("txn"); txn != nil && txn.kind == kindMap {
		e.Failed = flag(txn, "failure")
		for _, r := range list(txn, "results") {
			e.Results = append(e.Results, etcdResult(&r))
		}
	}
	return &model.Reply{Etcd: e}
}

// etcdResult returns the result of an operation.
func etcdResult(v *value) model.EtcdResult {
	r := model.EtcdResult{Count: integer(v, "count"), Deleted: integer(v, "deleted")}
	for _, k := range list(v, "kvs") {
		r.Keys = append(r.Keys, etcdKey(text(&k, "key"), &k))
	}
	return r
}

// etcdKey returns a key with the value, the revision and the version in v.
func etcdKey(key string, v *value) model.EtcdKey {
	return model.EtcdKey{Key: key, Value: etcdValue(v), Revision: integer(v, "modrevision"),
		Version: integer(v, "version")}
}

// etcdValue returns the value in v. Reports have only the hash of a long value.
func etcdValue(v *value) string {
	body := v.field("value")
	if hash := integer(body, "hash"); hash != 0 {
		return "#" + strconv.FormatInt(hash, 10)
	}
	return text(body, "value")
}

// text returns a field as text, "" if there is none.
func text(v *value, name string) string { return v.field(name).String() }

// flag reports whether a field is true.
func flag(v *value, name string) bool { return text(v, name) == "true" }

// integer returns a field as a number, 0 if it is none.
func integer(v *value, name string) int64 {
	n, _ := strconv.ParseInt(text(v, name), 10, 64)
	return n
}

// list returns the elements of a field.
func list(v *value, name string) []value {
	if f := v.field(name); f != nil && f.kind == kindList {
		return f.items
	}
	return nil
}
