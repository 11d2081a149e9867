package record

import (
	"cmp"
	"slices"
	"strings"

	"schism/checker/internal/literal"
	"schism/checker/model"
	"schism/sim/lazyregexp"
)

// The fields of a mapping for the version that a write requires, for its need of a missing key, and for the version in
// a reply. No format has them under these names, since a field "version" may be either version, or neither.
const inputVersion, ifMissing, outputVersion = "version", "if-missing", "output-version"

// mappedPrefix begins the names under which the mapper passes them on.
const mappedPrefix = "\x00"

// isVersionField reports whether a field of a mapping is one of them.
func isVersionField(field string) bool {
	return field == inputVersion || field == ifMissing || field == outputVersion
}

// hasVersions reports whether the mapping locates one of them.
func (f Fields) hasVersions() bool {
	return slices.ContainsFunc(f.rules, func(r rule) bool { return r.paths != nil && isVersionField(r.field) })
}

// isRegisterModel reports whether the model with a name has one value for each key.
func isRegisterModel(name string) bool {
	return name == "kv" || name == "register" || name == "cas-register"
}

// The errors of the key-value lab of MIT 6.5840, as words.
const errNoKey, errVersion, errMaybe = "errnokey", "errversion", "errmaybe"

func isLabError(word string) bool {
	return slices.Contains([]string{"ok", errNoKey, errVersion, errMaybe}, word)
}

// guessVersions recognizes the structs of that lab, which other stores may have, too. In other files, it guesses only
// the version in the replies, once the mapping has the version of the writes.
func (n *inference) guessVersions(isUnlikeLab bool) {
	input := n.located["input"]
	if isRegisterModel(n.model) && isLab(input, n.located["output"]) && !n.given.ignores(input.field("version").path) {
		if n.given.path(inputVersion) == "" {
			n.guess(inputVersion, input.field("version"))
		}
		if !isUnlikeLab {
			n.guessWord(inputVersion, "", "kind", "lab")
		}
		if !input.field("version").zero {
			n.guessWord(omitted, "", inputVersion, "0")
		}
		if input.field("op").some(func(word string) bool { return word == "0" || word == "1" }) {
			n.guessWord("op", "", "0", "read")
			n.guessWord("op", "", "1", "write")
		}
	}
	path := n.given.and(n.guessed).path(inputVersion)
	if path == "" || n.given.path(outputVersion) != "" {
		return
	}
	if c := n.reply().field(path[strings.LastIndexByte(path, '.')+1:], "version"); !n.used[c] {
		n.guess(outputVersion, c)
	}
}

// ignores reports whether the mapping drops a path.
func (f Fields) ignores(path string) bool {
	return slices.ContainsFunc(f.rules, func(r rule) bool {
		return r.field == ignore && strings.EqualFold(r.paths[0], path)
	})
}

// isLab reports whether two columns hold the lab's structs: {Op, Key, Value, Version} and {Value, Version, Err}.
func isLab(input, output *column) bool {
	counts := func(c *column) bool { return c.only(kindNumber) || c.some(literal.Digits) }
	return input.field("op") != nil && input.field("key") != nil && counts(input.field("version")) &&
		counts(output.field("version")) && output.field("err").some(isLabError)
}

// setIfMissing records that the write in needs a missing key.
func (b *requestBuilder) setIfMissing(in *model.Request) {
	b.detail(in, func(d *model.Detail) { d.IfMissing = true })
}

// setCondition records the condition that the fields of e give the write in.
func (b *requestBuilder) setCondition(in *model.Request, e *entry) {
	if !b.versioned || returnsValue(in.Do) {
		return
	}
	if flag := e.ifMissing; isError(flag) && flag.word() != "no" { // neither empty, 0 nor false
		b.setIfMissing(in)
		b.ifMissingText = cmp.Or(b.ifMissingText, flag.String())
		if flag.String() != b.ifMissingText { // such as true and false in the language of a spreadsheet
			b.report(wrong(e.line, "the field of if-missing is %s here and %s earlier; want one value for a write "+
				"that needs a missing key, and false or nothing for the others", flag.excerpt(),
				quote(b.ifMissingText)))
		}
	}

	v := e.version
	if v == nil {
		v = b.omittedValue(in.Do, inputVersion, e.line)
	}
	if v.empty() || b.h.Details.Of[in].IfMissing && isSpecial(v) { // a create may share its struct with updates
		return
	}
	switch b.versionMeaning(v.String(), e.line) {
	case "missing":
		b.setIfMissing(in)
	case "exists":
		b.detail(in, func(d *model.Detail) { d.IfExists = true })
	case "token":
		b.detail(in, func(d *model.Detail) { d.If = b.versionText(v) })
	}
}

// specialVersions lists the conditions whose meaning differs between stores. For example, 0 asks for a missing key in
// etcd, is the first version in ZooKeeper, and is no condition in a Go struct that leaves the field unset.
var specialVersions = []string{"0", "-1", "*", "true", "false"}

func isSpecial(v *value) bool { return slices.Contains(specialVersions, v.String()) }

// conditionMeanings lists the meanings that a mapping can give these.
var conditionMeanings = []string{"none", "missing", "exists", "token"}

// versionMeaning returns an element of conditionMeanings for a version. It asks instead of guessing, since each wrong
// guess gives a wrong verdict.
func (b *requestBuilder) versionMeaning(word string, line int) string {
	if b.h.Details.Counted || !slices.Contains(specialVersions, word) {
		return "token"
	}

	meaning := b.mapping.meaning(inputVersion, "", word)
	if meaning == "" {
		b.report(ask(line, inputVersion+"."+word+"=MEANING", "the version %s may mean no condition (none), "+
			"that the key must not exist (missing), that it must (exists), or an ordinary version (token)", word))
	}
	return cmp.Or(meaning, "token")
}

