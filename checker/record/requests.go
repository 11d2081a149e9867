package record

import (
	"cmp"
	"slices"
	"strings"

	"schism/checker/internal/literal"
	"schism/checker/model"
)

// requestBuilder makes a history of the requests and replies of package model.
type requestBuilder struct {
	*builder
	// model is the model of the history. Its name is "" if it is not known.
	model                model.Model
	values, keys, groups names
	// untyped is set if the values of the current operation have no types.
	untyped        bool
	spelledOutputs []spelledOutput
	// shape is the shape of the values of events, which the line shapeLine showed. Until then, events wait in pending.
	shape     shape
	shapeLine int
	pending   []event
	// lock is the first value with which acquire was called without a key.
	lock string
	// reads holds the request to read each key, which all reads share.
	reads map[string]*model.Request
	// writtenMaps holds the keys of each map that is written, and opened maps those of each envelope of a read to its
	// first line; see keysOf.
	writtenMaps map[string]bool
	opened      map[string]int
	// lastOpened is the last of those envelopes, which saves the work for the next one with its keys.
	lastOpened *value
	// deferred lists the operations that wait in deferOperation. lookedAhead is set once that wait has ended.
	deferred    []*entry
	lookedAhead bool
	// zeroRefusals lists the refusals with the value 0, and refusalsHaveValues is set if one has another value. If none
	// has, the 0 is only the zero value of a field that reads use.
	zeroRefusals       []*model.Reply
	refusalsHaveValues bool
	// extended lists the writes whose completions have added something to their values.
	extended []extendedWrite
	// readArguments holds the arguments of the reads in flight, by their processes. readArgument is the first one that
	// differed from its result; see checkReadArgument.
	readArgument  *value
	readArguments map[string]*value
	// possibleKeys holds the first halves of the pairs that were taken for whole values.
	possibleKeys map[string]bool
	// versioned is set if the mapping locates versions. zeroVersions lists the replies with the version 0.
	versioned    bool
	zeroVersions []zeroVersion
	// ifMissingText is the first value with which the field if-missing has held.
	ifMissingText string
	writeReplies  []writeReply
	// env is the reply of the current operation.
	env envelope
}

func newRequestBuilder(b *builder, m model.Model) *requestBuilder {
	if isRegisterModel(m.Name) {
		m.Operations = append(slices.Clip(m.Operations), create)
	}
	b.h.Details.Counted = b.mapping.meaning(inputVersion, "", "kind") == "lab"
	return &requestBuilder{builder: b, model: m, versioned: b.mapping.hasVersions(),
		reads: make(map[string]*model.Request), writtenMaps: make(map[string]bool), opened: make(map[string]int),
		readArguments: make(map[string]*value), possibleKeys: make(map[string]bool)}
}

// add implements sink.
func (b *requestBuilder) add(e *entry) error {
	if !e.isEvent() {
		return b.deferOperation(e)
	}
	ev, err := b.eventOf(e)
	if err != nil {
		return err
	}
	ev.isTransaction = b.isTransaction(ev.do, ev.value)
	if returnsValue(operationOf(ev.do)) && !e.value.isZero() {
		b.habits.readsInValue = true
	}
	if ev.key == nil && !ev.value.isPair() && e.kind.kind != kindKeyword {
		ev.key = b.fill("", "key", nil, e.line)
	}
	b.observeEvent(e, &ev)
	return b.shapeEvent(&ev)
}

// complete implements sink.
func (b *requestBuilder) complete() error {
	b.addDeferred()
	b.setShape(keyed, 0)
	err := cmp.Or(b.checkGroups(), b.checkKeys(), b.checkExtended(), b.checkUnnamed(), b.checkPlaceholder())
	if err != nil {
		return err
	}
	err = b.resolveSpellings()
	b.resolvePlaceholders()
	b.resolveWriteReplies()
	b.resolveZeroVersions()
	if !b.refusalsHaveValues {
		for _, out := range b.zeroRefusals {
			out.Value = ""
		}
	}
	return err
}

// written yields the values of all requests.
func (b *requestBuilder) written(yield func(string) bool) {
	for i := range b.h.Ops {
		in := requestOf(&b.h.Ops[i])
		if !yield(in.Value) || slices.ContainsFunc(in.Txn, func(a model.Access) bool { return !yield(a.Value) }) {
			return
		}
	}
}

// writtenValues returns them as a set.
func (b *requestBuilder) writtenValues() map[string]bool {
	all := make(map[string]bool)
	for value := range b.written {
		all[value] = true
	}
	return all
}

// is reports whether the model has one of the names.
func (b *requestBuilder) is(names ...string) bool { return slices.Contains(names, b.model.Name) }

// numeric reports whether the values of the model are numbers, which many clients return as texts.
func (b *requestBuilder) numeric() bool { return b.is("counter", "bank", "mutex") }

// canonical returns the canonical form of a number, and other texts as they are.
func canonical(text string) string {
	number, _ := literal.Number(text)
	return cmp.Or(number, text)
}

// name returns the text that stands for a value.
func (b *requestBuilder) name(v *value) string {
	switch {
	case b.numeric():
		return canonical(v.String())
	case b.untyped && v.is(kindNumber):
		return v.text
	case b.untyped:
		return v.String()
	}
	return b.values.of(v)
}

