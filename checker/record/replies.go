package record

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"schism/checker/internal/literal"
	"schism/checker/model"
	"schism/sim"
	"schism/sim/lazyregexp"
)

// done is the reply that has no values. Many operations share it, to save memory.
var done = &model.Reply{}

// answers maps the words with which servers accept and refuse a change.
var answers = map[string]bool{
	"ok": true, "true": true, "yes": true, "success": true, "succeeded": true, "done": true, "ack": true,
	"swapped": true, "acquired": true, "released": true,
	"false": false, "no": false, "fail": false, "failed": false, "failure": false, "refused": false, "rejected": false,
	"mismatch": false, "conflict": false, "denied": false, "busy": false,
}

// printedReply matches a model.Reply as fmt prints it, and so as the history of a run holds it.
var printedReply = lazyregexp.New(`^&?\{(true|false) (.*) \[(.*)\] <nil>\}$`)

// conclude gives op the reply that env means, in whatever format its file is. version is the version in that reply, or
// nil. success decodes the reply to an operation that was not refused; it may still find another outcome there.
func (b *requestBuilder) conclude(op *sim.Op, env *envelope, version *value,
	success func() (*model.Reply, error)) (err error) {
	in := requestOf(op)
	out := done
	switch {
	case op.Outcome != sim.OK:
	case env.meaning == meansOK:
		out, err = success()
	case !returnsValue(in.Do):
		out = b.refusal(in, env)
	}
	if err != nil || op.Outcome != sim.OK {
		return err
	}

	op.Output = out
	if env.meaning == meansMissing && env.conditional {
		b.detail(in, func(d *model.Detail) { d.Missing = true })
	}
	b.setVersion(in, out, version, env.meaning == meansMissing)
	return nil
}

// refusal returns the reply to a change that was refused. It may show the value of the key.
func (b *requestBuilder) refusal(in *model.Request, env *envelope) *model.Reply {
	out := &model.Reply{No: true}
	v := env.content
	if v.empty() || env.conditional && v.String() == in.Value { // it repeats the request
		return out
	}

	b.assign(&out.Value, v)
	if v.isZero() {
		b.zeroRefusals = append(b.zeroRefusals, out)
	}
	b.refusalsHaveValues = b.refusalsHaveValues || !v.isZero()
	return out
}

// success decodes the content of env, the reply to a whole operation that was not refused.
func (b *requestBuilder) success(op *sim.Op, env *envelope) (*model.Reply, error) {
	in := requestOf(op)
	v := env.content
	if strings.HasSuffix(v.text, "<nil>}") {
		if m := printedReply.FindStringSubmatch(v.text); m != nil {
			return &model.Reply{No: m[1] == "true", Value: m[2], Values: strings.Fields(m[3])}, nil
		}
	}

	switch m := outcomes[v.word()]; {
	case returnsValue(in.Do):
		return b.result(in, v)
	case m != meansOK && v.text != in.Value:
		env.meaning = m
		op.Outcome = env.outcome()
		return nil, nil
	case in.Do == "cas" && env.decided && v.isZero(): // the struct shares its field value with reads
		return done, nil
	}
	b.noteWriteReply(in, v)
	return b.acknowledgement(in, v)
}

// contentOf returns the value in env, the reply in the whole operation e. It is empty if the reply has none.
func (b *requestBuilder) contentOf(e *entry, env *envelope) *value {
	v := env.content
	switch {
	case env.notFound || env.meaning == meansMissing || env.meaning == meansRefused && returnsValue(env.do):
		v = nil
	case v != nil || env.meaning != meansOK:
	case returnsValue(env.do):
		v = b.fill(env.do, "output", nil, e.line)
		if v == nil && len(env.flags) == 0 && !b.numeric() {
			b.doubt(e, env.do, replyFlag{}, omittedZero)
		}
	case env.do == "cas" && env.absent && !env.decided && len(env.others) == 0:
		b.doubt(e, env.do, replyFlag{}, emptyOutput)
	}
	return cmp.Or(v, &value{line: e.line})
}

// newEnvelope returns an empty reply to the request in. It is valid until the next call.
func (b *requestBuilder) newEnvelope(in *model.Request) *envelope {
	b.env = envelope{do: in.Do, key: in.Key, mayRefuse: b.mayRefuse(in), showsAbsence: b.showsAbsence(in),
		conditional: b.isConditional(in), flags: b.env.flags[:0], others: b.env.others[:0]}
	return &b.env
}

