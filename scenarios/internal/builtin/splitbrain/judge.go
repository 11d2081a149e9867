package splitbrain

import (
	"cmp"
	"strconv"
	"strings"

	"schism/checker"
	"schism/raft/kvapi"
	"schism/sim"
	"schism/zab/zkapi"
)

// access is an operation of either store on one record. The empty value stands for a missing record.
type access struct {
	text, key string
	reads     bool
	// value is the result of a write. If requires is not nil, the write takes effect only on values that it accepts.
	value    string
	requires func(old string) bool
}

// String returns the operation in the words of its store.
func (a *access) String() string { return a.text }

// result is the value that a read returned, or else applied or rejected.
type result string

const (
	applied  result = "applied"
	rejected result = "rejected"
)

// reply is the answer to an access.
type reply struct {
	result result
	text   string
}

// String returns the answer in the words of its store.
func (r *reply) String() string { return r.text }

// Answer returns the answer to a successful operation of either store as all reports word it, and the server that gave
// it. It leaves out the revision or the zxid, which the introductory scenarios do not need.
func Answer(op *sim.Op) (text string, server sim.NodeID) {
	switch out := op.Output.(type) {
	case *kvapi.Output:
		text = op.Input.(*kvapi.Op).Answer(out)
		server = out.Server
	case *zkapi.Output:
		text = op.Input.(*zkapi.Op).Answer(out)
		server = out.Server
	}
	text, _, _ = strings.CutLast(text, " (") // the rest is the origin
	return text, server
}

func exists(value string) bool { return value != "" }

// describeRecord returns the state of a record as text.
func describeRecord(value string) string {
	needsQuotes := func(c rune) bool { return c <= ' ' || c > '~' || c == '"' || c == '\\' }
	switch {
	case value == "":
		return "no record"
	case value != noData && strings.ContainsFunc(value, needsQuotes):
		return strconv.QuoteToASCII(value)
	}
	return value
}

// records is the sequential specification of independent records.
var records = checker.Spec[string, access, reply]{
	Init:          func() string { return "" },
	Key:           func(a *access) string { return a.key },
	ReadOnly:      func(a *access) bool { return a.reads },
	DescribeState: describeRecord,
	Describe: func(a *access, r *reply) string {
		if r == nil {
			return a.text
		}
		return a.text + " -> " + r.String()
	},
	Step: func(old string, a *access, r *reply) (string, bool) {
		switch {
		case a.reads:
			return old, r == nil || string(r.result) == old
		case a.requires != nil && !a.requires(old):
			return old, r == nil || r.result == rejected
		}
		return a.value, r == nil || r.result == applied
	},
}

// Judge checks that the operations on single records are linearizable, by their values alone: unlike the stores' own
// checks, it ignores revisions and zxids. A ZooKeeper read counts together with the sync before it. Reads that may be
// stale, and writes with a lease or of ephemeral znodes, are left out.
func Judge(history []sim.Op, budget checker.Budget) checker.Report {
	var judged []sim.Op
	previous := map[sim.NodeID]sim.Op{}
	for _, op := range history {
		before := previous[op.Client]
		previous[op.Client] = op
		var a *access
		var r result
		switch in := op.Input.(type) {
		case *kvapi.Op:
			out, _ := op.Output.(*kvapi.Output)
			a, r = etcdAccess(in, cmp.Or(out, &kvapi.Output{}))
		case *zkapi.Op:
			if in.Kind == zkapi.GetData {
				if sync, ok := before.Input.(*zkapi.Op); !ok || sync.Kind != zkapi.Sync || before.Outcome != sim.OK {
					continue
				}
				op.Call, op.CallSeq = before.Call, before.CallSeq
			}
			out, _ := op.Output.(*zkapi.Output)
			a, r = zooKeeperAccess(in, cmp.Or(out, &zkapi.Output{}))
		}
		if a == nil {
			continue
		}
		var output any
		if op.Outcome == sim.OK {
			text, _ := Answer(&op)
			output = &reply{result: r, text: text}
		}
		op.Input = a
		op.Output = output
		judged = append(judged, op)
	}
	return checker.Judge(&records, judged, budget)
}

// CanJudge reports whether a history has only plain operations on single records. A script may have others, such as a
// range or a transaction, whose effects [Judge] would miss or misread.
func CanJudge(history []sim.Op) bool {
	for _, op := range history {
		switch in := op.Input.(type) {
		case *kvapi.Op:
			isPlain := in.Kind == kvapi.Range || in.Kind == kvapi.Put || in.Kind == kvapi.DeleteRange
			hasOptions := in.Flags&^kvapi.FlagSerializable != 0 || in.Bounds != kvapi.Bounds{}
			if !isPlain || hasOptions || in.Span.End != "" || in.Lease != 0 {
				return false
			}
		case *zkapi.Op:
			isUnconditional := (in.Kind == zkapi.SetData || in.Kind == zkapi.Delete) && in.Version == zkapi.AnyVersion
			isPlain := in.Kind == zkapi.Create && in.Mode == zkapi.Persistent || isUnconditional || !in.Kind.Writes()
			if !isPlain || strings.Count(in.Path, "/") > 1 { // a znode below another one depends on its parent
				return false
			}
		}
	}
	return true
}

// etcdAccess translates an operation of etcd. It returns nil for one that is not judged.
func etcdAccess(in *kvapi.Op, out *kvapi.Output) (*access, result) {
	a := &access{text: in.String(), key: in.Span.Key, value: in.Value}
	switch {
	case out.Code != kvapi.OK:
	case in.Kind == kvapi.Range && !in.Serializable() && in.Revision == 0:
		if a.reads = true; len(out.KVs) == 0 {
			return a, ""
		}
		return a, result(out.KVs[0].Value)
	case in.Kind == kvapi.Put && in.Lease == 0:
		return a, applied
	case in.Kind == kvapi.DeleteRange:
		a.requires = exists
		return a, appliedIf(out.Deleted > 0)
	case in.Kind == kvapi.Txn && len(in.If) == 1 && len(in.Then) == 1: // a compare-and-swap
		a.key, a.value = in.Then[0].Span.Key, in.Then[0].Value
		a.requires = func(old string) bool { return old == in.If[0].Value }
		return a, appliedIf(out.Succeeded)
	}
	return nil, ""
}

// noData is the value of a znode that exists and is empty.
const noData = `""`

// zooKeeperAccess translates an operation of ZooKeeper. It returns nil for one that is not judged.
func zooKeeperAccess(in *zkapi.Op, out *zkapi.Output) (*access, result) {
	a := &access{text: in.String(), key: in.Path, value: cmp.Or(in.Data, noData), requires: exists}
	found := out.Code == zkapi.OK
	switch {
	case in.Kind == zkapi.Create && in.Mode == zkapi.Persistent && (found || out.Code == zkapi.NodeExists):
		a.requires = func(old string) bool { return !exists(old) }
		return a, appliedIf(found)
	case !found && out.Code != zkapi.NoNode:
	case in.Kind == zkapi.GetData:
		a.reads, a.text = true, "sync, "+a.text
		if !found {
			return a, ""
		}
		return a, result(cmp.Or(out.Data, noData))
	case in.Kind == zkapi.Delete:
		a.value = ""
		return a, appliedIf(found)
	case in.Kind == zkapi.SetData:
		return a, appliedIf(found)
	}
	return nil, ""
}

func appliedIf(ok bool) result {
	if ok {
		return applied
	}
	return rejected
}
