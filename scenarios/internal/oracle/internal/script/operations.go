package script

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"schism/raft/kvapi"
	"schism/scenarios/internal/clients/calls"
	"schism/sim/words"
	"schism/zab/zkapi"
)

// The operations that the recorder's clients can perform, and whose answers are compared.
var (
	etcdKinds = []kvapi.OpKind{kvapi.Range, kvapi.Put, kvapi.DeleteRange, kvapi.Txn, kvapi.LeaseGrant,
		kvapi.LeaseRevoke, kvapi.LeaseKeepAlive, kvapi.Watch, kvapi.MemberAdd, kvapi.MemberRemove, kvapi.MemberPromote,
		kvapi.MemberList, kvapi.MoveLeader}
	zooKeeperKinds = []zkapi.OpKind{zkapi.Create, zkapi.SetData, zkapi.Delete, zkapi.GetData, zkapi.Exists,
		zkapi.GetChildren, zkapi.Sync, zkapi.AddWatch, zkapi.Reconfig}
)

func (s Script) checkOperation(text string) error {
	if text == "" { // the line "end"
		return nil
	}

	if s.Scenario == Etcd {
		op, err := kvapi.ParseOp(text)
		if err == nil && !slices.Contains(etcdKinds, op.Kind) {
			return unplayable("its client lacks this operation")
		}
		return err
	}

	op, _, err := ZooKeeperRequest(text)
	switch {
	case err != nil:
		return err
	case !slices.Contains(zooKeeperKinds, op.Kind), op.Change != nil && op.Change.Members != nil:
		return unplayable("its client lacks this operation")
	case strings.HasPrefix(op.Path, "/zookeeper"):
		return unplayable("the data of this znode has another form in the model")
	}
	return nil
}

var memberChange = strings.NewReplacer("member-add node", "reconfig joining", "member-remove node", "reconfig leaving",
	" learner", ":observer")

var plainKey = regexp.MustCompile(`^\w+$`)

// ZooKeeperRequest returns the main request of a call. isCommon is set for "put x 1", "get x" and "delete x". Such a
// put creates a missing znode, and such a get follows a sync.
func ZooKeeperRequest(text string) (op zkapi.Op, isCommon bool, err error) {
	call, err := calls.Parse(text)
	switch {
	case err != nil:
		return op, false, err
	case strings.HasPrefix(text, "member-"):
		text = memberChange.Replace(text)
	case call.Verb == "":
	case !plainKey.MatchString(call.Key):
		return op, false, unplayable("its client escapes no keys")
	case call.Verb == calls.Put:
		text = "set /" + call.Key + " " + words.Quote(call.Value)
	default:
		text = call.Verb + " /" + call.Key
	}
	op, err = zkapi.ParseOp(text)
	return op, call.Verb != "", err
}

// The results that both stores have.
const (
	// Unanswered is the result of a call that its client has given up, after a timeout or a server's refusal to serve.
	Unanswered = "unanswered"
	// OK begins the result of each successful call.
	OK = "ok"
)

// EtcdResult returns the compared parts of an answer, such as "ok r3 x=1".
func EtcdResult(op *kvapi.Op, out *kvapi.Output) string {
	if out.Code != kvapi.OK {
		return out.Code.String()
	}

	switch op.Kind {
	case kvapi.Range, kvapi.Put, kvapi.DeleteRange, kvapi.Txn:
		return fmt.Sprintf("%s r%d%s", OK, out.Revision, etcdData(out.Result))
	case kvapi.MemberList:
		var members []string
		for _, m := range out.Members {
			name := m.Node.String()
			if m.Learner {
				name += ":learner"
			}
			members = append(members, name)
		}
		slices.Sort(members)
		return OK + " " + strings.Join(members, ",")
	}
	return OK
}

func etcdData(r kvapi.Result) (text string) {
	if r.Succeeded {
		text += " succeeded"
	}
	if r.Deleted > 0 {
		text += fmt.Sprintf(" deleted %d", r.Deleted)
	}
	for _, kv := range slices.Concat(r.KVs, r.Prev) {
		text += " " + kv.Key + "=" + kv.Value
	}
	for _, part := range r.Responses {
		text += etcdData(part)
	}
	return text
}

// EtcdEvent returns the compared parts of a watch event.
func EtcdEvent(e kvapi.Event) string {
	return fmt.Sprintf("%v r%d %s=%s", e.Type, e.KV.ModRevision, e.KV.Key, e.KV.Value)
}

// ZooKeeperResult returns the compared parts of an answer, such as "ok v0 /x=1". It lacks the zxids, since each new
// session takes one.
func ZooKeeperResult(op *zkapi.Op, out *zkapi.Output) string {
	if out.Code != zkapi.OK {
		return out.Code.String()
	}

	switch op.Kind {
	case zkapi.Create:
		return OK + " " + out.Path
	case zkapi.GetData:
		return fmt.Sprintf("%s v%d %s=%s", OK, out.Stat.Version, op.Path, out.Data)
	case zkapi.SetData, zkapi.Exists:
		return fmt.Sprintf("%s v%d", OK, out.Stat.Version)
	case zkapi.GetChildren:
		return fmt.Sprintf("%s %v", OK, slices.Sorted(slices.Values(out.Children)))
	}
	return OK
}

// ZooKeeperEvent returns the compared parts of a watch event.
func ZooKeeperEvent(e *zkapi.WatchEvent) string { return e.Type.String() + " " + e.Path }

// Write is the effect of a successful call on the data.
type Write struct {
	// Key is "" unless the call changes one known key. Value is "" for a delete.
	Key, Value string
	// MayVanish is set if the key ends with a lease or a session.
	MayVanish bool
	// IsOpaque is set if the call may change any key, as a transaction does.
	IsOpaque bool
}

// WriteOf returns the effect of an operation, and whether it needs a commit.
func (s Script) WriteOf(operation string) (w Write, isWrite bool) {
	if s.Scenario == ZooKeeper {
		op, _, _ := ZooKeeperRequest(operation)
		if !op.Mode.IsSequential() {
			w = Write{Key: op.Path, Value: op.Data, MayVanish: op.Mode != zkapi.Persistent}
		}
		return w, op.Writes()
	}

	op, _ := kvapi.ParseOp(operation)
	if op.Kind == kvapi.Txn || op.Span.End != "" {
		return Write{IsOpaque: true}, op.Writes()
	}
	return Write{Key: op.Span.Key, Value: op.Value, MayVanish: op.Lease != 0}, op.Writes()
}
