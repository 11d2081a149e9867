package record

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
)

// flagKind is the meaning of the name of a boolean field in a reply.
type flagKind uint8

const (
	noFlag flagKind = iota
	// An acceptFlag is true if the operation succeeded. A swapFlag says so only of a compare-and-set, and a removeFlag
	// only of a deletion.
	acceptFlag
	swapFlag
	removeFlag
	// A foundFlag is true if the key has a value, and an absentFlag if it has none.
	foundFlag
	absentFlag
	// A lostFlag is true if the outcome is unknown, and a failureFlag if the operation did not succeed in some way.
	lostFlag
	failureFlag
)

// flagKinds maps the plain names of flags to their kinds.
var flagKinds = withPrefixes(map[string]flagKind{
	"ok": acceptFlag, "success": acceptFlag, "succeeded": acceptFlag, "applied": acceptFlag,
	"swapped": swapFlag,
	"existed": removeFlag, "deleted": removeFlag, "removed": removeFlag,
	"found": foundFlag, "exists": foundFlag, "present": foundFlag,
	"notfound": absentFlag, "missing": absentFlag, "absent": absentFlag,
	"unknown": lostFlag, "timeout": lostFlag, "timedout": lostFlag, "indeterminate": lostFlag, "lost": lostFlag,
	"ambiguous": lostFlag, "uncertain": lostFlag, "pending": lostFlag,
	"failed": failureFlag, "fail": failureFlag, "failure": failureFlag, "aborted": failureFlag,
})

// withPrefixes returns the kinds of flags, also under the longer names that a flat struct gives them, such as cas_ok
// and result_found.
func withPrefixes(kinds map[string]flagKind) map[string]flagKind {
	all := maps.Clone(kinds)
	for _, name := range slices.Sorted(maps.Keys(kinds)) {
		switch kind := kinds[name]; kind {
		case acceptFlag:
			all["cas"+name] = swapFlag
		case swapFlag, foundFlag:
			for _, prefix := range []string{"result", "output", "reply"} {
				all[prefix+name] = kind
			}
		}
	}
	return all
}

// isNegative reports whether false is the value of the flag for an ordinary success.
func (k flagKind) isNegative() bool { return k >= absentFlag }

// refuses reports whether the value false of the flag says that the operation do did not succeed.
func (k flagKind) refuses(do string) bool {
	return k == acceptFlag || k == swapFlag && do == "cas" || k == removeFlag && (do == "delete" || do == "remove")
}

// replyFlag is a boolean field of a reply.
type replyFlag struct {
	// name is its plain name, "output" if it is the whole output, or "outcome" if it stands for the outcome of the
	// line. path is its path.
	name, path string
	kind       flagKind
	// set is its value. inner is set if it is in the output, and not beside it. implied is set if the line omits it.
	set, inner, implied bool
}

// boolean returns the value of v if it is true or false.
func boolean(v *value) (set, ok bool) {
	if v == nil || v.kind == kindNumber {
		return false, false
	}
	word := v.word()
	return word == "true", word == "true" || word == "false"
}

// takeFlags moves the flags at the top level of e to env.
func (b *builder) takeFlags(e *entry, env *envelope) {
	e.others = slices.DeleteFunc(e.others, func(f unknownField) bool {
		if f.value.text != "true" && f.value.text != "false" { // a flag may stand in quotes
			return false
		}
		name := b.fields.plain(f.path)
		kind := flagKinds[name]
		if kind == noFlag && !f.value.is(kindBool) {
			return false
		}
		if name == "applied" { // beside the output, it is seldom set for other operations
			kind = swapFlag
		} else if kind == acceptFlag { // the output may have a flag of the same name
			name = "outcome"
		}
		env.flags = append(env.flags, replyFlag{name: name, path: f.path, kind: kind, set: f.value.text == "true"})
		env.decided = env.decided || kind.refuses(env.do)
		return kind != noFlag
	})
	for _, slot := range []**value{&e.outcome, &e.status} {
		set, ok := boolean(*slot)
		if !ok {
			continue
		}
		env.flags = append(env.flags, b.outcomeFlag(set))
		env.decided = true
		m, translated := b.mapping.outcome((*slot).word())
		if !translated || m == meansMissing || m == meansRefused { // those two yield to an error, as flags do
			*slot = nil
		}
	}
}

