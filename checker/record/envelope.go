package record

import (
	"slices"
	"strings"

	"schism/checker/model"
	"schism/sim"
)

// envelope is a struct around a reply, such as {"status": "ok", "value": 1, "version": 7}.
type envelope struct {
	// content is the value of the reply. It is empty if there is none, and absent is set if the struct has no field for
	// it. missing is set if the status says that the object does not exist.
	content         *value
	absent, missing bool
	// outcome is the outcome that the struct shows. refused is set if the server has answered no, and decided if the
	// struct has a field for either.
	outcome          sim.Outcome
	refused, decided bool
	// others lists the fields that are not understood.
	others []unknownField
}

// The fields of envelopes, by their plain names.
var (
	contentFields = []string{"value", "values"}
	acceptFields  = []string{"ok", "success", "succeeded", "swapped", "applied"}
	foundFields   = []string{"found", "exists"}
	statusFields  = []string{"status", "outcome"}
	errorFields   = []string{"error", "err"}
	lostFields    = []string{"unknown", "timeout", "timedout", "indeterminate", "lost"}
)

// Further words of a status: for a success, and for a success that found no value.
var (
	successWords = []string{"0", "created", "updated", "stored", "written", "applied", "deleted", "found"}
	missingWords = []string{"404", "notfound", "missing", "nokey", "errnokey", "empty"}
)

// openEnvelope reads the struct v, the output of the entry e.
func (b *builder) openEnvelope(e *entry, v *value) (envelope, error) {
	env := envelope{outcome: sim.OK, absent: true}
	var status *value
	found := true
	for i := 0; i < len(v.items); i += 2 {
		name, field := plainName(v.items[i].word()), &v.items[i+1]
		switch word := field.word(); {
		case slices.Contains(contentFields, name):
			if env.absent = false; env.content.empty() || name == "values" && !field.empty() {
				env.content = field
			}
		case slices.Contains(acceptFields, name) && (field.is(kindBool) || word == "true" || word == "false"):
			env.decided, env.refused = true, env.refused || word == "false"
		case name == "no":
			env.refused = env.refused || flag(v, "no")
		case slices.Contains(foundFields, name):
			found = found && word != "false"
		case slices.Contains(statusFields, name):
			status = b.mapping.translate("outcome", field)
		case slices.Contains(errorFields, name) && b.mapping.translate("outcome", field) != field:
			status = b.mapping.translate("outcome", field)
		case slices.Contains(errorFields, name):
			if isError(field) && e.outcome.empty() {
				env.outcome = sim.Unknown
			}
		case slices.Contains(lostFields, name) && field.is(kindBool):
			if word == "true" {
				env.outcome = sim.Unknown
			}
		case name != "etcd":
			env.others = append(env.others, unknownField{"output." + v.items[i].text, field, true})
		}
	}
	err := env.applyStatus(status, !e.outcome.empty())
	if env.content == nil || !found || env.missing {
		env.content = &value{line: v.line}
	}
	if env.absent = env.absent && found && !env.missing; err == nil && env.outcome == sim.OK && e.outcome.empty() {
		err = b.fields.hiddenOutcome(e.line, env.others)
	}
	return env, err
}

// applyStatus applies the field status, which may be nil. A status that is not understood is an error, unless another
// field decides: one of the envelope, or else one outside.
func (env *envelope) applyStatus(status *value, decidedOutside bool) error {
	word := status.word()
	outcome, isOutcome := outcomes[word]
	yes, isAnswer := answers[word]
	switch {
	case status.empty():
		return nil
	case isOutcome && outcome == sim.Unknown:
		env.outcome = sim.Unknown
	case isOutcome && outcome == sim.Failed:
		if !env.refused { // a refusal shows more than a failure
			env.outcome = sim.Failed
		}
	case isAnswer && !yes:
		env.refused = true
	case slices.Contains(missingWords, plainName(word)):
		env.missing = true
	case isOutcome, isAnswer, isHTTPSuccess(word), slices.Contains(successWords, word):
	case !env.decided && !decidedOutside && env.outcome == sim.OK:
		return unknownOutcome(status)
	}
	env.decided = true
	return nil
}

// isHTTPSuccess reports whether a status is one of HTTP's 2xx.
func isHTTPSuccess(status string) bool { return len(status) == 3 && status[0] == '2' }

