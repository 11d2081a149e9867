package record

import (
	"cmp"
	"slices"

	"schism/sim"
)

// meaning is the meaning of a status, an error or a flag for its operation. ParseFields describes each.
type meaning uint8

const (
	meansOK meaning = iota
	meansMissing
	meansRefused
	meansFailed
	meansUnknown
)

// meaningWords has the word for each meaning in a mapping.
var meaningWords = []string{"ok", "missing", "refused", "failed", "unknown"}

// outcome returns the outcome of the operation with the reply env. A refusal is an answer if it reveals the state, as
// that of a compare-and-set does. A plain write or a read that is refused has simply failed.
func (env *envelope) outcome() sim.Outcome {
	switch {
	case env.meaning == meansUnknown:
		return sim.Unknown
	case env.meaning == meansFailed, env.meaning == meansRefused && env.do == "read":
		return sim.Failed
	case env.meaning == meansOK, env.mayRefuse, returnsValue(env.do):
		return sim.OK
	}
	return sim.Failed
}

// outcomes maps the names of outcomes, here and in other tools. An error does not prove that nothing happened.
var outcomes = map[string]meaning{
	"ok": meansOK, "success": meansOK, "succeeded": meansOK, "committed": meansOK, "completed": meansOK,
	"done":   meansOK,
	"failed": meansFailed, "fail": meansFailed, "failure": meansFailed, "aborted": meansFailed,
	"unknown": meansUnknown, "info": meansUnknown, "indeterminate": meansUnknown, "error": meansUnknown,
	"pending": meansUnknown, "timeout": meansUnknown, "timed-out": meansUnknown, "timed out": meansUnknown,
	"timed_out": meansUnknown, "timedout": meansUnknown,
}

// meaningNamed returns the meaning that a word on the right side of an item names.
func meaningNamed(word string) (meaning, bool) {
	if i := slices.Index(meaningWords, word); i >= 0 {
		return meaning(i), true
	}
	m, ok := outcomes[word]
	return m, ok
}

// Further words of a status: for a success, and for a success that found no value.
var (
	successWords = []string{"0", "created", "updated", "stored", "written", "applied", "deleted", "found"}
	missingWords = []string{"404", "notfound", "missing", "nokey", "errnokey", "empty", "absent", "keynotfound",
		"errnotfound", "errkeynotfound", "nosuchkey"}
)

// statusMeaning returns the meaning of the word of a status.
func statusMeaning(word string) (meaning, bool) {
	if m, ok := meaningNamed(word); ok {
		return m, true
	}
	switch yes, isAnswer := answers[word]; {
	case isAnswer && !yes:
		return meansRefused, true
	case isAnswer, isHTTPSuccess(word), slices.Contains(successWords, word):
		return meansOK, true
	}
	return meansMissing, slices.Contains(missingWords, plainName(word))
}

// isHTTPSuccess reports whether a status is one of HTTP's 2xx.
func isHTTPSuccess(status string) bool { return len(status) == 3 && status[0] == '2' }

// isError reports whether the field for an error holds one.
func isError(v *value) bool {
	switch v.word() {
	case "false", "0", "ok", "none", "<nil>":
		return false
	}
	return !v.empty()
}

// settle sets the meaning of env, the reply in the whole operation e, which has a time of return if returned is set.
// The evidence counts in this order: the text of an error if it says that the key is missing or the mapping translates
// it, a status in the line, a status in the reply, any other error or the lack of a return, and the flags.
func (b *builder) settle(e *entry, env *envelope, returned bool) {
	b.takeFlags(e, env)
	b.noteIgnored(e.others)
	b.noteIgnored(env.others)
	m, stated := b.lineStatus(e, env)
	errorInReply := env.failure != nil && !isError(e.failure)
	switch {
	case isError(e.failure):
		env.failure = e.failure
	case env.failure == nil && !e.outcome.empty() && m >= meansFailed && isError(e.status):
		env.failure = e.status // as in "outcome": "error", "status": 404
	}
	inner := b.replyStatus(e, env)
	if inner != m && (m == meansOK || inner == meansUnknown && e.outcome.empty()) {
		m = inner
		stated = false
	}
	switch {
	case env.failure != nil:
		// A status "ok" beside the output may only say that a reply came, and does not overrule an error in that reply.
		statusDecides := m != meansOK && (stated || returned) || stated && (!errorInReply || !e.outcome.empty())
		if !statusDecides {
			m = meansUnknown
		}
		m = b.errorMeaning(env, m, statusDecides)
	case !returned && !stated:
		m = meansUnknown
	case m == meansFailed && !stated && env.hasRefusal(): // a refusal shows more than a failure
		m = meansRefused
	case m == meansOK:
		m = b.flagsMeaning(e, env, stated)
	}
	env.meaning = m
	if m != meansOK {
		if env.failure != nil || stated || !env.status.empty() {
			b.habits.of(env.do).refusedByStatus = true
		} else if slices.ContainsFunc(env.flags, func(f replyFlag) bool { return f.implied }) {
			// The line may lack its flag because it got no reply, and not because the flag is false.
			b.suspectFailure(e, env, e.others)
		}
		return
	}
	if !stated {
		b.suspectFailure(e, env, e.others)
	}
	if e.outcome.empty() {
		b.suspectFailure(e, env, env.others)
	}
}

