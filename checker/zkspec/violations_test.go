package zkspec_test

import (
	"errors"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/internal/raised"
	"schism/checker/zkspec"
	"schism/sim"
	"schism/sim/simtest"
	"schism/zab/zkapi"
)

// violationExample holds the findings in a small example, of which one must have the ID id and contain text. Where
// several checks share an ID, the text identifies the check.
type violationExample struct {
	id, text string
	found    []error
}

func findings(reports ...checker.Report) (found []error) {
	for _, r := range reports {
		if v := r.Violation(); v != nil {
			found = append(found, v)
		}
	}
	return found
}

func orderExamples(t *testing.T) []violationExample {
	history := func(acts ...act) []sim.Op { return historyOf(t, acts) }
	judge := func(acts ...act) []error { return findings(zkspec.Judge(history(acts...), checker.DefaultBudget)...) }
	create := act{1, 3, 4, "create /x 1", made(2, "/x", 1, 0)}
	absent := act{2, 5, 6, "get /x", says(2, zkapi.NoNode)}
	synced := func(read string) []error {
		sync := act{2, 5, 6, "sync /", says(1, zkapi.OK)}
		return findings(zkspec.JudgeStrictSync(history(create, sync, act{2, 7, 8, read, says(1, zkapi.NoNode)})))
	}
	overtaken := history(act{1, 1, 0, "set /y a", nil}, create,
		act{2, 5, 6, "get /y", with(shows(3, zkapi.Stat{Mzxid: 3}), "a")})
	outlived := history(act{1, 1, 2, "create /x 1 ephemeral", made(1, "/x", 1, 7)},
		act{1, 3, 4, "create /y 1 ephemeral", made(3, "/y", 1, 8)},
		act{2, 5, 6, "exists /x", shows(3, zkapi.Stat{EphemeralOwner: 7})})

	return []violationExample{
		{zkspec.ZxidOrder, "no higher zxid", judge(create, act{2, 5, 6, "create /y 1", made(1, "/y", 1, 0)})},
		{zkspec.ZxidOrder, "has the zxid of", judge(create, act{2, 3, 4, "create /y 1", made(2, "/y", 1, 0)})},
		{zkspec.SessionOrder, "", judge(create, act{1, 5, 6, "get /x", says(1, zkapi.NoNode)})},
		{zkspec.LinearizableWrites, "", judge(create, act{2, 5, 6, "create /x 1", made(3, "/x", 1, 0)})},
		{zkspec.OrderedSequential, "", judge(create, absent)},
		{zkspec.OrderedSequential, "no lower zxid", judge(act{2, 1, 2, "get /y", says(2, zkapi.NoNode)}, create)},
		{zkspec.StrictSync, "and misses", synced("get /x")},
		{zkspec.StrictSync, "its server is behind", synced("get /y")},
		{zkspec.SameTree, "", findings(zkspec.JudgeSameTree(history(create, absent)))},
		{zkspec.Durable, "", findings(zkspec.JudgeDurable(history(create), tail{}))},
		{zkspec.ClientOrder, "", findings(zkspec.JudgeClientOrder(overtaken))},
		{zkspec.SessionEnd, "", findings(zkspec.JudgeSessionEnd(outlived))},
	}
}

func queueExamples(t *testing.T) []violationExample {
	const put, item = "create /q/i- 1 persistent-sequential", "/q/i-0000000000"
	afterPut := func(acts ...act) []error {
		first := act{1, 1, 2, put, made(1, item, 1, 0)}
		return findings(zkspec.JudgeQueue(historyOf(t, slices.Insert(acts, 0, first)), "/q"))
	}
	take := act{1, 3, 4, "delete " + item, says(2, zkapi.OK)}

	return []violationExample{
		{zkspec.QueueTwice, "", afterPut(take, act{2, 5, 6, take.op, says(3, zkapi.OK)})},
		{zkspec.QueueLost, "", afterPut(act{1, 3, 4, "children /q", says(1, zkapi.OK)})},
		{zkspec.QueueOrder, "", afterPut(act{1, 3, 4, put, made(2, item, 1, 0)})},
	}
}

