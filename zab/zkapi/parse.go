package zkapi

import (
	"fmt"
	"strconv"
	"strings"

	"schism/sim/printable"
	"schism/sim/words"
)

// ParseOp reads an operation as Op.String writes it. Its options may stand in any order.
func ParseOp(s string) (Op, error) {
	p := parser{words.NewParser(s)}
	op := p.op()
	err := p.End()
	if err == nil {
		err = op.Check()
	}
	if err != nil {
		return Op{}, fmt.Errorf("operation: %w in %s", err, printable.Excerpt(s))
	}
	return op, nil
}

// parser reads operations.
type parser struct{ *words.Parser }

// op reads an operation.
func (p *parser) op() Op {
	var op Op
	op.Kind = OpKind(p.OneOf(opNames[:], "an operation"))
	f := uses[op.Kind]
	if f&usesPath != 0 {
		op.Path = p.Word("a path")
	}
	if f&usesData != 0 {
		op.Data = p.Word("data")
	}
	if f&usesVersion != 0 {
		op.Version = AnyVersion
	}
	if f&usesTimeout != 0 {
		op.Timeout = p.millis()
	}
	if f&usesWatchMode != 0 {
		op.WatchMode = WatchMode(p.OneOf(watchModeNames[:], "a mode"))
	}
	if f&usesWatcher != 0 {
		op.Watcher = WatcherType(p.OneOf(watcherNames[:], "a type of watches"))
	}
	if f&usesWatches != 0 {
		op.Watches = p.watches()
	}
	if f&usesChange != 0 {
		op.Change = p.change()
	}
	if f&usesOps != 0 {
		op.Ops = p.ops()
	}

	var seen seenOptions
	for p.option(&op, &seen) {
	}
	if seen.ttl != "" && !op.Mode.IsTTL() {
		p.Fail("%v with a time to live", op.Mode)
	}
	return op
}

// seenOptions holds the names of the options that an operation has had so far.
type seenOptions struct{ mode, ttl, version, watch, acl string }

// option reads one option. It returns false if none comes next.
func (p *parser) option(op *Op, seen *seenOptions) bool {
	f := uses[op.Kind]
	for m, name := range modeNames {
		if f&usesMode != 0 && p.TakeOption(name, &seen.mode) {
			op.Mode = CreateMode(m)
			return true
		}
	}

	switch {
	case f&usesMode != 0 && p.TakeOption("ttl", &seen.ttl):
		op.TTL = p.millis()
	case f&usesVersion != 0 && p.TakeOption("version", &seen.version):
		w := p.Word("a version")
		v, err := strconv.ParseInt(w, 10, 32)
		if err != nil {
			p.Fail("want a version, not %s", printable.Excerpt(w))
		}
		op.Version = Version(v)
	case f&usesWatch != 0 && p.TakeOption("watch", &seen.watch):
		op.Watch = true
	case f&usesACL != 0 && p.TakeOption("acl", &seen.acl):
		op.ACL = p.acl()
	default:
		return false
	}
	return true
}

// millis reads a time.
func (p *parser) millis() Millis {
	m, err := ParseMillis(p.Word("a time"))
	if err != nil {
		p.Fail("%w", err)
	}
	return m
}

// acl reads an access list. Each of its entries has a colon, and no option does.
func (p *parser) acl() []ACL {
	var acl []ACL
	for next := ":"; strings.Contains(next, ":"); next, _ = p.Peek() {
		a, err := parseACL(p.Word("who may do what"))
		if err != nil {
			p.Fail("%w", err)
		}
		acl = append(acl, a)
	}
	return acl
}

// watches reads a WatchList.
func (p *parser) watches() *WatchList {
	z, err := ParseZxid(p.Word("a zxid"))
	if err != nil {
		p.Fail("%w", err)
	}
	w := &WatchList{Relative: z}
	lists := w.lists()
	for _, more := p.Peek(); more; _, more = p.Peek() {
		list := lists[p.OneOf(watchListNames[:], "a kind of watch")]
		*list = append(*list, p.Word("a path"))
	}
	return w
}

// ops reads the operations of a Multi.
func (p *parser) ops() (ops []Op) {
	p.List(MaxOps, func() {
		if w, _ := p.Peek(); w == Multi.String() {
			p.Fail("multi in a multi")
		}
		ops = append(ops, p.op())
	})
	return ops
}
