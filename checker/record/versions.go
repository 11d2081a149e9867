package record

import (
	"cmp"
	"slices"
	"strings"

	"schism/checker/internal/literal"
	"schism/checker/model"
	"schism/sim/lazyregexp"
)

// The fields of a mapping for the version that a write requires, and for the version in a reply. No format has them
// under these names, since a field "version" may be either one, or neither.
const inputVersion, outputVersion = "version", "output-version"

// mappedPrefix begins the names under which the mapper passes on these two fields.
const mappedPrefix = "\x00"

// isVersionField reports whether a field of a mapping is one of the two.
func isVersionField(field string) bool { return field == inputVersion || field == outputVersion }

// hasVersions reports whether the mapping locates versions.
func (f Fields) hasVersions() bool { return f.path(inputVersion) != "" || f.path(outputVersion) != "" }

// isRegisterModel reports whether the model with a name has one value for each key.
func isRegisterModel(name string) bool {
	return name == "kv" || name == "register" || name == "cas-register"
}

// The errors of the key-value lab of MIT 6.5840, as words.
const errNoKey, errVersion, errMaybe = "errnokey", "errversion", "errmaybe"

// guessVersions recognizes the structs of that lab. In other files, it guesses only the version in the replies, once
// the mapping has the version of the writes.
func (n *inference) guessVersions() {
	input := n.located["input"]
	if isRegisterModel(n.model) && isLab(input, n.located["output"]) && !n.given.ignores(input.field("version").path) {
		if n.given.path(inputVersion) == "" {
			n.guess(inputVersion, input.field("version"))
		}
		n.guessWord(inputVersion, "", "kind", "lab")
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
	isLabError := func(word string) bool {
		return slices.Contains([]string{"ok", errNoKey, errVersion, errMaybe}, word)
	}
	counts := func(c *column) bool { return c.only(kindNumber) || c.some(literal.Digits) }
	return input.field("op") != nil && input.field("key") != nil && counts(input.field("version")) &&
		counts(output.field("version")) && output.field("err").some(isLabError)
}

// setCondition records the version that the write in requires. v is nil or empty if it requires none.
func (b *requestBuilder) setCondition(in *model.Request, v *value, line int) {
	if !b.versioned || returnsValue(in.Do) {
		return
	}
	if v == nil {
		v = b.omittedValue(in.Do, inputVersion, line)
	}
	if v.empty() {
		return
	}

	meaning := b.conditionMeaning(v, line)
	if meaning == "none" {
		return
	}
	b.detail(in, func(d *model.Detail) {
		d.IfMissing = meaning == "missing"
		d.IfExists = meaning == "exists"
		if meaning == "token" {
			d.If = b.versionText(v)
		}
	})
}

// specialVersions lists the conditions whose meaning differs between stores. For example, 0 asks for a missing key in
// etcd, is the first version in ZooKeeper, and is no condition in a Go struct that leaves the field unset.
var specialVersions = []string{"0", "-1", "*"}

// conditionMeanings lists the meanings that a mapping can give these.
var conditionMeanings = []string{"none", "missing", "exists", "token"}

// conditionMeaning returns an element of conditionMeanings for the version v of a write. It asks instead of guessing,
// since each wrong guess gives a wrong verdict.
func (b *requestBuilder) conditionMeaning(v *value, line int) string {
	word := v.String()
	if b.h.Details.Counted || !slices.Contains(specialVersions, word) {
		return "token"
	}

	meaning := b.mapping.meaning(inputVersion, "", word)
	if meaning == "" && b.mapping.meaning(inputVersion, "", "kind") != "opaque" {
		b.report(ask(line, inputVersion+"."+word+"=MEANING", "the version %s of a write may mean no condition (none), "+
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
	return b.versioned && b.h.Details.Of[in].IsConditional()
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

// setVersion records the version v, which may be nil, in the reply out. A struct that all replies share has a 0 where
// it has no version. A refusal may repeat the version of its request.
func (b *requestBuilder) setVersion(in *model.Request, out *model.Reply, v *value) {
	if !b.versioned || v.empty() || out == nil {
		return
	}
	switch {
	case b.h.Details.Counted && in.Do == "read":
	case b.h.Details.Counted, v.isZero(), v.String() == "0", out.No && v.String() == b.h.Details.Of[in].If:
		return
	case in.Do == "delete" && !out.No: // this may be the last version, or that of the deletion
		return
	}
	b.detail(in, func(d *model.Detail) { d.Version = b.versionText(v) })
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