func reconfigExamples(t *testing.T) []violationExample {
	reconfig := func(code zkapi.Code, members ...zkapi.Member) []error {
		history := historyOf(t, []act{{1, 1, 2, "reconfig members n1", says(1, code)}})
		history[0].Input.(*zkapi.Op).Change.Members = members
		return findings(zkspec.JudgeReconfigs(history, []sim.NodeID{1, 2}))
	}
	n1 := zkapi.Member{Server: 1}

	return []violationExample{
		{zkspec.ReconfigArguments, "is sound", reconfig(zkapi.BadArguments, n1, zkapi.Member{Server: 2})},
		{zkspec.ReconfigArguments, "no server n3", reconfig(zkapi.OK, n1, zkapi.Member{Server: 3})},
		{zkspec.ReconfigArguments, "named twice", reconfig(zkapi.OK, n1, n1)},
		{zkspec.ReconfigArguments, "has a vote", reconfig(zkapi.OK, zkapi.Member{Server: 1, Observer: true})},
		{zkspec.ReconfigArguments, "a group", reconfig(zkapi.OK, n1, zkapi.Member{Server: 2, Group: 1, Weight: 1})},
	}
}

func nodeExamples(t *testing.T) []violationExample {
	// lifetimes judges transactions that are committed ten seconds apart.
	lifetimes := func(deltas ...zkapi.Delta) []error {
		var commits zkspec.Commits
		for i, delta := range deltas {
			at := time.Duration(i) * 10 * time.Second
			txn := &zkapi.Txn{Time: zkapi.Millis(at.Milliseconds()), Delta: delta}
			commits.Add(1<<32+zkapi.Zxid(i+1), txn, sim.Time(at))
		}
		return findings(zkspec.JudgeLifetimes(&commits, time.Second, 0, 0))
	}
	create := func(path string, owner zkapi.SessionID) zkapi.Delta {
		return zkapi.Delta{Kind: zkapi.CreateTxn, Path: path, Owner: owner}
	}
	readOnly := create("/x", 0)
	readOnly.ACL = []zkapi.ACL{{Identity: zkapi.Anyone, Perms: zkapi.PermRead}}
	overwritten := historyOf(t, []act{
		{1, 1, 2, "create /x 1 acl world:anyone:r", made(1, "/x", 1, 0)},
		{1, 3, 4, "set /x 2", says(2, zkapi.OK)},
	})

	return []violationExample{
		{zkspec.NodeEarly, "", lifetimes(create("/x", 0), zkapi.Delta{Kind: zkapi.DeleteTxn, Path: "/x"})},
		{zkspec.NodeLate, "", lifetimes(create("/t", zkapi.TTLOwner(3000)), create("/x", 0), create("/y", 0))},
		{zkspec.Access, "", findings(zkspec.JudgeAccess(overwritten, zkspec.CommitsOf(readOnly)))},
	}
}

func conversationExamples(t *testing.T) []violationExample {
	// converse lets a server receive and send the messages in turn, on one channel.
	converse := func(messages ...sim.Message) (found []error) {
		var c zkspec.Conversations
		for pair := range slices.Chunk(messages, 2) {
			found = append(found, c.Observe(sim.View{}, &sim.StepInfo{
				Node:    sim.Server(1),
				Event:   &sim.Event{Kind: sim.Receive, Chan: 1, Msg: pair[0]},
				Effects: []sim.Effect{{Kind: sim.EffectSendOn, Chan: 1, Msg: pair[1]}},
			}))
		}
		return found
	}
	request := func(op string) sim.Message { return &zkapi.Request{Op: *parse(t, op)} }
	reply := func(z zkapi.Zxid) sim.Message { return &zkapi.Reply{Out: *says(z, zkapi.OK)} }
	connect := &zkapi.ConnectRequest{Session: 7}
	accept := &zkapi.ConnectResponse{Session: 7, Password: 1}

	return []violationExample{
		{zkspec.SessionRefused, "wrong password", converse(&zkapi.ConnectRequest{}, accept, connect, accept)},
		{zkspec.SessionRefused, "keeps the connection", converse(connect, &zkapi.ConnectResponse{})},
		{zkspec.ReplyOrder, "out of turn", converse(request("get /x"), &zkapi.Reply{Xid: 2})},
		{zkspec.ReplyOrder, "no client may make", converse(request("check /x"), reply(1))},
		{zkspec.ReplyOrder, "the request before", converse(request("get /x"), reply(2), request("get /x"), reply(1))},
	}
}