// checkOperation returns an error unless the model has the operation with a name as the file has it.
func (b *requestBuilder) checkOperation(do string, line int) error {
	if b.model.Name == "" || slices.Contains(b.model.Operations, model.Operation(do)) {
		return nil
	}
	return askMeaning(line, "op", do, "the model %s has no operation %s; want %s", b.model.Name, quote(do),
		strings.Join(b.model.Operations, ", "))
}

// request returns the request with a name as the file has it, a key, which may be nil, and an argument.
func (b *requestBuilder) request(do string, key, v *value) (*model.Request, error) {
	if b.isTransaction(do, v) {
		do = "txn"
		if key.empty() && isGrouped(v) {
			key = &v.items[0]
			v = &v.items[1]
		}
	}

	in := &model.Request{Do: operationOf(do)}
	if err := b.checkOperation(do, v.line); err != nil {
		return nil, err
	}
	if in.Do == "etcd" {
		return nil, wrong(v.line, "want a request to etcd as a map with the field Type")
	}
	var err error
	keys := &b.keys
	if in.Do == "txn" { // the group 0 and the register "0" are different things
		keys = &b.groups
	}
	if in.Key, err = keys.key(key); err != nil {
		return nil, err
	}
	switch in.Do {
	case "read", "dequeue", "drain", "delete":
	case "txn":
		in.Txn, err = b.transaction(v)
	case "cas":
		if !v.isPair() {
			return nil, ask(v.line, "old=NAME,new=NAME", "want [OLD NEW] for cas, or two fields, not %s", v.excerpt())
		}
		in.Old = b.name(&v.items[0])
		in.Value = b.name(&v.items[1])
	case "transfer":
		from := v.field("from")
		to := v.field("to")
		amount := v.field("amount")
		if from == nil || to == nil || amount == nil {
			return nil, ask(v.line, "from=NAME,to=NAME,amount=NAME", "want from, to and amount for a transfer, not %s",
				v.excerpt())
		}
		in.From = from.String()
		in.To = to.String()
		in.Value = amount.String()
	case "append":
		in.Value = v.String()
		if b.is("log") { // elsewhere it becomes a part of a text
			in.Value = b.name(v)
		}
	default:
		in.Value = b.name(v)
	}
	if do == create {
		b.habits.of(create)
		b.setIfMissing(in)
	}
	b.habits.writesZero = b.habits.writesZero || in.Value == "0"
	return in, err
}

// transaction returns the reads and writes of v, such as [[:r x nil] [:w y 1]].
func (b *requestBuilder) transaction(v *value) ([]model.Access, error) {
	if !v.is(kindList) {
		return nil, wrong(v.line, "want a transaction such as [[:r KEY nil] [:w KEY VALUE]], not %s", v.excerpt())
	}
	all := make([]model.Access, len(v.items))
	for i := range v.items {
		a := &v.items[i]
		if a.kind != kindList || len(a.items) < 2 || len(a.items) > 3 {
			return nil, wrong(a.line, "want [:r KEY nil] or [:w KEY VALUE] in a transaction, not %s", a.excerpt())
		}
		var err error
		if all[i].Key, err = b.keys.key(&a.items[1]); err != nil {
			return nil, err
		}
		switch do := model.Operation(a.items[0].word()); {
		case do == "write" && len(a.items) == 3:
			all[i].Write = true
			all[i].Value = b.name(&a.items[2])
		case do != "read":
			return nil, wrong(a.line, "want :r or :w in a transaction, not %s", a.items[0].excerpt())
		}
	}
	return all, nil
}

// admit checks the request of a client, and returns it as the history holds it.
func (b *requestBuilder) admit(in *model.Request, client string, line int) (*model.Request, error) {
	if b.numeric() {
		in.Value = canonical(in.Value)
	}
	if b.model.Name != "" {
		if err := b.model.Check(in); err != nil {
			return nil, wrong(line, "%v", err)
		}
	}
	switch in.Do {
	case "read":
		if in.Server != "" || b.versioned {
			break
		}
		b.reads[in.Key] = cmp.Or(b.reads[in.Key], in)
		return b.reads[in.Key], nil
	case "release":
		in.Client = client
	case "acquire":
		in.Client = client
		if in.Key != "" || in.Value == "" || in.Value == client {
			break
		}
		b.lock = cmp.Or(b.lock, in.Value)
		if in.Value != b.lock {
			return nil, wrong(line, "acquire is called with %s and with %s, which may name locks or clients; "+
				"give the name of the lock as key", quote(b.lock), quote(in.Value))
		}
	}
	return in, nil
}

// create is the name of a write that needs a missing key.
const create = "create"

// operationOf returns the name of an operation as the models have it.
func operationOf(name string) string {
	if strings.EqualFold(name, create) {
		return "write"
	}
	return model.Operation(name)
}

// returnsValue reports whether the purpose of an operation is its output.
func returnsValue(do string) bool { return model.SignatureOf(do).ReturnsValue }

// isOperation reports whether some model has an operation with a name.
func isOperation(name string) bool { return operations[name] }

// operations is the set of the operations of all models.
var operations = func() map[string]bool {
	all := make(map[string]bool)
	for _, name := range model.Names() {
		m, _ := model.Find(name)
		for _, do := range m.Operations {
			all[do] = true
		}
	}
	return all
}()
