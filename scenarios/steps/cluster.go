package steps

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// ErrUnknown is in the error of an operation whose outcome is unknown, as after a timeout. Such a write may still take
// effect, even much later.
var ErrUnknown = errors.New("the outcome is unknown")

// Cluster is a running system. Use it from the test, its cleanups, and the subtests and goroutines for which it waits.
// A step panics if another goroutine is in a step; see [Cluster.Go] for overlapping operations.
//
// A step that the system cannot take, such as Delete in a store without deletes, ends the test with the reason.
//
// The limits of all waits, such as 30 s, grow with the time scale of the system. The network of the scenario calm loses
// 1 % of its messages, so even without a fault, a test should not count on a single message.
type Cluster struct {
	run *run
	// server and client are the arguments of At and By, or 0.
	server, client sim.NodeID
}

// Put sets a key to a value. Both may be any text except "", as far as the clients of a program can carry it exactly.
func (c *Cluster) Put(key, value string) error {
	c.run.t.Helper()
	_, err := c.call(calls.Spell(calls.Put, key, value))
	return err
}

// Get returns the value of a key, or "" if it has none.
func (c *Cluster) Get(key string) (string, error) {
	c.run.t.Helper()
	return c.call(calls.Spell(calls.Get, key))
}

// Delete removes a key, which need not exist.
func (c *Cluster) Delete(key string) error {
	c.run.t.Helper()
	_, err := c.call(calls.Spell(calls.Delete, key))
	return err
}

// Do calls one of the system's own operations, as the workload of a case spells it, and returns the text of the answer:
//
//	c.Do("create /lock me ephemeral")
//
// The plain forms "put x 1", "get x" and "delete x" are Put, Get and Delete, so only the second returns a text. A watch
// returns with its server's answer, and then sees every later write; [Cluster.OnMessage] shows its events.
//
// Do and "call" refuse set-watches, open-session and lease-checkpoint, which clients and servers send by themselves.
// They also refuse a transaction that puts a key and deletes an open-ended range with it: no check can judge that.
func (c *Cluster) Do(operation string) (string, error) {
	c.run.t.Helper()
	return c.call(operation)
}

// Call is [Cluster.Do], but returns the server's reply itself, with its versions and revisions. O is *kvapi.Output for
// the built-in Raft, *zkapi.Output for ZAB, and otherwise the type O of the system's ServiceOf. With another type, Call
// ends the test.
//
// A reply that is an error of the store, such as a bad version, comes together with that error. Without an answer, as
// after a timeout or a refusal, Call returns the zero O and an error. Of an operation with several requests, such as
// "put x 1" on ZAB, it returns the last reply.
//
// The test may keep the reply, but must not change it, since the server may share its memory.
func Call[O any](c *Cluster, operation string) (O, error) {
	c.run.t.Helper()
	o, err := c.perform(operation)
	reply, ok := o.Output.(O)
	if !ok && o.Output != nil {
		c.run.t.Fatalf("the reply to %q has the type %T, not %v", operation, o.Output, reflect.TypeFor[O]())
	}
	return reply, err
}

// At returns the same cluster, but its operations go to the given server and to no other. A refusal or a redirect to
// another server ends the operation, and the error quotes that reply if it has a text. A watch can still move to
// another server, for example with its session in ZAB; the run then has a notice.
//
// By default, a client asks the leader first, and moves on to other servers as it does in a hunt. If no server shows
// that it leads, a client that has had a timeout begins its next operation at another server.
func (c *Cluster) At(server sim.NodeID) *Cluster {
	c.run.t.Helper()
	if server == 0 {
		c.run.t.Fatal("At " + gotNoServer)
	}
	return &Cluster{c.run, server, c.client}
}

const gotNoServer = "has got no server; Leader returns 0 if no server leads a quorum"

// By returns the same cluster, but the given client calls its operations, such as sim.Client(2). By default, the first
// idle client does.
func (c *Cluster) By(client sim.NodeID) *Cluster { return &Cluster{c.run, c.server, client} }