// roundedNumber matches a number with an exponent. Many languages have a decimal comma, which makes it a text.
var roundedNumber = lazyregexp.New(`^-?[0-9]+([.,][0-9]+)?[eE]\+[0-9]+$`)

// versionText returns the text of the version v. It refuses a number such as 1.7E+15, in which a spreadsheet has merged
// different versions.
func (b *requestBuilder) versionText(v *value) string {
	if strings.Contains(v.text, "+") && roundedNumber.MatchString(v.text) {
		b.report(wrong(v.line, "the version %s may have been rounded by a spreadsheet; want all its digits", v.text))
	}
	return v.String()
}

// isConditional reports whether the write in requires a version.
func (b *requestBuilder) isConditional(in *model.Request) bool {
	return b.h.Details.Of[in].IsConditional()
}

// detail changes the detail of the operation with the input in.
func (b *requestBuilder) detail(in *model.Request, change func(*model.Detail)) {
	if b.h.Details.Of == nil {
		b.h.Details.Of = make(map[*model.Request]model.Detail)
	}
	d := b.h.Details.Of[in]
	change(&d)
	b.h.Details.Of[in] = d
}

// setVersion records the version v, which may be nil, in the reply out. isMissing is set if the reply says that the key
// does not exist.
func (b *requestBuilder) setVersion(in *model.Request, out *model.Reply, v *value, isMissing bool) {
	if v.empty() {
		return
	}
	isWritten := in.Do != "read" && in.Do != "delete" && !out.No
	b.habits.writesHaveVersions = b.habits.writesHaveVersions || isWritten && !isSpecial(v)

	switch word := v.String(); {
	case b.h.Details.Counted && (in.Do != "read" || isMissing):
	case out.No && word == b.h.Details.Of[in].If: // it repeats the request
	case word == "0" && !b.h.Details.Counted:
		if isWritten || out.Value != "" && !out.No {
			b.zeroVersions = append(b.zeroVersions, zeroVersion{in, v.line})
		}
	case isSpecial(v) && word != "0" && b.mapping.meaning(inputVersion, "", word) != "token":
	case isMissing, in.Do == "delete" && !out.No:
		b.detail(in, func(d *model.Detail) { d.Tombstone = b.versionText(v) })
	default:
		b.detail(in, func(d *model.Detail) { d.Version = b.versionText(v) })
	}
}

// zeroVersion is an operation that has found or left a value, and whose reply has the version 0.
type zeroVersion struct {
	in   *model.Request
	line int
}

// resolveZeroVersions records those versions, if 0 is a token. ZooKeeper counts from 0, but a struct that all replies
// share also has a 0 where it has no version. So the 0 of an update counts only if another update has a version.
func (b *requestBuilder) resolveZeroVersions() {
	for _, z := range b.zeroVersions {
		mayCount := z.in.Do == "read" || b.habits.writesHaveVersions || b.h.Details.Of[z.in].IfMissing
		if mayCount && b.versionMeaning("0", z.line) == "token" {
			b.detail(z.in, func(d *model.Detail) { d.Version = "0" })
		}
	}
}

// contradictsLab reports whether the file has an operation, an error or a field that the lab lacks.
func (b *builder) contradictsLab() bool {
	isOther := func(op *habit) bool { return op.do != "" && op.do != "read" && op.do != "write" }
	isForeign := func(e ErrorText) bool { return !isLabError(wordOf(e.Text)) && b.errors.class(e.Text) != transient }
	return b.habits.writesHaveVersions || slices.ContainsFunc(b.habits.ops, isOther) ||
		slices.ContainsFunc(b.errors.list, isForeign)
}

// versionOf returns the version in the reply to the whole operation e, or nil. In a flat line, reads may have it in the
// field in which writes have their condition.
func (b *requestBuilder) versionOf(e *entry, in *model.Request) *value {
	if b.versioned && e.outputVersion == nil && returnsValue(in.Do) &&
		!strings.Contains(b.mapping.path(inputVersion), ".") {
		return e.version
	}
	return e.outputVersion
}

// returnedVersion returns the version in the return e, or nil. Its field version may only repeat the required one.
func (e *entry) returnedVersion(required string) *value {
	if e.outputVersion == nil && e.version.String() != required {
		return e.version
	}
	return e.outputVersion
}

// applyLabError gives env, the reply to in, the meaning that its error has in the lab, unless the mapping has another.
//
// A clerk returns ErrMaybe if the server has answered a repeated put with ErrVersion. So the put is over, unlike one
// that timed out: either its first attempt has succeeded, or it has found another version.
func (b *requestBuilder) applyLabError(in *model.Request, env *envelope) {
	if !b.h.Details.Counted || env.failure == nil || b.translates(env.failure) {
		return
	}
	switch word := env.failure.word(); {
	case word == errNoKey && in.Do == "read":
		b.detail(in, func(d *model.Detail) { d.Version = "0" })
	case !b.isConditional(in):
	case word == errMaybe:
		env.failure = nil
		b.detail(in, func(d *model.Detail) { d.Maybe = true })
	case word == errVersion:
		env.labMeaning = meansRefused
	case word == errNoKey:
		env.labMeaning = meansMissing
	}
}