// openOutput returns v, the output of the entry e with the request in, as an envelope, also if it is a plain value or
// nil.
func (b *requestBuilder) openOutput(e *entry, in *model.Request, v *value) *envelope {
	env := b.newEnvelope(in)
	env.content = v
	if b.isEnvelope(in, v) {
		if returnsValue(in.Do) && v.text != mappedEnvelope {
			b.noteOpened(v, e.line)
		}
		env.content = nil
		b.openEnvelope(e, v, env)
		if v.text != mappedEnvelope {
			return env
		}
	}
	if env.content == nil || returnsValue(in.Do) || in.Do == "" {
		return env
	}
	if env.content.is(kindBool) && (env.content.text != in.Value || in.Do == "cas") {
		env.flags = append(env.flags, replyFlag{name: "output", path: strings.TrimSuffix(b.outputPrefix, "."),
			kind: acceptFlag, set: env.content.text == "true", inner: true})
		env.content = &value{line: e.line}
		env.decided = true
	}
	content, refused := openAnswer(in, env.content)
	env.content = content
	env.no = env.no || refused
	return env
}

// noteOpened records that the map v in a line was taken for a struct around the reply to a read.
func (b *requestBuilder) noteOpened(v *value, line int) {
	if sameKeys(v, b.lastOpened) {
		return
	}
	b.lastOpened = v.clone()
	if keys := keysOf(v); b.opened[keys] == 0 {
		b.opened[keys] = line
	}
}

// sameKeys reports whether two maps have the same keys in the same order. w may be nil.
func sameKeys(v, w *value) bool {
	same := w != nil && len(v.items) == len(w.items)
	for i := 0; same && i < len(v.items); i += 2 {
		same = v.items[i].text == w.items[i].text
	}
	return same
}

// showsAbsence reports whether the answer that the key has no value is a reply of the model to a request.
func (b *requestBuilder) showsAbsence(in *model.Request) bool {
	switch in.Do {
	case "", "read", "dequeue", "drain", "delete", "remove":
		return !b.is("bank")
	}
	return in.Do == "cas" && in.Old != ""
}

// openAnswer returns the value in a plain output, and whether the output is a refusal.
func openAnswer(in *model.Request, v *value) (content *value, refused bool) {
	yes, isAnswer := answers[v.word()]
	if in.Do == "cas" && v.is(kindText) && v.text != in.Value && v.text != in.Old {
		isAnswer = isAnswer || slices.Contains(missingWords, plainName(v.word()))
	}
	if returnsValue(in.Do) || !isAnswer {
		return v, false
	}
	echo := v.text == in.Value && in.Do != "cas"
	return &value{line: v.line}, !yes && !echo
}

// mayRefuse reports whether a refusal of a request reveals the state. Other refused requests simply failed.
func (b *requestBuilder) mayRefuse(in *model.Request) bool {
	switch in.Do {
	case "cas", "delete", "remove", "acquire", "release", "transfer":
		return true
	}
	return in.Do == "add" && !b.is("counter") || b.isConditional(in)
}

// acknowledgement returns the reply with the value v to a change that took place.
func (b *requestBuilder) acknowledgement(in *model.Request, v *value) (*model.Reply, error) {
	switch {
	case in.Do == "txn":
		return b.transactionResult(in, v, v.line)
	case v.empty():
	case in.Do == "acquire":
		return b.token(in, v)
	case in.Do == "add" && b.is("counter"), in.Do == "append" && b.is("log"):
		number, err := numberOf(v)
		return &model.Reply{Value: number}, err
	case in.Do == "cas" && v.text != "1" && v.String() != in.Value && v.String() != in.Old:
		return nil, wrong(v.line, `want true, false or {"ok": false, "value": 3} as the output of cas, not %s`,
			v.excerpt())
	case in.Do != "write" && in.Do != "cas":
		return &model.Reply{Value: v.String()}, nil
	}
	return done, nil
}