func expiryExamples() []violationExample {
	// after opens a session with a timeout of 4 s. After the delay, the leader gets an event and proposes txns.
	after := func(delay time.Duration, ev sim.Event, txns ...*zkapi.Txn) []error {
		idle := func(id sim.NodeID) sim.Machine { return simtest.Puppet(id) }
		w := sim.NewWorld(sim.Config{Servers: 1, NewServer: idle, Chooser: sim.NewSeeded(1), Limit: sim.Time(delay)})
		w.Run()
		leader := &proposer{reign: 1, leads: true, log: []*zkapi.Txn{{}}}
		e := zkspec.NewExpiry(func(sim.Machine) zkspec.Proposer { return leader })
		step := func(n sim.NodeID, at time.Duration, ev sim.Event, txns ...*zkapi.Txn) error {
			leader.log = append(leader.log, txns...)
			return e.Observe(w.View(), &sim.StepInfo{Node: n, At: sim.Time(at), Event: &ev})
		}

		open := &zkapi.Txn{Session: 7, Delta: zkapi.Delta{Kind: zkapi.CreateSessionTxn, Timeout: 4000}}
		return []error{
			step(sim.Server(1), 0, sim.Event{Kind: sim.Start}),
			step(sim.Server(1), 0, sim.Event{Kind: sim.Receive}, open),
			step(sim.Client(1), 0, sim.Event{Kind: sim.Receive, Msg: &zkapi.ConnectResponse{Session: 7}}),
			step(sim.Server(1), delay, ev, txns...),
		}
	}
	expire := &zkapi.Txn{Session: 7, Delta: zkapi.Delta{Kind: zkapi.CloseSessionTxn}}
	tick := sim.Event{Kind: sim.Timeout}
	ping := sim.Event{Kind: sim.Receive, From: sim.Client(1)}

	return []violationExample{
		{zkspec.SessionEarly, "silent for", after(time.Second, tick, expire)},
		{zkspec.SessionEarly, "has heard", after(time.Minute, ping, expire)},
		{zkspec.SessionLate, "", after(time.Minute, tick)},
	}
}

func TestEveryViolationHasAnExample(t *testing.T) {
	var shown []string
	for _, story := range eventStories { // TestEventsAreComplete plays them.
		shown = append(shown, story.finds)
	}

	examples := slices.Concat(orderExamples(t), queueExamples(t), reconfigExamples(t), nodeExamples(t),
		conversationExamples(t), expiryExamples())
	for _, example := range examples {
		shown = append(shown, example.id)
		t.Run(path.Join(example.id, example.text), func(t *testing.T) {
			matches := func(err error) bool {
				var v *sim.Violation
				return errors.As(err, &v) && v.ID == example.id && strings.Contains(v.Detail, example.text)
			}
			if !slices.ContainsFunc(example.found, matches) {
				t.Errorf("got %v", example.found)
			}
		})
	}

	missing, err := raised.Except(os.DirFS("."), shown)
	if err != nil {
		t.Fatal(err)
	}
	for _, id := range missing {
		t.Errorf("%s has no example", id)
	}
}
