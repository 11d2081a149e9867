package steps_test

import (
	"errors"
	"testing"

	"schism/raft/kvapi"
	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/zab/zkapi"
)

func TestOverlappingCallsKeepTheirOwnReplies(t *testing.T) {
	c := steps.Start(t, raft)
	keys := []string{"a", "b", "c", "d", "e", "f"} // more than there are clients
	writes := make([]*kvapi.Output, len(keys))
	var waits []func()
	for i, key := range keys {
		waits = append(waits, c.Go(func() {
			reply, err := steps.Call[*kvapi.Output](c, "put "+key+" 1")
			c.Must(err)
			writes[i] = reply
		}))
	}
	for _, wait := range waits {
		wait()
	}

	for i, key := range keys {
		read, err := steps.Call[*kvapi.Output](c, "get "+key)
		c.Must(err)
		if got := read.KVs[0].ModRevision; got != writes[i].Revision {
			t.Errorf("%s has the revision %d, but its write has returned %d", key, got, writes[i].Revision)
		}
	}
}

func TestCallReturnsTheLastReplyOfSeveral(t *testing.T) {
	c := steps.Start(t, zab)
	reply, err := steps.Call[*zkapi.Output](c, "put x 1") // the set fails, and a create follows
	if err != nil || reply.Path != "/x" {
		t.Errorf("got %v, %v", reply, err)
	}
}

func TestCallReturnsTheOutputOfAService(t *testing.T) {
	c := steps.Start(t, memoryStore(scenarios.KV(1), false))
	c.Must(c.Put("x", "1"))
	if reply, err := steps.Call[string](c, "get x"); reply != "1" || err != nil {
		t.Errorf("got %q, %v", reply, err)
	}

	c.Fault("rule drop Reply from n1 to * for 10s")
	if reply, err := steps.Call[string](c, "put x 2"); reply != "" || !errors.Is(err, steps.ErrUnknown) {
		t.Errorf("without an answer, got %q, %v", reply, err)
	}
}

func TestCallNamesTheRightType(t *testing.T) {
	r := record(t, raft, func(_ testing.TB, c *steps.Cluster) { steps.Call[kvapi.Output](c, "get x") })
	expect(t, r.log, `the reply to "get x" has the type \*kvapi.Output, not kvapi.Output`, "repeat ")
}