// lineStatus returns the meaning of the status at the top level of e, and whether e has one.
func (b *builder) lineStatus(e *entry, env *envelope) (m meaning, stated bool) {
	named := e.outcome
	if named.empty() {
		named = e.status
		if isHTTPSuccess(named.word()) && !b.translates(named) { // a success is the default
			named = nil
		}
	}
	if named.empty() && isOutcomeWord(e.kind.word()) {
		named = e.kind
	}
	if named.empty() {
		return meansOK, false
	}
	m, err := b.statusMeaning(named)
	if m == meansRefused && env.mayRefuse && named.word() != "mismatch" && !b.translates(named) {
		// A server that is "busy" says nothing about the state, unlike a lock that is.
		err = askMeaning(e.line, "outcome", named.word(), "the status %s may be an answer to this %s, or a failure",
			named.excerpt(), env.do)
	}
	b.report(err)
	return m, true
}

// replyStatus returns the meaning of the status in the struct around a reply. A status that is not understood raises a
// question, unless another field decides: a flag, the outcome of the line, or an error.
func (b *builder) replyStatus(e *entry, env *envelope) meaning {
	if env.status.empty() {
		return meansOK
	}
	m, err := b.statusMeaning(env.status)
	if err != nil && (env.decided || !e.outcome.empty() || env.failure != nil || env.isLost()) {
		m = meansOK
		err = nil
	}
	b.report(err)
	env.decided = true
	return m
}

// statusMeaning returns the meaning of a status, or meansUnknown with the question about it.
func (b *builder) statusMeaning(status *value) (meaning, error) {
	word := status.word()
	m, ok := b.mapping.outcome(word)
	if !ok {
		m, ok = statusMeaning(word)
	}
	if !ok {
		return meansUnknown, askMeaning(status.line, "outcome", word, "want the outcome ok, failed or unknown, not %s",
			status.excerpt())
	}
	return m, nil
}

// translates reports whether the mapping gives a status a meaning.
func (b *builder) translates(status *value) bool {
	_, ok := b.mapping.outcome(status.word())
	return ok
}

// errorMeaning returns the meaning of env, a reply with an error, and lists the error. otherwise is the meaning that
// the other fields give the reply; stated is set if that is a status, and not the default for errors.
//
// Many clients report a key without a value as an error. Such a read is an answer that can show a lost write, so an
// error that may mean this must not count as an unknown outcome.
func (b *builder) errorMeaning(env *envelope, otherwise meaning, stated bool) meaning {
	text := env.failure.String()
	line := env.failure.line
	general := b.errors.withoutKey(text, env.key)
	m, translated := b.mapping.outcome(wordOf(text))
	if !translated {
		m = cmp.Or(env.labMeaning, otherwise)
	}

	doubt := ""
	switch class := b.errors.class(general); {
	case translated, env.labMeaning != meansOK, m == meansMissing:
	case class == transient && !(env.conditional && conflictPattern.MatchString(general)):
	case class == surelyMissing && (env.showsAbsence || env.do == "write" && m == meansUnknown && !stated):
		m = meansMissing
	case env.conditional && (!stated || m == meansFailed): // "fail" leaves open whether the condition was the reason
		doubt = "the error %s may mean that the write was refused for its condition"
	case !env.showsAbsence:
	case class == perhapsMissing && m != meansOK:
		doubt = "the error %s may mean that the key has no value"
	case class == unclear && (returnsValue(env.do) || env.do == "") && !stated:
		doubt = "want the meaning of the error %s"
	}
	if doubt != "" {
		b.questions.add(ask(line, "outcome."+patternOf(general)+"=MEANING", doubt, quote(general)))
	}
	b.errors.add(general, m, line)
	return m
}