// token returns the reply to acquire. Only an integer that the call did not have is a fencing token.
func (b *requestBuilder) token(in *model.Request, v *value) (*model.Reply, error) {
	number, ok := literal.Number(v.text)
	if !ok || number == in.Value {
		return done, nil
	}
	if _, err := strconv.ParseInt(number, 10, 64); err != nil {
		return nil, wrong(v.line, "want an integer of at most 64 bits as the fencing token, not %s", v.excerpt())
	}
	return &model.Reply{Value: number}, nil
}

// numberOf returns the number that v is, or "" for no value.
func numberOf(v *value) (string, error) {
	number, ok := literal.Number(strings.TrimSpace(v.text))
	if !ok && !v.empty() {
		return "", wrong(v.line,
			"want a number as the output, not %s; for an error, set the outcome to failed or unknown",
			v.excerpt())
	}
	return number, nil
}

// assign sets a text of a reply to the name of v.
func (b *requestBuilder) assign(text *string, v *value) {
	*text = b.name(v)
	if b.untyped && v.is(kindNumber) {
		b.spelledOutputs = append(b.spelledOutputs, spelledOutput{text, v.line})
	}
}

// result returns the reply with the value v to a read, a dequeue or a drain.
func (b *requestBuilder) result(in *model.Request, v *value) (out *model.Reply, err error) {
	if v.empty() {
		return done, nil
	}
	out = &model.Reply{}
	switch {
	case b.is("counter"):
		out.Value, err = numberOf(v)
	case b.is("bank"):
		out.Values, err = balances(v)
	case b.is("set", "log") || in.Do == "drain":
		if v.kind != kindList && v.kind != kindSet {
			return nil, wrong(v.line, "want a list of elements as the result of %s, not %s", in.Do, v.excerpt())
		}
		out.Values = b.elements(v.items)
	case b.is(""): // the model may use either
		b.assign(&out.Value, v)
		out.Values = b.elements(v.items)
	default:
		b.assign(&out.Value, v)
	}
	return out, err
}

// elements returns the names of values.
func (b *requestBuilder) elements(items []value) []string {
	all := slices.Grow([]string(nil), len(items))[:len(items)]
	for i := range items {
		b.assign(&all[i], &items[i])
	}
	return all
}

// balances returns the accounts and balances of a read in turn. A list of numbers alone is ambiguous: older tests of
// Jepsen list the balances without the accounts.
func balances(v *value) ([]string, error) {
	if v.kind < kindList || len(v.items)%2 != 0 || v.kind != kindMap && len(v.items) > 0 &&
		(v.items[0].kind == kindNumber || v.items[0].kind >= kindList) {
		return nil, wrong(v.line, "want a map from accounts to balances as the result of read, not %s", v.excerpt())
	}
	all := make([]string, 0, len(v.items))
	for pair := range slices.Chunk(v.items, 2) {
		balance, err := numberOf(&pair[1])
		if err != nil {
			return nil, err
		}
		all = append(all, pair[0].String(), cmp.Or(balance, "nil"))
	}
	return all, nil
}

// transactionResult returns the reply to the transaction in from the line called. v repeats its accesses with the
// values that were read, or lists one value for each access.
func (b *requestBuilder) transactionResult(in *model.Request, v *value, called int) (*model.Reply, error) {
	if isGrouped(v) || in.Key != "" && v.isPair() && v.items[1].kind == kindList && v.items[0].String() == in.Key {
		if v.items[0].String() != in.Key {
			return nil, differs(v.line, "key", called)
		}
		v = &v.items[1]
	}

	results := slices.Clone(v.items)
	if len(results) > 0 && results[0].kind == kindList {
		accesses, err := b.transaction(v)
		if err != nil {
			return nil, err
		}
		if !slices.Equal(accesses, in.Txn) {
			return nil, differs(v.line, "list of accesses", called)
		}
		for i, a := range v.items {
			results[i] = value{}
			if len(a.items) > 2 {
				results[i] = a.items[2]
			}
		}
	} else if v.kind < kindList {
		results = []value{*v}
	}
	unanswered := in.Txn[min(len(results), len(in.Txn)):]
	if v.kind > kindList || slices.ContainsFunc(unanswered, func(a model.Access) bool { return !a.Write }) {
		return nil, wrong(v.line, "want a list with a value for each access of the transaction, not %s", v.excerpt())
	}
	return &model.Reply{Values: b.elements(results)}, nil
}