// Go runs f beside the test's further steps, so that their operations overlap. It returns a function that waits for the
// end of f. The order is deterministic: f and the test take turns whenever one of them waits for the cluster.
//
// Each open operation needs one of the scenario's clients. If all are busy, the next operation waits.
//
// Only one of f and the test runs at any time, so they must not wait for each other with a channel or a lock.
func (c *Cluster) Go(f func()) (wait func()) {
	c.run.t.Helper()
	defer c.run.enter()()
	task := c.run.spawn(f)
	return func() {
		c.run.t.Helper()
		defer c.run.enter()()
		c.run.await(condition{deadline: sim.Never, joins: task})
	}
}

// Must ends the test if err is not nil.
func (c *Cluster) Must(err error) {
	c.run.t.Helper()
	if err != nil {
		c.run.t.Fatal(err)
	}
}

// Want ends the test unless a key has the given value, which is "" for none. It repeats a Get that fails, for up to
// 30 s, but never one that has returned another value. So it also hides the error SessionExpired, which a client of
// zookeeper/defaults returns once after each expiry.
func (c *Cluster) Want(key, value string) {
	c.run.t.Helper()
	deadline := c.Now() + c.run.patience()
	got, err := c.Get(key)
	for err != nil && c.Now() < deadline {
		c.Sleep(500 * time.Millisecond)
		got, err = c.Get(key)
	}

	c.Must(err)
	if got != value {
		c.run.t.Fatalf("%q is %q, want %q", key, got, value)
	}
}

// Fault injects a fault, or undoes one. Its text is a line of docs/reference/faults.md without the time, and is
// formatted as by fmt.Sprintf:
//
//	c.Fault("crash %v", c.Leader())
//
// A []sim.NodeID prints as a group, such as "{n1 n2}". The percent sign after a number or a verb need not be doubled,
// so "links all loss 20%" and "links all loss %d%" work.
//
// A fault with a duration, such as "crash leader for 3s", returns at once, and ends during the later steps.
//
// A fault that waits, such as "30ms after leader-elected crash leader", waits for the next 10 s.
//
// If one kind of fault at one call never has an effect, it fails the test, once it has been executed 20 times in all
// runs. A repair, such as "heal", only gets a notice in the log, and so does a rule, a cut or a hold that no message
// meets. A provocation that its server ignores has had no effect.
//
// If no server claims to lead, a role such as "leader" or "2 followers" is a guess, which also gets a notice. For
// servers that never show a leader, the guess follows their messages, elections and writes.
//
// A message that is sent during a cut or a crash can still arrive after its end.
func (c *Cluster) Fault(format string, args ...any) {
	c.run.t.Helper()
	c.inject(callingSite(), format, args...)
}

// inject is Fault for a call at the given site.
func (c *Cluster) inject(from site, format string, args ...any) {
	c.run.t.Helper()
	defer c.run.enter()()
	args = slices.Clone(args)
	for i, arg := range args {
		if arg == sim.NodeID(0) {
			c.run.t.Fatalf("%q %s", format, gotNoServer)
		}
		if nodes, ok := arg.([]sim.NodeID); ok {
			args[i] = nemesis.Nodes(nodes...)
		}
	}

	text := fmt.Sprintf(percentage.ReplaceAllString(format, "$1%%$2"), args...)
	line := c.run.parse(text)
	if classify.IsCall(line) {
		c.run.t.Fatalf("%q is no fault; for an operation, use Put, Get, Delete or Do", text)
	}
	c.run.noteSupersededClaims()
	c.run.add(line, from)
}

// percentage matches the end of a word with a single percent sign, which fmt would take for the start of a verb.
var percentage = regexp.MustCompile(`(\w)%(\s|$)`)

// MoveClock moves the wall clock of one node, backwards if d is negative. As on a real computer, that does not affect
// its timers. The faults "drift" and "freeze" do.
func (c *Cluster) MoveClock(node sim.NodeID, d time.Duration) {
	c.run.t.Helper()
	if d != 0 {
		c.inject(callingSite(), "jump %v by %v", node, d)
	}
}

