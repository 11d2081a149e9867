package oracle

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/raft/kvapi"
	"schism/sim"
)

// EtcdMember is a connection to a member of etcd, real or simulated, with one stream for watches.
type EtcdMember interface {
	// Call returns the answer to a request that is not about watches. With an error code, it may have no header.
	Call(op *kvapi.Op) (kvapi.Output, error)
	// Send sends a request over the stream, and returns once the member has handled it.
	Send(op *kvapi.Op) error
	// Receive returns the next message of the stream, or [ErrSilent] if none comes within wait.
	Receive(wait time.Duration) (*kvapi.WatchResponse, error)
	// Close ends the connection, and a member that was started for it.
	Close()
}

// The settings of both sides that are not etcd's defaults: the quota in bytes, and the election timeout of three
// members, which leaves a leader that is cut off the time for all requests of a table.
const (
	EtcdQuota        = 2_500_000
	EtcdTrioElection = 10 * time.Second
)

// Etcd returns the store over Raft beside etcd, of which start starts a new single member.
func Etcd(start func() (EtcdMember, error)) Service {
	return Service{
		Name: "etcd", Draw: drawEtcd,
		Simulated: func(l List) (Transcript, error) { return playEtcd(SimulatedEtcd(), l, nil) },
		Real: func(l List, expected []Answer) (Transcript, error) {
			m, err := start()
			if err != nil {
				return Transcript{}, err
			}
			return playEtcd(m, l, expected)
		},
	}
}

// etcdPlay is a list that is being played.
type etcdPlay struct {
	member  EtcdMember
	history []sim.Op
	told    []kvspec.Told
	// header is that of the last answer. Its index counts the writes, since etcd does not show positions in its log.
	header kvapi.Header
}

// How long a play waits for an event that is expected, and at its end for one that is not.
const expectedWait, lastWait = 10 * time.Second, 150 * time.Millisecond

// playEtcd plays a list, and closes m.
func playEtcd(m EtcdMember, l List, expected []Answer) (t Transcript, err error) {
	defer m.Close()
	p := etcdPlay{member: m, header: kvapi.Header{Revision: kvapi.FirstRevision, Term: 1, Server: 1}}
	for i, step := range l {
		op, err := kvapi.ParseOp(expand(step))
		if err != nil {
			return t, err
		}
		reply, err := p.do(&op)
		if err != nil {
			return t, fmt.Errorf("%s: %w", step, err)
		}
		events, wait := 0, time.Duration(0)
		if expected != nil {
			events = len(expected[i].Events)
		}
		if i == len(l)-1 {
			wait = lastWait
		}
		t.Answers = append(t.Answers, Answer{brief(reply), p.events(events, wait)})
	}
	t.Reports = p.judge()
	return t, nil
}

// onStream reports whether op is about watches.
func onStream(op *kvapi.Op) bool { return op.Kind >= kvapi.Watch && op.Kind <= kvapi.ProgressRequest }

// do performs an operation, and returns its reply as text.
func (p *etcdPlay) do(op *kvapi.Op) (reply string, err error) {
	out := &kvapi.Output{}
	p.history = append(p.history, sequential(len(p.history), sim.Client(1), op, out))
	if onStream(op) {
		return "sent", p.member.Send(op)
	}
	if *out, err = p.member.Call(op); err != nil {
		return "", err
	}
	reply = out.Code.String()
	if out.Code == kvapi.OK && op.Kind != kvapi.MemberAdd { // etcd's answers about members have no revision
		p.header.Revision = out.Revision
		reply = fmt.Sprintf("r%d%s", out.Revision, describeResult(out.Result))
	}
	p.header.Index += sim.Bit(op.Writes())
	out.Header = p.header
	return reply, nil
}

// events returns the messages of watches: at least the expected number if so many come, and all that come within wait.
// Those of one watch keep their order; how servers group events into messages is left out.
func (p *etcdPlay) events(expected int, wait time.Duration) (lines []string) {
	var all []*kvapi.WatchResponse
	for {
		next := wait
		if expected > 0 {
			next = expectedWait
		}
		m, err := p.member.Receive(next)
		if err != nil {
			break
		}
		all, expected = append(all, m), expected-max(1, len(m.Events))
		p.told = append(p.told, kvspec.Told{Client: sim.Client(1), Seq: uint64(3 * len(p.history)), Response: m})
	}
	slices.SortStableFunc(all, func(a, b *kvapi.WatchResponse) int { return cmp.Compare(a.WatchID, b.WatchID) })
	for _, m := range all {
		lines = append(lines, describeWatch(m)...)
	}
	return lines
}

// judge returns the reports of kvspec.
func (p *etcdPlay) judge() []checker.Report {
	reports := append(kvspec.Judge(p.history, checker.DefaultBudget), kvspec.JudgeLeases(p.history, nil, 0)...)
	if log, ok := kvspec.LogOf(p.history, p.told, checker.DefaultBudget); ok { // else one of the reports fails
		reports = append(reports, kvspec.JudgeWatches(log, p.history, p.told, 0)...)
	}
	return append(reports, kvspec.JudgeHashes(p.history))
}

// etcdRequests are the rows of [EtcdTable].
var etcdRequests = []string{
	"get a serializable", "txn {version a > 0} then {} else {}", "txn {} then {get a serializable} else {}",
	"leases", "hash", "lease-keep-alive lease 1", "lease-ttl lease 1", "watch b id 1", "watch b id 1 require-leader",
	"get a", "txn {version a > 0} then {get a} else {}", "put a 2",
}

// EtcdTable returns a table of the requests that a member answers with and without a quorum.
func EtcdTable(t Trio[EtcdMember]) (string, error) {
	if _, err := playEtcd(t.Leader(), List{"put a 1", "lease-grant lease 1 ttl 900"}, nil); err != nil {
		return "", err
	}
	return t.table(etcdRequests, func(m EtcdMember, request string) func() string {
		return func() string {
			defer m.Close()
			op, err := kvapi.ParseOp(request)
			if err != nil {
				return err.Error()
			}
			if !onStream(&op) {
				if out, err := m.Call(&op); err == nil && out.Code.Answered() {
					return out.Code.String()
				}
			} else if m.Send(&op) == nil {
				if r, err := m.Receive(patience); err == nil && r.Created {
					return "created"
				}
			}
			return unserved
		}
	}), nil
}
