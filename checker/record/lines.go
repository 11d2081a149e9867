package record

import (
	"cmp"
	"math"

	"schism/sim"
)

// appendTimed adds the whole operation e with the input in. replied is the outcome that its output shows, which
// takes precedence over a success.
func (b *builder) appendTimed(e *entry, in any, replied sim.Outcome) (*sim.Op, error) {
	if e.clientName() == nil {
		return nil, wrong(e.line, "want client and input in %s%s", e.all.excerpt(), remedy(e, "client", e.others))
	}
	call, err := b.instant(e.call)
	if err != nil {
		return nil, err
	}
	times, returned := span{call, moment{whole: math.MaxInt64}}, !neverReturned(e.ret, call)
	outcome, err := b.outcomeOf(e, returned)
	if err != nil {
		return nil, err
	}
	if outcome == sim.OK || replied == sim.Unknown && e.outcome.empty() {
		outcome = replied
	}
	if outcome != sim.Unknown {
		if times.ret, err = b.instant(e.ret); err != nil {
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
	op.Outcome, op.Call, op.Return = outcome, 0, 0
	if e.seconds.isPair() {
		times.call, _ = parseMoment(e.seconds.items[0].text)
		times.ret, _ = parseMoment(e.seconds.items[1].text)
	}
	if e.seconds.isPair() || b.form != numbers {
		op.Call, op.Return = times.call.time(), times.ret.time()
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
	if b.form = cmp.Or(b.form, form); form != b.form {
		return m, wrong(v.line, "the time %s is %s, but the first one is %s; use one form", v.excerpt(), form, b.form)
	}
	return m, nil
}

// outcomes maps the names of outcomes, here and in other tools. An error does not prove that nothing happened.
var outcomes = map[string]sim.Outcome{
	"ok": sim.OK, "success": sim.OK, "succeeded": sim.OK, "committed": sim.OK, "completed": sim.OK, "done": sim.OK,
	"failed": sim.Failed, "fail": sim.Failed, "failure": sim.Failed, "aborted": sim.Failed,
	"unknown": sim.Unknown, "info": sim.Unknown, "indeterminate": sim.Unknown, "error": sim.Unknown,
	"pending": sim.Unknown,
	"timeout": sim.Unknown, "timed-out": sim.Unknown, "timed out": sim.Unknown, "timed_out": sim.Unknown,
	"timedout": sim.Unknown,
}

// outcomeOf returns the outcome of a whole operation, which has a time of return if returned is set.
func (b *builder) outcomeOf(e *entry, returned bool) (sim.Outcome, error) {
	named := e.outcome
	if named.empty() && !isHTTPSuccess(e.status.word()) { // a success is the default
		named = e.status
	}
	if _, ok := outcomes[e.kind.word()]; ok && named.empty() {
		named = e.kind
	}
	if named.empty() {
		if !returned || isError(e.failure) {
			return sim.Unknown, nil
		}
		return sim.OK, b.fields.hiddenOutcome(e.line, e.others)
	}
	outcome, ok := outcomes[named.word()]
	switch {
	case !ok:
		return 0, unknownOutcome(named)
	case outcome != sim.Unknown && !returned:
		return 0, wrong(e.line, "want a time as return for an operation with the outcome %s%s", outcome,
			remedy(e, "return", e.others))
	}
	return outcome, nil
}

// isError reports whether the field for an error holds one.
func isError(v *value) bool {
	switch v.word() {
	case "false", "0", "ok", "none", "<nil>":
		return false
	}
	return !v.empty()
}
