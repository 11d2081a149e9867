package record

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"schism/checker/model"
	"schism/checker/txn"
	"schism/sim"
)

// Transactions is the history of transactions that a file has.
type Transactions struct {
	Txns []txn.Txn
	// Lines has the line of each transaction: that of its call.
	Lines []int
	// Clients has the name of the client of each process, by the number of the process.
	Clients []string
	// Callers is like History.Callers.
	Callers []int
	// Faults has the faults and other events in the file, in order.
	Faults []Fault
	// Untimed is set if the file has the ends of the transactions only, so that their order in time is unknown.
	Untimed bool
	// Skipped is like History.Skipped.
	Skipped int
	// Guessed, Ignored, Unread and Errors are like the fields of History.
	Guessed Fields
	Ignored []string
	Unread  Unread
	Errors  []ErrorText
}

// ReadTransactions reads the history of transactions in r, as Elle takes them: a transaction is a list such as
// [[:append x 1] [:r x nil]] for lists, and [[:w x 1] [:r x nil]] for registers. In lines of JSON, input is such a
// list; output is the list with the values that were read. The history of a run has the texts of
// [model.Request] instead. f maps the fields of the file. Errors are like those of [Read].
func (f Fields) ReadTransactions(r io.Reader, objects txn.Object) (*Transactions, error) {
	write, example := "write", "[:w KEY VALUE] or [:r KEY nil]"
	if objects == txn.Lists {
		write, example = "append", "[:append KEY VALUE] or [:r KEY nil]"
	}
	h, b, err := read(r, f, "txn", func(b *builder) *transactionBuilder {
		return &transactionBuilder{builder: b, objects: objects, write: write, example: example,
			lists: make(map[string][]string), servers: make(map[int]string)}
	})
	if err != nil {
		return nil, err
	}
	if err := b.askAboutDoubts(); err != nil {
		return nil, err
	}
	t := &Transactions{Txns: make([]txn.Txn, len(h.Ops)), Lines: h.Lines, Clients: h.Clients, Faults: h.Faults,
		Callers: h.Callers, Untimed: b.untimed, Skipped: h.Skipped, Guessed: h.Guessed,
		Ignored: h.Ignored, Unread: h.Unread, Errors: h.Errors}
	for i := range h.Ops {
		op := &h.Ops[i]
		t.Txns[i] = txn.Txn{Process: op.Process, CallSeq: op.CallSeq, ReturnSeq: op.ReturnSeq, Outcome: op.Outcome,
			Ops: op.Input.([]txn.Op), Server: b.servers[h.Lines[i]]}
		if h.Sessions != nil {
			t.Txns[i].Process = h.Sessions[i]
		}
	}
	return t, nil
}

// askAboutDoubts returns the questions about the lines with more than one reading, or nil. Unlike History, Transactions
// has no lenient form.
func (b *transactionBuilder) askAboutDoubts() error {
	for _, d := range b.h.doubts {
		if d.kind == falseFlag || d.kind == strayError {
			b.questions.add(d.question)
		}
	}
	return b.questions.err(b.h.Guessed)
}

// transactionBuilder makes a history of transactions. The inputs of its operations are of the type []txn.Op.
type transactionBuilder struct {
	*builder
	objects      txn.Object
	values, keys names
	// write is the name of a write, and example shows the accesses that a transaction may have.
	write, example string
	// lists holds the longest list that was read, by its key. Shorter ones share its memory.
	lists map[string][]string
	// servers maps the line of each final read to its server.
	servers map[int]string
	// called is set if the file has calls, and untimed if it began with the end of a transaction.
	called, untimed bool
}

