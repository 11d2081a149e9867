//go:build expensive

package audit

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"schism/raft/kvapi"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/fields"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
)

// neverDrawn lists the request fields, values and settings that no scenario needs to draw.
var neverDrawn = []exception{
	{`zkapi.Code (ConnectionLoss|OperationTimeout)`, "client libraries report them; here the outcome is unknown"},
	{`zkapi.Code (SystemError|DataInconsistency|UnknownSession|APIError|InvalidCallback|AuthFailed|NotReadOnly|` +
		`EphemeralOnLocalSession|RequestTimeout|QuotaExceeded|ThrottledOp)`, "the store lacks these features"},
	{`zkserver.Config Zab.Ensemble.Version`, "the first ensemble has the version 0"},
	{`kvserver.Config Raft.Learners`, "learners join by MemberAdd; the tests of package raft start with some"},
	{`kvserver.Config Raft.SavedTerm`, "it is state that etcd/defaults restores with SavedCommit, and no setting"},
	{`kvserver.Config Raft.WasIdle`, "only a declared state sets it, and package systemtest draws those"},
}

// enums are the types whose named values must all occur.
var enums = []reflect.Type{
	reflect.TypeFor[kvapi.OpKind](), reflect.TypeFor[kvapi.Code](), reflect.TypeFor[kvapi.SortTarget](),
	reflect.TypeFor[kvapi.SortOrder](), reflect.TypeFor[kvapi.CompareTarget](), reflect.TypeFor[kvapi.CompareResult](),
	reflect.TypeFor[kvapi.EventType](),
	reflect.TypeFor[zkapi.OpKind](), reflect.TypeFor[zkapi.Code](), reflect.TypeFor[zkapi.CreateMode](),
	reflect.TypeFor[zkapi.WatchMode](), reflect.TypeFor[zkapi.WatcherType](), reflect.TypeFor[zkapi.EventType](),
}

// census holds the items that no run has drawn yet.
type census struct {
	missing map[string]bool
	// first maps each setting to the first value seen. A setting is drawn once it has had another one.
	first map[string]string
}

// newCensus returns a census of all request fields, enum values, and flags of each operation.
func newCensus() *census {
	c := &census{map[string]bool{}, map[string]string{}}
	for _, request := range []any{&kvapi.Request{}, &zkapi.Request{}, &zkapi.ConnectRequest{}} {
		fields.Walk(request, func(path string, v reflect.Value) {
			c.missing[item(request, path)] = true
			if v.Kind() == reflect.Pointer || v.Kind() == reflect.Slice && v.Type().Elem().Name() != "Op" {
				corrupt(v) // adds an element to descend into
			}
		})
	}
	for _, enum := range enums {
		for i := -128; i < 128; i++ {
			if name := fmt.Sprint(enum, reflect.ValueOf(i).Convert(enum)); !strings.Contains(name, "(") {
				c.missing[name] = true
			}
		}
	}
	for kind := range kvapi.OpKind(255) {
		for flag := kvapi.Flags(1); flag != 0; flag <<= 1 {
			if (&kvapi.Op{Kind: kind, Flags: flag}).Check() == nil {
				c.missing[fmt.Sprint(kind, flag)] = true
			}
		}
	}
	return c
}

// see records the settings of a server that starts, and its messages from and to clients.
func (c *census) see(r *harness.Run, st *sim.StepInfo) {
	if st.Event.Kind == sim.Start {
		switch k := r.Reuse.(type) {
		case *raftkv.RaftKV:
			c.seeSettings(new(k.Ledger.Config))
		case *zabzk.ZabZK:
			c.seeSettings(new(k.Config))
		}
	}
	if st.Event.From.IsClient() && st.Event.Msg != nil {
		c.seeMessage(st.Event.Msg)
	}
	for _, f := range st.Effects {
		if isForClient(f.Msg) {
			c.seeMessage(f.Msg)
		}
	}
	if p, ok := st.Event.Msg.(*zab.Propose); ok { // some codes end the connection instead of being sent
		txn, _ := zkapi.DecodeTxn(p.Txn.Data)
		delete(c.missing, fmt.Sprintf("%T %[1]v", txn.Code))
	}
}

func (c *census) seeMessage(m sim.Message) {
	fields.Walk(m, func(path string, v reflect.Value) {
		if !v.IsZero() {
			delete(c.missing, item(m, path))
		}
		if slices.Contains(enums, v.Type()) {
			delete(c.missing, fmt.Sprint(v.Type(), v))
		}
	})
	if r, ok := m.(*kvapi.Request); ok {
		for rest := r.Op.Flags; rest != 0; rest &= rest - 1 {
			delete(c.missing, fmt.Sprint(r.Op.Kind, rest&-rest))
		}
	}
}

func (c *census) seeSettings(config any) {
	fields.Walk(config, func(path string, v reflect.Value) {
		name := item(config, path)
		switch first, known := c.first[name]; {
		case v.Kind() == reflect.Pointer: // shared memory, and rules for planted bugs
			v.SetZero()
		case !known:
			c.first[name], c.missing[name] = fmt.Sprint(v), true
		case first != fmt.Sprint(v):
			delete(c.missing, name)
		}
	})
}

// checkGaps fails for each gap without an exception, and for each exception without a gap.
func checkGaps(t *testing.T, problem string, gaps []string, exceptions []exception) {
	t.Helper()
	for _, gap := range unexcused(gaps, exceptions) {
		t.Errorf("%s: %s", problem, gap)
	}
	for _, e := range exceptions {
		if !slices.ContainsFunc(gaps, e.matcher()) {
			t.Errorf("the exception %q is not needed", e.items)
		}
	}
}

// The built-in scenarios must exercise every request field and error code of the built-in stores, except the listed
// ones.
func TestEverythingIsDrawn(t *testing.T) {
	c := newCensus()
	total := len(c.missing)
	fixed := []string{"raft/kv/calm", "zab/zk/standard", "zab/zk/crowd", "zab/zk/reconfig", "etcd/defaults",
		"zookeeper/defaults"}
	for _, name := range fixed {
		tapped(name, c.see).Run(1, harness.Options{})
	}
	gaps := func() []string { return slices.Collect(maps.Keys(c.missing)) }
	for seed := uint64(1); seed <= 300 && len(unexcused(gaps(), neverDrawn)) > 0; seed++ {
		for _, name := range corners {
			tapped(name, c.see).Run(seed, harness.Options{})
		}
	}
	t.Logf("%d items, %d exceptions", total+len(c.first), len(c.missing))
	checkGaps(t, "no run draws", gaps(), neverDrawn)
}
