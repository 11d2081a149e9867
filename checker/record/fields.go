package record

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"schism/sim/printable"
)

// Fields maps the fields of a file to those of the formats, for histories that were written from other structs. The
// zero value changes nothing.
type Fields struct{ rules []rule }

// rule is one item of a mapping. It has either paths, or a word and its meaning.
type rule struct {
	// field is a name in mappable, or ignore.
	field string
	// paths has several elements only for a key that consists of several fields.
	paths         []string
	word, meaning string
}

// ignore is the field of a rule that drops its path.
const ignore = "ignore"

// mappable lists the fields that a rule can set. The rules for arguments set fields of the input, if that is a map.
var (
	arguments = []string{"op", "key", "value", "old", "from", "to", "amount"}
	mappable  = slices.Concat([]string{"client", "call", "return", "type", "time", "input"}, arguments,
		[]string{"output", "outcome", "error"})
)

// ParseFields reads a mapping: a list of items with commas between them, such as
//
//	key=path,output=reply.data,op=request.kind,op.0=read,op.1=write,ignore=ttl
//
// An item has one of three forms:
//
//	FIELD=PATH          the field is at this path; of several items for one field, the first with a value applies
//	FIELD.WORD=MEANING  translates a word in the field op, outcome or type
//	ignore=PATH         the field at this path does not affect the verdict
//
// The fields are client, call, return, type, time, input, op, key, value, old, from, to, amount, output, outcome and
// error. A path has names of fields and indexes of lists, with dots between them, in any case. A key may join several
// paths, as in key=table+row. A line that lacks a path is read as it is without the item.
func ParseFields(text string) (Fields, error) {
	var f Fields
	for item := range strings.SplitSeq(text, ",") {
		if strings.TrimSpace(item) == "" {
			continue
		}
		r, err := parseRule(item)
		if err != nil {
			return Fields{}, err
		}
		if slices.ContainsFunc(f.rules, r.contradicts) {
			return Fields{}, fmt.Errorf("%s has two meanings", printable.Excerpt(r.field+"."+r.word))
		}
		f.rules = append(f.rules, r)
	}
	return f, nil
}

// parseRule reads one item of a mapping.
func parseRule(item string) (r rule, err error) {
	left, right, _ := strings.Cut(item, "=")
	field, word, translates := strings.Cut(left, ".")
	r.field, right = strings.ToLower(strings.TrimSpace(field)), strings.TrimSpace(right)
	switch {
	case right == "":
		return r, fmt.Errorf("want FIELD=PATH, such as key=input.path, not %s", printable.Excerpt(item))
	case r.field != ignore && !slices.Contains(mappable, r.field):
		return r, fmt.Errorf("want one of %s or %s before the =, not %s%s", strings.Join(mappable, ", "), ignore,
			printable.Excerpt(r.field), printable.Suggest(r.field, mappable))
	case translates:
		r.word, r.meaning = (&value{text: word}).word(), strings.ToLower(right)
		return r, r.checkMeaning()
	case r.field == "key":
		r.paths = strings.Split(right, "+")
	default:
		r.paths = []string{right}
	}
	for i, path := range r.paths {
		if r.paths[i] = strings.TrimSpace(path); slices.Contains(strings.Split(r.paths[i], "."), "") {
			return r, fmt.Errorf("want a path such as input.path, not %s", printable.Excerpt(right))
		}
	}
	return r, nil
}

// checkMeaning returns an error unless r translates a word into one that its field can have.
func (r rule) checkMeaning() error {
	_, isOutcome := outcomes[r.meaning]
	want := ""
	switch {
	case r.field != "op" && r.field != "outcome" && r.field != "type" || r.word == "":
		return fmt.Errorf("want a word of op, outcome or type, such as op.0=read, not %s",
			printable.Excerpt(r.field+"."+r.word))
	case r.field == "op" && !isOperation(r.meaning):
		want = "an operation, such as read"
	case r.field == "outcome" && !isOutcome:
		want = "ok, failed or unknown"
	case r.field == "type" && !isOutcome && r.meaning != "invoke":
		want = "invoke, ok, fail or info"
	default:
		return nil
	}
	return fmt.Errorf("want %s as the meaning of a word of %s, not %s", want, r.field, printable.Excerpt(r.meaning))
}

// contradicts reports whether r and other give one word different meanings.
func (r rule) contradicts(other rule) bool {
	return r.word != "" && r.field == other.field && r.word == other.word && r.meaning != other.meaning
}

// String returns the item.
func (r rule) String() string {
	if r.word != "" {
		return r.field + "." + r.word + "=" + r.meaning
	}
	return r.field + "=" + strings.Join(r.paths, "+")
}

// String returns the mapping as [ParseFields] reads it.
func (f Fields) String() string {
	items := make([]string, len(f.rules))
	for i, r := range f.rules {
		items[i] = r.String()
	}
	return strings.Join(items, ",")
}

// translate returns v, a word of a field, with the meaning that the mapping gives it. v may be nil.
func (f Fields) translate(field string, v *value) *value {
	for i := range f.rules {
		if r := &f.rules[i]; r.field == field && r.word != "" && r.word == v.word() {
			return &value{kind: kindText, text: r.meaning, line: v.line}
		}
	}
	return v
}

// flagFor returns the flag of the command check that adds items to the mapping, for the remedy in an error. Items with
// text from the file that is too long or unprintable are left out.
func flagFor(items string) string {
	switch plain := strings.ReplaceAll(items, "=", ""); {
	case len(items) > 2*printable.MaxExcerpt || strings.ContainsFunc(items, unicode.IsControl):
		return "--fields"
	case printable.ShellWord(plain) != plain:
		items = printable.ShellWord(items)
	}
	return "--fields " + items
}

// askMeaning returns the end of an error about a word that a field cannot have, "" if no mapping can translate it.
func askMeaning(field, word string) string {
	if word == "" || strings.ContainsAny(word, ",=") {
		return ""
	}
	return "; to translate it, add " + flagFor(field+"."+word+"=MEANING")
}