// add implements sink.
func (b *transactionBuilder) add(e *entry) error {
	b.observeGroup(e)
	if (len(e.others) > 0 || e.input.is(kindMap)) && (!e.isEvent() || e.kind.word() == "invoke") {
		accesses := cmp.Or(e.input.field("value"), e.input, e.value)
		b.observeUnread(e, "transaction", hasWrites(accesses), b.inputFields(e))
	}
	if !e.isEvent() {
		return b.operation(e)
	}
	if e.clientName() == nil {
		e.process = &value{kind: kindNumber, text: "0"}
	}
	ev, err := b.eventOf(e)
	if err != nil {
		return err
	}
	b.habits.readsInValue = b.habits.readsInValue || e.value != nil
	if ev.kind == "ok" {
		b.fields.observePart(e.line, e.others, anyResult, hasReads(ev.value), holdsAccesses)
	}
	return b.event(&ev)
}

// observeGroup asks about a field beside the accesses of e that may select the objects, such as a key or a table. These
// models have one set of objects, so a write to one table would explain a read from another.
func (b *transactionBuilder) observeGroup(e *entry) {
	if isNemesis(e.clientName().String()) {
		return
	}
	for _, f := range append(slices.Clip(e.others), unknownField{path: "key", value: e.key}) {
		isName := !f.value.empty() && (f.value.kind < kindList || f.value == e.key) && b.fields.is(f, likeKey|likeScope)
		if isName && b.fields.varies(scope, f) {
			b.questions.add(ask(e.line, itemFor(ignore, f.path), "the field %s may select the objects of the "+
				"transaction; make it a part of the key of each access, or ignore it if it does not", quote(f.path)))
		}
	}
}

// complete implements sink.
func (b *transactionBuilder) complete() error { return nil }

// operation adds a whole transaction.
func (b *transactionBuilder) operation(e *entry) error {
	b.fields.observePart(e.line, e.others, anyReply, !e.output.empty(), isReplyStruct)
	env := b.openOutput(e)
	op, err := b.appendTimed(e, []txn.Op(nil), &env)
	if err != nil {
		return err
	}
	if b.objects == txn.Lists && e.input.is(kindText) && strings.HasPrefix(e.input.text, "txn ") {
		return b.textOperation(op, e)
	}
	input := cmp.Or(e.input, e.value)
	answered := op.Outcome == sim.OK && e.output.is(kindList)
	if answered && !input.is(kindList) {
		input = e.output
	}
	if input == nil {
		return b.askField(e, "input=NAME", "the accesses of the transaction as input")
	}
	b.fields.observe(e.line, e.others, "output", e.output != nil, holdsAccesses)
	b.fields.observePart(e.line, e.others, anyResult, hasReads(e.output) || hasReads(input), holdsAccesses)
	op.Input, err = b.accesses(input, op.Outcome == sim.OK)
	if err != nil || !answered {
		return err
	}
	return b.addReads(op, e.output, e.line)
}

// openOutput returns the reply in e, and replaces an output that is a struct by its value.
func (b *transactionBuilder) openOutput(e *entry) envelope {
	env := envelope{do: "txn"}
	if !e.output.is(kindMap) {
		return env
	}
	b.openEnvelope(e, e.output, &env)
	b.fields.observe(e.line, env.others, "output", !env.absent, func(f unknownField) bool {
		return f.value.is(kindList)
	})
	e.output = cmp.Or(env.content, &value{line: e.line})
	return env
}

// textOperation sets the accesses of op from an input such as "txn read x append y 1", and an output with one text for
// each access.
func (b *transactionBuilder) textOperation(op *sim.Op, e *entry) error {
	in, err := model.ParseRequest(e.input.text)
	if err != nil {
		return wrong(e.line, "%v", err)
	}
	var out model.Reply
	for i := 0; e.output.is(kindList) && i < len(e.output.items) && e.output.items[i].kind == kindText; i++ {
		out.Values = append(out.Values, e.output.items[i].text)
	}
	for i, a := range in.Txn {
		switch {
		case a.Write && !in.Appends:
			return wrong(e.line, "want append in a transaction on lists, not write")
		case !a.Write && op.Outcome == sim.OK && i >= len(out.Values):
			return wrong(e.line, `want a text for each access as the output, such as ["1 2", ""]`)
		}
	}
	op.Input = txn.ListAccesses(&sim.Op{Input: in, Output: out})
	b.servers[e.line] = in.Server
	return nil
}