// unknownOutcome returns the error for a word that is no known outcome.
func unknownOutcome(v *value) error {
	return wrong(v.line, "want the outcome ok, failed or unknown, not %s%s", v.excerpt(),
		askMeaning("outcome", v.word()))
}

// isEnvelope reports whether v, the output of the request in, is a struct around a reply, and not a value.
//
// A map is a value if a map with the same keys is written: {"value": "a", "version": 1} can be either. In a file that
// writes no maps, only a bank is read as one.
func (b *requestBuilder) isEnvelope(in *model.Request, v *value) bool {
	switch {
	case !v.is(kindMap):
		return false
	case v.text == mappedEnvelope:
		return true
	case b.writtenMaps[keysOf(v)]:
		return false
	case v.field("ok") != nil, !returnsValue(in.Do):
		return true
	case b.is("bank") && !v.field(contentFields...).is(kindMap) && !v.field(contentFields...).is(kindList),
		len(b.writtenMaps) > 0 && v.field(contentFields...) == nil, b.is("") && v.field(contentFields...) == nil:
		return hasOnlyEnvelopeFields(v)
	}
	return true
}

// hasOnlyEnvelopeFields reports whether all fields of the map v are those of envelopes.
func hasOnlyEnvelopeFields(v *value) bool {
	known := slices.Concat(contentFields, acceptFields, foundFields, statusFields, errorFields, lostFields,
		[]string{"no", "etcd"})
	for i := 0; i < len(v.items); i += 2 {
		if !slices.Contains(known, plainName(v.items[i].word())) {
			return false
		}
	}
	return true
}

// keysOf returns a text that is equal for two maps exactly if they have the same keys.
func keysOf(v *value) string {
	keys := make([]string, 0, len(v.items)/2)
	for i := 0; i < len(v.items); i += 2 {
		keys = append(keys, v.items[i].edn(true))
	}
	slices.Sort(keys)
	return strings.Join(keys, " ")
}

// maxDeferred is the number of operations that wait for a write which shows that their output is a value.
const maxDeferred = 10_000

// deferOperation adds the whole operation e, at once or later. Files are often sorted by client or by return, so a
// read of a map can precede its write. From the first such read on, operations therefore wait until the file ends, or
// until so many have followed that a later write of such a map is refused instead.
func (b *requestBuilder) deferOperation(e *entry) error {
	if err := b.noteWrittenMaps(e); err != nil {
		return err
	}
	output := outputOf(e)
	doubtful := output.is(kindMap) && !b.lookedAhead && !b.is("etcd") && !b.writtenMaps[keysOf(output)]
	if !doubtful && len(b.deferred) == 0 {
		return b.operation(e)
	}
	later := new(entry)
	if err := later.parse(e.all.clone(), b.mapping); err != nil {
		return err
	}
	later.untyped = e.untyped
	if b.deferred = append(b.deferred, later); len(b.deferred) < maxDeferred {
		return nil
	}
	return b.addDeferred()
}

// addDeferred adds the operations that have waited.
func (b *requestBuilder) addDeferred() error {
	for _, e := range b.deferred {
		if err := b.operation(e); err != nil {
			return err
		}
	}
	b.deferred, b.lookedAhead = nil, true
	return nil
}

// noteWrittenMaps records the keys of the maps that the whole operation e has as arguments.
func (b *requestBuilder) noteWrittenMaps(e *entry) error {
	from := e.all
	if e.input.is(kindMap) {
		from = e.input
	}
	written := []*value{from.field("value"), from.field("old")}
	if v := written[0]; v.isPair() {
		written = append(written, &v.items[0], &v.items[1])
	}
	for _, v := range written {
		if !v.is(kindMap) {
			continue
		}
		do := model.Operation(b.mapping.translate("op", from.field("op", "f", "do", "input", "type")).word())
		if keys := keysOf(v); !returnsValue(do) && do != "transfer" {
			if line := b.opened[keys]; line != 0 {
				return wrong(e.line, "this map is written, but one with the same keys was taken for a struct around a "+
					"reply in line %d; sort the file by call", line)
			}
			b.writtenMaps[keys] = true
		}
	}
	return nil
}
