package record

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"schism/sim"
)

// appendTimed adds the whole operation e with the input in, and sets the meaning of its reply env.
func (b *builder) appendTimed(e *entry, in any, env *envelope) (*sim.Op, error) {
	if e.clientName() == nil {
		b.report(b.askField(e, "client=NAME", "the client of the operation (without clients, use omitted.client=0)"))
	}
	if e.call == nil {
		b.settle(e, env, true)
		return nil, b.askField(e, "call=NAME,return=NAME", "the times of the call and the return, or else the type "+
			"of an event (type=NAME,type.WORD=call,type.WORD=return)")
	}
	call, err := b.instant(e.call)
	if err != nil {
		return nil, err
	}
	times := span{call, moment{whole: math.MaxInt64}}
	returned := !neverReturned(e.ret, call)
	b.settle(e, env, returned)
	// Some programs log no return after any error, even one that answers the operation.
	if !returned && env.meaning != meansUnknown && (env.meaning == meansOK || env.failure == nil) {
		return nil, b.askField(e, "return=NAME", "a time as return for the outcome "+meaningWords[env.meaning])
	}
	outcome := env.outcome()
	if outcome != sim.Unknown && returned {
		times.ret, err = b.instant(e.ret)
		if err != nil {
			return nil, err
		}
		if times.ret.compare(call) < 0 {
			return nil, wrong(e.line, "the operation returns at %s, before it is called at %s", e.ret, e.call)
		}
	}
	b.fields.observe(e.line, e.others, "return", e.ret != nil, func(f unknownField) bool {
		at, form := parseMoment(f.value.text)
		return e.outcome == nil && form == b.form && at.compare(call) >= 0
	})
	b.spans = append(b.spans, times)
	op := b.append(in, e.clientName().String(), e.line)
	op.Outcome = outcome
	op.Return = 0
	if outcome != sim.Unknown && !returned { // an error has answered it at a time that the file does not have
		times.ret = times.call
	}
	if e.seconds.isPair() {
		times.call, _ = parseMoment(e.seconds.items[0].text)
		times.ret, _ = parseMoment(e.seconds.items[1].text)
	}
	if e.seconds.isPair() || b.form != numbers {
		op.Call = times.call.time()
		op.Return = times.ret.time()
	}
	return op, nil
}

// note adds a line about a fault or another event, such as {"at": 5, "kind": "fault", "note": "heal"}.
func (b *builder) note(e *entry) error {
	if text(e.all, "kind") == "model" { // it is no event, and package files reads it
		return nil
	}
	at, err := b.instant(cmp.Or(e.all.field("at"), &value{line: e.line}))
	if err != nil {
		return err
	}
	b.h.Faults = append(b.h.Faults, Fault{Line: e.line, Text: e.note.String(), Kind: text(e.all, "kind")})
	b.notes = append(b.notes, at)
	return nil
}

// instant returns the time v, which must have the form of the other times in the file.
func (b *builder) instant(v *value) (moment, error) {
	m, form := parseMoment(v.text)
	if form == "" || m.whole == math.MaxInt64 || m.whole == math.MinInt64 {
		return m, wrong(v.line, "want a time, as a number or like 2026-01-31T12:00:00.5Z, not %s", v.excerpt())
	}
	b.form = cmp.Or(b.form, form)
	if form != b.form {
		return m, wrong(v.line, "the time %s is %s, but the first one is %s; use one form", v.excerpt(), form, b.form)
	}
	return m, nil
}

// remark is a line that is no operation, in a layout of the program's own.
type remark struct {
	Fault
	// entry is a copy of the line, if it is the first remark.
	entry *entry
	// at is its time in a file of whole operations. form is "" if it has none, and ops counts the operations before it.
	at   moment
	form clock
	ops  int
}

// remark adds a line that is no operation.
func (b *builder) remark(e *entry) {
	r := remark{Fault: Fault{Seq: b.seq, Line: e.line, Text: strings.ReplaceAll(e.all.edn(false), `"`, "")},
		ops: len(b.spans)}
	r.Text = strings.TrimSuffix(strings.TrimPrefix(r.Text, "{"), "}")
	if at := cmp.Or(e.call, e.time, e.all.field("at")); at != nil {
		r.at, r.form = parseMoment(at.text)
	}
	if len(b.remarks) == 0 {
		r.entry = e.clone()
	}
	b.remarks = append(b.remarks, r)
}

// askAboutRemarks asks for the essential fields if no line of the file was taken for an operation.
func (b *builder) askAboutRemarks() {
	if len(b.remarks) > 0 && len(b.h.Ops) == 0 && len(b.questions) == 0 && b.remarks[0].entry.kind.word() != "info" {
		b.report(b.askField(b.remarks[0].entry, "client=NAME,call=NAME,return=NAME,op=NAME",
			"operations, with a client, the times of the call and the return, and a name"))
	}
}

// placeRemarks adds the remarks to the faults. Among whole operations, a remark without a time stands at the call of
// the next operation in the file.
func (b *builder) placeRemarks() {
	for _, r := range b.remarks {
		b.h.Faults = append(b.h.Faults, r.Fault)
		if r.form != b.form && len(b.spans) > 0 {
			r.at = b.spans[min(r.ops, len(b.spans)-1)].call
		}
		b.notes = append(b.notes, r.at)
	}
	if b.form == "" {
		slices.SortStableFunc(b.h.Faults, func(f, g Fault) int { return cmp.Compare(f.Line, g.Line) })
	}
}