// isTransaction reports whether v begins like a list of accesses.
func isTransaction(v *value) bool {
	return v.is(kindList) && len(v.items) > 0 && len(v.items[0].items) > 1 &&
		isOperation(operationOf(v.items[0].items[0].word()))
}

// event adds one of Jepsen's events.
func (b *transactionBuilder) event(e *event) error {
	if e.mayBeFault() && (isNemesis(e.process) || !isTransaction(e.value)) && b.isFault(e, e.do == "txn") {
		b.fault(e)
		return nil
	}
	b.called = b.called || e.kind == "invoke"
	if e.kind == "invoke" || !b.called {
		ops, err := b.accesses(e.value, false)
		if err != nil {
			return err
		}
		if b.called {
			return b.call(e, ops, "a transaction")
		}
		b.untimed = true
		b.open[e.process] = openCall{index: len(b.h.Ops)}
		b.append(ops, e.process, e.line)
	}
	at, err := b.end(e, "a transaction", func(*sim.Op) *envelope { return &envelope{do: "txn"} })
	if err != nil || b.h.Ops[at].Outcome != sim.OK {
		return err
	}
	return b.addReads(&b.h.Ops[at], e.value, b.h.Lines[at])
}

// addReads adds the values that were read to the transaction op from the line called.
func (b *transactionBuilder) addReads(op *sim.Op, v *value, called int) error {
	ops, err := b.accesses(v, true)
	if err != nil {
		return err
	}
	invoked := op.Input.([]txn.Op)
	if !slices.EqualFunc(invoked, ops, func(in, out txn.Op) bool {
		return in.Write == out.Write && in.Key == out.Key && (!in.Write || in.Value == "" || in.Value == out.Value)
	}) {
		return differs(v.line, "list of accesses", called)
	}
	op.Input = ops
	return nil
}

// accesses returns the reads and writes of a transaction. read is set if they have the values that were read.
func (b *transactionBuilder) accesses(v *value, read bool) ([]txn.Op, error) {
	if v.kind != kindList {
		return nil, wrong(v.line, "want a transaction such as %s, not %s", b.example, v.excerpt())
	}
	if isGrouped(v) {
		return nil, wrong(v.line, "this model has no independent groups such as %s; make the group a part of the key "+
			"of each access", v.items[0].excerpt())
	}
	ops := make([]txn.Op, len(v.items))
	for i := range v.items {
		a := &v.items[i]
		if a.kind != kindList || len(a.items) < 2 || len(a.items) > 3 {
			return nil, wrong(a.line, "want %s in a transaction, not %s", b.example, a.excerpt())
		}
		op := &ops[i]
		var err error
		if op.Key, err = b.keys.key(&a.items[1]); err != nil {
			return nil, err
		}
		do := model.Operation(a.items[0].word())
		switch {
		case len(a.items) == 3 && do == b.write:
			op.Write = true
			op.Value = b.values.of(&a.items[2])
		case do != "read":
			return nil, wrong(a.line, "want %s in a transaction, not %s", b.example, a.excerpt())
		case !read || len(a.items) < 3 || a.items[2].kind == kindNil:
		case b.objects == txn.Registers:
			op.Value = b.values.of(&a.items[2])
		case a.items[2].kind != kindList:
			return nil, wrong(a.line, "want a list as the value that was read, not %s", a.items[2].excerpt())
		default:
			op.List = b.share(op.Key, a.items[2].items)
		}
	}
	return ops, nil
}

// share returns the texts of a list. It shares the memory of the longest list with this key, if that begins with it or
// is its beginning.
func (b *transactionBuilder) share(key string, items []value) []string {
	longest := b.lists[key]
	same := 0
	for same < len(items) && same < len(longest) && b.values.of(&items[same]) == longest[same] {
		same++
	}
	switch {
	case same == len(items):
		return longest[:same:same]
	case same < len(longest):
		longest = nil
		same = 0
	}
	for i := same; i < len(items); i++ {
		longest = append(longest, b.values.of(&items[i]))
	}
	b.lists[key] = longest
	return longest[:len(items):len(items)]
}
