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
	model        model.Model
	values, keys names
	// untyped is set if the values of the current operation have no types.
	untyped   bool
	spellings spellings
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
	// deferred lists the operations that wait in deferOperation. lookedAhead is set once that wait has ended.
	deferred    []*entry
	lookedAhead bool
}

func newRequestBuilder(m model.Model, f Fields) *requestBuilder {
	return &requestBuilder{builder: newBuilder(f), model: m, values: names{}, keys: names{},
		reads: make(map[string]*model.Request), writtenMaps: make(map[string]bool), opened: make(map[string]int)}
}

// add adds an entry.
func (b *requestBuilder) add(e *entry) error {
	switch {
	case e.isNote():
		return b.note(e)
	case e.call != nil:
		return b.deferOperation(e)
	}
	ev, err := eventOf(e)
	if err != nil {
		return err
	}
	b.observeEvent(e, &ev)
	return b.shapeEvent(&ev)
}

// complete takes the decisions that need the whole file.
func (b *requestBuilder) complete() error {
	if err := b.addDeferred(); err != nil {
		return err
	}
	if err := b.setShape(keyed, 0); err != nil {
		return err
	}
	if err := b.checkKeys(); err != nil {
		return err
	}
	return b.spellings.resolve(func(visit func(string)) {
		for i := range b.h.Ops {
			in := requestOf(&b.h.Ops[i])
			visit(in.Value)
			for _, a := range in.Txn {
				visit(a.Value)
			}
		}
	})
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

// request returns the request with a name as the file has it, a key, which may be nil, and an argument.
func (b *requestBuilder) request(do string, key, v *value) (*model.Request, error) {
	in := &model.Request{Do: model.Operation(do)}
	if b.model.Name != "" && !slices.Contains(b.model.Operations, in.Do) {
		return nil, wrong(v.line, "the model %s has no operation %s; want %s%s",
			b.model.Name, quote(do), strings.Join(b.model.Operations, ", "), askMeaning("op", do))
	}
	if in.Do == "etcd" {
		return nil, wrong(v.line, "want a request to etcd as a map with the field Type")
	}
	var err error
	if in.Key, err = b.keys.key(key); err != nil {
		return nil, err
	}
	switch in.Do {
	case "read", "dequeue", "drain", "delete":
	case "txn":
		in.Txn, err = b.transaction(v)
	case "cas":
		if !v.isPair() {
			return nil, wrong(v.line, "want [OLD NEW] for cas, not %s; if they are two fields, add %s", v.excerpt(),
				flagFor("old=NAME,value=NAME"))
		}
		in.Old, in.Value = b.name(&v.items[0]), b.name(&v.items[1])
	case "transfer":
		from, to, amount := v.field("from"), v.field("to"), v.field("amount")
		if from == nil || to == nil || amount == nil {
			return nil, wrong(v.line, "want from, to and amount for a transfer, not %s; for other names, add %s",
				v.excerpt(), flagFor("from=NAME,to=NAME,amount=NAME"))
		}
		in.From, in.To, in.Value = from.String(), to.String(), amount.String()
	case "append":
		if in.Value = v.String(); b.is("log") { // elsewhere it becomes a part of a text
			in.Value = b.name(v)
		}
	default:
		in.Value = b.name(v)
	}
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
		if a.kind != kindList || len(a.items) < 2 {
			return nil, wrong(a.line, "want [:r KEY nil] or [:w KEY VALUE] in a transaction, not %s", a.excerpt())
		}
		var err error
		if all[i].Key, err = b.keys.key(&a.items[1]); err != nil {
			return nil, err
		}
		switch do := model.Operation(a.items[0].word()); {
		case do == "write" && len(a.items) == 3:
			all[i].Write, all[i].Value = true, b.name(&a.items[2])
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
		if in.Server != "" {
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
		if b.lock = cmp.Or(b.lock, in.Value); in.Value != b.lock {
			return nil, wrong(line, "acquire is called with %s and with %s, which may name locks or clients; "+
				"give the name of the lock as key", quote(b.lock), quote(in.Value))
		}
	}
	return in, nil
}

// returnsValue reports whether the purpose of an operation is its output.
func returnsValue(do string) bool { return do == "read" || do == "dequeue" || do == "drain" }

// isOperation reports whether some model has an operation with a name.
func isOperation(name string) bool {
	return slices.ContainsFunc(model.Names(), func(modelName string) bool {
		m, _ := model.Find(modelName)
		return slices.Contains(m.Operations, model.Operation(name))
	})
}