// outcomeFlag returns the flag for a boolean in the field outcome. True is a success, unless the name of the field or
// the mapping says the opposite.
func (b *builder) outcomeFlag(set bool) replyFlag {
	path := cmp.Or(b.mapping.path("outcome"), "outcome")
	kind := cmp.Or(flagKinds[b.fields.plain(path)], acceptFlag)
	if m, _ := b.mapping.outcome("true"); m != meansOK || b.fields.is(unknownField{path: path}, likeError) ||
		slices.Contains(errorFields, b.fields.plain(path)) {
		kind = failureFlag
	}
	return replyFlag{name: "outcome", path: path, kind: kind, set: set}
}

// hasRefusal reports whether a flag in the output refuses the operation.
func (env *envelope) hasRefusal() bool {
	return env.no || slices.ContainsFunc(env.flags, func(f replyFlag) bool {
		return f.inner && !f.set && f.kind.refuses(env.do)
	})
}

// isOutcome reports whether f stands for the outcome of its line.
func (f replyFlag) isOutcome() bool { return f.name == "outcome" }

// hasOutcomeFlag reports whether a flag stands for the outcome of the line.
func (env *envelope) hasOutcomeFlag() bool {
	return slices.ContainsFunc(env.flags, replyFlag.isOutcome)
}

// isLost reports whether a flag says that the outcome is unknown.
func (env *envelope) isLost() bool {
	return slices.ContainsFunc(env.flags, func(f replyFlag) bool { return f.set && f.kind == lostFlag })
}

// flagsMeaning returns the meaning that the flags give the operation e, which has a return and no error. stated is set
// if a status in the line says that it succeeded.
func (b *builder) flagsMeaning(e *entry, env *envelope, stated bool) meaning {
	for _, f := range env.flags {
		if f.set && (f.kind == lostFlag || f.kind == failureFlag) && (f.inner || !stated) {
			return b.failureMeaning(e, env, f)
		}
	}
	op := b.habits.of(env.do)
	op.line = cmp.Or(op.line, e.line)
	op.answered++
	for _, f := range env.flags {
		op.count(f, !env.content.isZero())
	}
	b.addOmittedFlags(env, e.line)
	m := meansOK
	if env.no {
		m = meansRefused
	}
	for _, f := range env.flags {
		switch {
		case f.kind == foundFlag && !f.set && (!f.implied || env.content.isZero()), f.kind == absentFlag && f.set:
			env.notFound = true
		case f.set:
		case f.kind.refuses(env.do):
			m = max(m, b.refusalMeaning(e, env, f, stated))
		}
	}
	isAnswer := func(f replyFlag) bool { return !f.isOutcome() && f.kind.refuses(env.do) }
	if m == meansOK && env.do == "cas" && env.hasOutcomeFlag() && !slices.ContainsFunc(env.flags, isAnswer) {
		b.doubt(e, env.do, replyFlag{}, answeredSwap)
	}
	return m
}

// addOmittedFlags adds the flags that the mapping implies and that env lacks.
func (b *builder) addOmittedFlags(env *envelope, line int) {
	for i := range b.mapping.rules {
		r := &b.mapping.rules[i]
		do := env.do
		if r.op == create && do == "write" && env.conditional {
			do = create
		}
		if r.field != omitted || r.op != do && r.op != "" ||
			slices.ContainsFunc(env.flags, func(f replyFlag) bool { return f.name == r.word }) {
			continue
		}
		set, ok := boolean(b.omittedValue(do, r.word, line))
		f := replyFlag{name: r.word, path: r.word, kind: flagKinds[r.word], set: set}
		switch {
		case !ok || r.word == "output" && !env.content.empty() && (do != create || !env.content.isZero()):
			continue
		case r.word == "output" && env.do == "write" && b.mapping.hasVersions() && !env.conditional:
			continue // that result says whether a condition has held, and this write has none
		case r.word == "outcome":
			f = b.outcomeFlag(set)
		case r.word == "output":
			f.kind = acceptFlag
		}
		f.path = cmp.Or(b.habits.of(env.do).flag(f.name).path, f.path)
		f.inner = !f.isOutcome()
		f.implied = true
		env.flags = append(env.flags, f)
		env.decided = true
	}
}

