package film

import (
	"fmt"
	"reflect"
	"strings"

	"schism/raft/kvapi"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim"
	"schism/sim/printable"
	"schism/sim/recipe"
	"schism/zab/zkapi"
)

// This file reads the operations of clients that are not those of the page.

// The verbs of operations for which the page has no words. The value of their line is the text of the operation.
const (
	otherRead  cluster.Verb = "other read"
	otherWrite cluster.Verb = "other write"
)

func (o *Op) isOther() bool { return o.Work.Verb == otherRead || o.Work.Verb == otherWrite }

// lineOf returns the line of work that the input of an operation amounts to.
func lineOf(input any) cluster.Line {
	key, value := operandsOf(input)
	span, path := kvapi.Span{Key: key}, "/"+key
	is := func(plain any) bool { return reflect.DeepEqual(input, plain) }
	// The operations of ZooKeeper have defaults that are not zero, and their texts leave those out.
	reads := func(plain *zkapi.Op) bool { return fmt.Sprint(input) == plain.String() }

	switch {
	case is(&kvapi.Op{Kind: kvapi.Put, Span: span, Value: value}), isPlainCreate(input),
		reads(&zkapi.Op{Kind: zkapi.SetData, Path: path, Data: value, Version: zkapi.AnyVersion}):
		return cluster.Line{Verb: cluster.Put, Key: key, Value: shown(value)}
	case is(&kvapi.Op{Kind: kvapi.DeleteRange, Span: span}),
		reads(&zkapi.Op{Kind: zkapi.Delete, Path: path, Version: zkapi.AnyVersion}):
		return cluster.Line{Verb: cluster.Delete, Key: key}
	case is(&kvapi.Op{Kind: kvapi.Range, Span: span}), reads(&zkapi.Op{Kind: zkapi.GetData, Path: path}):
		return cluster.Line{Verb: cluster.Get, Key: key}
	case is(&kvapi.Op{Kind: kvapi.Range, Span: span, Flags: kvapi.FlagSerializable}):
		return cluster.Line{Verb: cluster.GetLocal, Key: key}
	case is(&kvapi.Op{Kind: kvapi.Range, Span: kvapi.Prefix("")}):
		return cluster.Line{Verb: otherRead, Value: "read all keys"}
	}

	if op, ok := input.(*kvapi.Op); ok && is(&kvapi.Op{Kind: kvapi.Range, Span: span, Revision: op.Revision}) {
		return cluster.Line{Verb: cluster.GetPast, Key: key, Revision: int(op.Revision)}
	}
	if _, ok := input.(*recipe.Write); ok {
		return cluster.Line{Verb: cluster.Store}
	}
	if isWrite(input) {
		return cluster.Line{Verb: otherWrite, Value: fmt.Sprint(input)}
	}
	return cluster.Line{Verb: otherRead, Value: fmt.Sprint(input)}
}

// readOther sets the answer of an operation for which the page has no words. The origin, such as "(r4 n5)", is left
// out, since the sentence names the server and the version in full.
func (o *Op) readOther(output any) {
	o.Value = printable.Answer(o.input, output)
	if origin := strings.LastIndex(o.Value, " ("); origin >= 0 && o.Version != "" {
		o.Value = o.Value[:origin]
	}

	if out, ok := output.(*zkapi.Output); ok && out.Code == zkapi.NoNode && o.Refusal == "" {
		o.Value = "the znode does not exist"
	}

	in, _ := o.input.(*kvapi.Op)
	switch out, _ := output.(*kvapi.Output); {
	case in == nil || out == nil:
	case out.Members != nil:
		o.Value = "members " + o.Value
	case len(in.If) > 0:
		o.remark = fmt.Sprintf(" Its condition was %t.", out.Succeeded)
	}
}

// otherResult returns the answer that readOther has set, as the end of a sentence.
func (o *Op) otherResult() string {
	if o.Version == "" {
		return o.Value + "."
	}
	if _, isOfEtcd := o.input.(*kvapi.Op); isOfEtcd { // the answer may be about another revision
		return fmt.Sprintf("%s (the store is at %s).%s", o.Value, o.Version, o.remark)
	}
	return fmt.Sprintf("%s (%s).%s", o.Value, o.Version, o.remark)
}

// isPlainCreate reports whether an input creates a persistent znode with data.
func isPlainCreate(input any) bool {
	op, ok := input.(*zkapi.Op)
	return ok && op.Kind == zkapi.Create && op.Mode == zkapi.Persistent && op.Data != ""
}

// isOfKind reports whether an input is an operation of ZooKeeper with the given kind.
func isOfKind(input any, kind zkapi.OpKind) bool {
	op, ok := input.(*zkapi.Op)
	return ok && op.Kind == kind
}

// isWatch reports whether an input opens a watch of etcd.
func isWatch(input any) bool {
	op, ok := input.(*kvapi.Op)
	return ok && op.Kind == kvapi.Watch
}

func isWrite(input any) bool {
	op, ok := input.(interface{ Writes() bool })
	return ok && op.Writes()
}

// operandsOf returns the key and the value of an input, as far as it has them. A path loses its first slash.
func operandsOf(input any) (key, value string) {
	switch op := input.(type) {
	case *kvapi.Op:
		return op.Span.Key, op.Value
	case *zkapi.Op:
		return strings.TrimPrefix(op.Path, "/"), op.Data
	}
	return "", ""
}

// isProbeValue reports whether a written value is that of a probe.
func isProbeValue(value string) bool { return strings.HasPrefix(value, "probe.") }

// looksLikeProbe reports whether the harness calls such an operation after the heal, to check the recovery.
func looksLikeProbe(input any) bool {
	_, value := operandsOf(input)
	op, ok := input.(*kvapi.Op)
	return isProbeValue(value) || ok && op.Kind == kvapi.HashKV
}

// busiestKey returns the key that a history writes most often, and the earliest to get there among equals.
func busiestKey(history []sim.Op) string {
	best := "x"
	writes := map[string]int{}
	for _, op := range history {
		key, _ := operandsOf(op.Input)
		if zk, ok := op.Input.(*zkapi.Op); ok && zk.Mode.IsSequential() { // no znode gets this path itself
			continue
		}
		if key == "" || !isWrite(op.Input) || looksLikeProbe(op.Input) {
			continue
		}

		writes[key]++
		if writes[key] > writes[best] {
			best = key
		}
	}
	return best
}