// Sleep lets virtual time pass. All steps together may take up to 30 minutes.
func (c *Cluster) Sleep(d time.Duration) {
	c.run.t.Helper()
	defer c.run.enter()()
	if d <= 0 {
		c.run.poll()
	}
	c.run.sleep(d)
}

// Now returns the virtual time since the start of the run.
func (c *Cluster) Now() time.Duration {
	if c.run.isInEndlessLoop() {
		c.run.t.Helper()
		c.run.t.Fatal(endlessLoop)
	}
	return c.run.live.Now().Sub(0)
}

// Leader waits until a server leads and can reach a quorum, and returns it. So after a partition, it returns the leader
// that can commit, and not one that is cut off. It returns 0 if there is none within 30 s.
//
// Leader counts the quorum itself, so it cannot show that a minority has elected a leader; [Cluster.Leads] can. If
// there is a leader, it takes no time, except in a loop that has called it 10,000 times at one instant.
//
// The server may be deposed a moment later, above all after a heal, since a program shows a later term only once it
// leads. So repeat a write that must succeed:
//
//	for c.At(c.Leader()).Put("x", "1") != nil {
//		c.Sleep(time.Second)
//	}
func (c *Cluster) Leader() sim.NodeID {
	if c.run.looking == inCondition && c.run.showsLeaders {
		return c.run.leaderInCondition()
	}

	c.run.t.Helper()
	leader := c.awaitLeader()
	if leader != 0 {
		c.run.live.NoteWait(experiment.Wait{For: experiment.Leader, Servers: []sim.NodeID{leader}})
	}
	return leader
}

// awaitLeader is the step of Leader. It records no wait, since the test does not see the result.
func (c *Cluster) awaitLeader() sim.NodeID {
	c.run.t.Helper()
	if !c.run.showsLeaders {
		c.run.t.Fatal(noLeaders)
	}
	defer c.run.enter()()
	c.run.poll()
	return c.run.awaitLeader(c.run.patience())
}

// Servers returns all servers, whether or not they are running.
func (c *Cluster) Servers() []sim.NodeID { return slices.Clone(c.run.live.View().Servers()) }

// Others returns all servers except the given ones. So Others(leader) are the followers.
func (c *Cluster) Others(servers ...sim.NodeID) []sim.NodeID {
	return slices.DeleteFunc(c.Servers(), func(n sim.NodeID) bool { return slices.Contains(servers, n) })
}

// call performs an operation, and returns the text of its answer.
func (c *Cluster) call(text string) (string, error) {
	c.run.t.Helper()
	o, err := c.perform(text)
	if err != nil {
		return "", err
	}
	return o.Result, nil
}

// perform performs an operation. It returns the order even with an error.
func (c *Cluster) perform(text string) (*calls.Order, error) {
	c.run.t.Helper()
	defer c.run.enter()()
	if c.server != 0 {
		text += " at " + c.server.String()
	}
	if c.client != 0 {
		text += " by " + c.client.String()
	}

	o := c.run.call(text)
	if o.Refusal != "" {
		text += fmt.Sprintf(": the server has replied %q", o.Refusal)
	} else if o.Problem != "" {
		text += fmt.Sprintf(": the client reports %q", o.Problem)
	}
	isRead := strings.HasPrefix(o.WithLowerVerb(), calls.Get+" ")
	switch {
	case !o.HasEnded:
		return o, fmt.Errorf("%s: it is still open, so %w", text, ErrUnknown)
	case o.Outcome == sim.Unknown && o.Refusal != "" && isRead:
		return o, refusedRead(text)
	case o.Outcome == sim.Unknown:
		return o, fmt.Errorf("%s: %w", text, ErrUnknown)
	case o.Err != nil:
		return o, fmt.Errorf("%s: %w", text, o.Err)
	case o.Outcome == sim.Failed:
		return o, fmt.Errorf("%s: no server has accepted it", text)
	default:
		return o, nil
	}
}

// refusedRead is the error of a read that a server has refused. The history records an unknown outcome, but the text
// leaves that out, since a read has no effect that could be in doubt.
type refusedRead string

func (e refusedRead) Error() string { return string(e) }

func (refusedRead) Unwrap() error { return ErrUnknown }