// flagTranslation returns the meaning that the mapping gives the value of the flag f in env. If the line has a flag for
// its outcome, the translations are about that flag, and not about those in the output.
func (b *builder) flagTranslation(env *envelope, f replyFlag) (meaning, bool) {
	if !f.isOutcome() && env.hasOutcomeFlag() {
		return meansOK, false
	}
	word := strconv.FormatBool(f.set)
	name := b.mapping.meaning("outcome", env.do, word)
	if name == "" && (f.isOutcome() || b.mapping.path("outcome") == "" && f.name != "output") {
		name = b.mapping.meaning("outcome", "", word)
	}
	return meaningNamed(name)
}

// failureMeaning returns the meaning of a flag that is true if the operation did not succeed.
func (b *builder) failureMeaning(e *entry, env *envelope, f replyFlag) meaning {
	m, translated := b.flagTranslation(env, f)
	switch {
	case f.kind == lostFlag && (!f.isOutcome() || !translated):
		return meansUnknown
	case !translated:
		b.questions.add(ask(e.line, "outcome.true=MEANING", "the field %s is true, so the operation may not have "+
			"succeeded (if it did, use %s)", quote(f.path), itemFor(ignore, f.path)))
		return meansUnknown
	}
	b.errors.add(f.path+": true", m, e.line)
	return m
}

// refusalMeaning returns the meaning of a flag that is false although the operation has a return and no error.
//
// In the output of a change, such a flag is a refusal. Elsewhere programs also set it to false after a timeout. It then
// gets the strictest meaning, and a doubt: if the history is valid even so, the user need not be asked.
func (b *builder) refusalMeaning(e *entry, env *envelope, f replyFlag, stated bool) meaning {
	m, translated := b.flagTranslation(env, f)
	reads := env.do == "read"
	switch {
	case translated:
	case f.inner && reads && env.hasOutcomeFlag(): // the other flag says that the read has an answer
		if env.content.isZero() {
			return meansMissing
		}
		return meansOK
	case f.kind != acceptFlag, f.name == "output", env.do == "cas" && (f.inner || stated):
		return meansRefused
	case f.inner && !reads:
		if !env.mayRefuse && !returnsValue(env.do) && env.do != "" {
			b.doubt(e, env.do, f, sharedFlag)
		}
		return meansRefused
	case !f.inner && stated && !env.mayRefuse, f.implied && reads && !env.content.isZero():
		return meansOK
	case returnsValue(env.do) && !env.content.isZero():
		b.questions.add(b.falseQuestion(e.line, env.do, f))
		return meansUnknown
	case returnsValue(env.do):
		m = meansMissing
		b.doubt(e, env.do, f, falseFlag)
	case env.mayRefuse:
		m = meansRefused
		b.doubt(e, env.do, f, falseFlag)
	default:
		m = meansFailed
		b.doubt(e, env.do, f, falseFlag)
	}
	if m != meansOK {
		b.errors.add(f.path+": false", m, e.line)
	}
	return m
}

// falseQuestion returns the question about a flag that is false in the operation do.
func (b *builder) falseQuestion(line int, do string, f replyFlag) *question {
	item, readings := "outcome.false=MEANING", "have failed, have an unknown outcome, or not use the field"
	if do != "" {
		item = fmt.Sprintf("outcome.%s.false=MEANING", do)
	}
	if returnsValue(do) {
		readings = "have found nothing, have failed, or not use the field"
	}
	state := "false"
	if f.implied {
		state = "omitted"
	}
	return ask(line, item, "the field %s is %s, so this %s may %s", quote(f.path), state, cmp.Or(do, "operation"),
		readings)
}
