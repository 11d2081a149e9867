package record

import (
	"cmp"
	"slices"
	"strings"

	"schism/checker/model"
)

// envelope is the reply to a whole operation. The output may be a struct around it, such as {"status": "ok",
// "value": 1, "version": 7}.
type envelope struct {
	// do is the operation, or "" if the mapping has yet to name it, and key its key. mayRefuse is set if a refusal of
	// the operation reveals the state, and showsAbsence if the answer that its key has no value does.
	do, key                 string
	mayRefuse, showsAbsence bool
	// conditional is set for a write that requires a version.
	conditional bool

	// content is the value of the reply, or nil. absent is set if the struct has no field for it.
	content *value
	absent  bool
	// status and failure are the fields for a status and for an error, or nil.
	status, failure *value
	flags           []replyFlag
	// labMeaning is the meaning that the lab of MIT 6.5840 gives the error, or meansOK if it gives none.
	labMeaning meaning
	// no is set for a refusal in the words of model.Reply, or by a plain output such as "fail". decided is set if the
	// reply has a field that can refuse.
	no, decided bool
	// others lists the fields that are not understood.
	others []unknownField

	// meaning is the result of builder.settle. notFound is set if a flag says that the key has no value.
	meaning  meaning
	notFound bool
}

// The fields of envelopes apart from flags, by their plain names.
var (
	contentFields = []string{"value", "values"}
	statusFields  = []string{"status", "outcome"}
	errorFields   = []string{"error", "err"}
)

// openEnvelope sorts the fields of the struct v, the output of the entry e, into env.
func (b *builder) openEnvelope(e *entry, v *value, env *envelope) {
	env.absent = true
	for i := 0; i < len(v.items); i += 2 {
		name := b.fields.plain(v.items[i].text)
		field := &v.items[i+1]
		set, isBoolean := boolean(field)
		kind := flagKinds[name]
		if kind == removeFlag && field.kind == kindNumber { // the number of deleted keys
			set = field.text != "0"
			isBoolean = true
		}
		switch {
		case slices.Contains(contentFields, name):
			env.absent = false
			if env.content.empty() || name == "values" && !field.empty() {
				env.content = field
			}
		case name == "no":
			env.no = env.no || set
		case slices.Contains(statusFields, name):
			env.status = field
		case slices.Contains(errorFields, name):
			if isError(field) {
				env.failure = field
			}
		case name == "etcd", kind == foundFlag && !isBoolean:
		default:
			path := b.outputPath(e, v, v.items[i].text)
			if isBoolean {
				env.flags = append(env.flags, replyFlag{name: name, path: path, kind: kind, set: set, inner: true})
				env.decided = env.decided || kind.refuses(env.do)
			}
			if !isBoolean || kind == noFlag {
				env.others = append(env.others, unknownField{path: path, value: field, inner: true})
			}
		}
	}
}

// outputPath returns the path that a field of the struct v, the output of the entry e, has in the file.
func (b *builder) outputPath(e *entry, v *value, name string) string {
	prefix := b.outputPrefix
	switch {
	case v.text == mappedEnvelope: // the rule names a field beside this one
		prefix = prefix[:strings.LastIndexByte(prefix[:len(prefix)-1], '.')+1]
	case v == e.reply:
		prefix = "reply."
	case len(prefix) > len("output.") && strings.EqualFold(prefix[:len("output.")], "output."): // this one lacks that
		prefix = prefix[:len("output.")]
	}
	return b.fields.join(prefix, name)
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
	case len(b.writtenMaps) > 0 && b.writtenMaps[keysOf(v)]:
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
	known := slices.Concat(contentFields, statusFields, errorFields, []string{"no", "etcd"})
	for i := 0; i < len(v.items); i += 2 {
		name := plainName(v.items[i].word())
		if !slices.Contains(known, name) && flagKinds[name] == noFlag {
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
	doubtful := output.is(kindMap) && output.text != mappedEnvelope && !b.lookedAhead && !b.is("etcd") &&
		!b.writtenMaps[keysOf(output)]
	if !doubtful && len(b.deferred) == 0 {
		return b.operation(e)
	}
	b.deferred = append(b.deferred, e.clone())
	if len(b.deferred) == maxDeferred {
		b.addDeferred()
	}
	return nil
}

// addDeferred adds the operations that have waited.
func (b *requestBuilder) addDeferred() {
	for _, e := range b.deferred {
		b.report(b.operation(e))
	}
	b.deferred = nil
	b.lookedAhead = true
}

// noteWrittenMaps records the keys of the maps that the whole operation e has as arguments.
func (b *requestBuilder) noteWrittenMaps(e *entry) error {
	from := e.all
	if e.input.is(kindMap) {
		from = e.input
	}
	written := []*value{from.field("value"), from.field("old"), from.field("new")}
	if v := written[0]; v.isPair() {
		written = append(written, &v.items[0], &v.items[1])
	}
	for _, v := range written {
		if !v.is(kindMap) {
			continue
		}
		name, _ := e.opName()
		do := operationOf(b.mapping.translate("op", cmp.Or(name, e.input)).word())
		keys := keysOf(v)
		if !returnsValue(do) && do != "transfer" {
			if line := b.opened[keys]; line != 0 {
				return wrong(e.line, "this map is written, but one with the same keys was taken for a struct around a "+
					"reply in line %d; sort the file by call", line)
			}
			b.writtenMaps[keys] = true
		}
	}
	return nil
}
