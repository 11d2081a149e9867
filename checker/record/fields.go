package record

import (
	"fmt"
	"slices"
	"strings"

	"schism/sim/printable"
)

// Fields maps the fields of a file to those of the formats, for histories that were written from other structs. The
// readers infer the items that it lacks, so the zero value is enough for most files.
type Fields struct{ rules []rule }

// rule is one item of a mapping. It has either paths, or a word and its meaning.
type rule struct {
	// field is a name in mappable or otherFields.
	field string
	// paths has several elements only for a key that consists of several fields.
	paths []string
	// If field is omitted, word is the plain name of a field, and meaning is its value.
	word, meaning string
	// op, if not "", is the only operation to which word and meaning apply.
	op string
}

const (
	// ignore is the field of a rule that drops its path.
	ignore = "ignore"
	// omitted is the field of a rule that gives a value to a field which a line lacks.
	omitted = "omitted"
	// noteWord is the meaning of a word of op or type that marks a line as no operation.
	noteWord = "note"
)

// mappable lists the fields that a rule can set. The rules for arguments set fields of the input, if that is a map.
var (
	arguments = []string{"op", "key", "value", "old", "new", "from", "to", "amount"}
	mappable  = slices.Concat([]string{"client", "call", "return", "type", "time", "input"}, arguments,
		[]string{"output", "outcome", "error"})
	// otherFields lists the further words with which an item can begin.
	otherFields = []string{inputVersion, ifMissing, outputVersion, replyField, omitted, ignore}
)

// ParseFields reads a mapping: a list of items with commas between them, such as
//
//	key=path,output=reply.data,op=request.kind,op.0=read,op.1=write,ignore=ttl
//
// An item has one of these forms:
//
//	FIELD=PATH          the field is at this path; of several items for one field, the first with a value applies
//	FIELD.WORD=MEANING  translates a word in the field op, outcome, output or type
//	omitted.NAME=VALUE  a line without this field or flag has this value: a number, true, false or null
//	ignore=PATH         the field at this path does not affect the verdict
//	reply.OP=MEANING    the value in the reply to write, append or delete is the key's old or new one, or to ignore
//
// The fields are client, call, return, type, time, input, op, key, value, old, new, from, to, amount, output, outcome
// and error. A compare-and-set replaces old by new, or else by value. A path has names of fields and indexes of lists,
// with dots between them, in any case. A key may join several paths, as in key=table+row. A line that lacks a path is
// read as it is without the item.
//
// The field version is the version that a key must have for a write to succeed, and output-version the one in a reply.
// A write with an empty version has no condition. Without output-version, a read or a return may have its version in
// the field version. Versions are tokens, as [model.Details] describes them. The item version.kind=lab gives them and
// the errors the meanings of MIT 6.5840's lab; version.kind=opaque does not. Otherwise the versions 0, -1, *, true and
// false need a meaning, as in version.0=missing: none, missing, exists or, for the first three, token. In a reply, they
// count only as tokens.
//
// The lab's versions count up from 0, which means a missing key. ErrVersion and ErrNoKey are refusals, and a put with
// ErrMaybe has either succeeded or found another version before it returned. A file is not taken for the lab's if it
// has other operations or errors, or if its puts return a version.
//
// An unread field in the input of a write needs an item. In a line without a separate input, that applies to fields
// that look like a version, and to those that only writes have, apart from names such as latency or node.
//
// A write needs a missing key if its operation is create, or if its field if-missing is neither empty, 0 nor false.
// The item omitted.create.output=false says that a write with any condition was refused if its output is empty or 0.
//
// A word of op means an operation, or note for a line that is none. A word of type means note, one of Jepsen's types
// (invoke, ok, fail, info), or call or return for the two halves of an operation with the fields of JSON Lines.
//
// The words of outcome include statuses and the texts of errors, and a * in them matches any text. They mean:
//
//	ok       the operation succeeded
//	missing  the key has no value: a read found nothing, and a change was refused
//	refused  the server answered no: a compare-and-set found another value, and a write or a read failed
//	failed   the operation surely did not happen
//	unknown  the operation may have happened
//
// The words true and false also translate flags such as "ok". They and omitted may be limited to one operation, as in
// outcome.read.false=missing and omitted.cas.swapped=false.
//
// A word of output is a result that a read of a register, or a dequeue, has in place of a value, as in
// output.NotFound=missing or output.-1=missing. It means missing or failed, or ok if it is a value after all.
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
			return Fields{}, fmt.Errorf("%s has two meanings", printable.Excerpt(r.subject()))
		}
		f.rules = append(f.rules, r)
	}
	return f, nil
}

// parseRule reads one item of a mapping.
func parseRule(item string) (r rule, err error) {
	left, right, _ := strings.Cut(item, "=")
	field, word, translates := strings.Cut(left, ".")
	r.field = strings.ToLower(strings.TrimSpace(field))
	right = strings.TrimSpace(right)
	switch {
	case right == "":
		return r, fmt.Errorf("want FIELD=PATH, such as key=input.path, not %s", printable.Excerpt(item))
	case !slices.Contains(mappable, r.field) && !slices.Contains(otherFields, r.field):
		all := slices.Concat(mappable, otherFields)
		return r, fmt.Errorf("want one of %s before the =, not %s%s", strings.Join(all, ", "),
			printable.Excerpt(r.field), printable.Suggest(r.field, all))
	case translates || r.field == omitted || r.field == replyField:
		r.setWord(wordOf(word))
		r.meaning = strings.ToLower(right)
		return r, r.checkMeaning()
	case r.field == "key":
		r.paths = strings.Split(right, "+")
	default:
		r.paths = []string{right}
	}
	for i, path := range r.paths {
		r.paths[i] = strings.TrimSpace(path)
		if slices.Contains(strings.Split(r.paths[i], "."), "") {
			return r, fmt.Errorf("want a path such as input.path, not %s", printable.Excerpt(right))
		}
	}
	return r, nil
}

// setWord sets the word of r, and the operation that stands before it.
func (r *rule) setWord(word string) {
	r.word = word
	if r.field == replyField {
		r.word = operationOf(word)
	}
	op, rest, _ := strings.Cut(word, ".")
	if word != create+".output" {
		op = operationOf(op)
	}
	isFlag := r.field == "outcome" && (rest == "true" || rest == "false")
	if isOperation(operationOf(op)) && (r.field == omitted || isFlag) {
		r.op = op
		r.word = rest
	}
}

// checkMeaning returns an error unless r translates a word into one that its field can have.
func (r rule) checkMeaning() error {
	switch r.field {
	case omitted:
		return r.checkOmitted()
	case inputVersion:
		if r.word == "kind" {
			return r.checkAmong([]string{"kind"}, []string{"opaque", "lab"})
		}
		if r.word == "true" || r.word == "false" { // a flag is no token
			return r.checkAmong([]string{r.word}, conditionMeanings[:3])
		}
		return r.checkAmong(specialVersions, conditionMeanings)
	case replyField:
		return r.checkAmong(repliedWrites, []string{"old", "new", ignore})
	}
	_, isMeaning := meaningNamed(r.meaning)
	want := ""
	switch {
	case !slices.Contains([]string{"op", "outcome", "output", "type"}, r.field) || r.word == "":
		return fmt.Errorf("want a word of op, outcome, output or type, such as op.0=read, not %s",
			printable.Excerpt(r.subject()))
	case r.field == "op" && !isOperation(operationOf(r.meaning)) && r.meaning != noteWord:
		want = "an operation, such as read, or note"
	case r.field == "outcome" && !isMeaning:
		want = outcomeMeanings
	case r.field == "output" && !slices.Contains([]string{"missing", "failed", "ok"}, r.meaning):
		want = outputMeanings
	case r.field == "type" && !isOutcomeWord(r.meaning) &&
		!slices.Contains([]string{"invoke", "call", "return", noteWord}, r.meaning):
		want = typeMeanings
	default:
		return nil
	}
	return fmt.Errorf("want %s as the meaning of a word of %s, not %s", want, r.field, printable.Excerpt(r.meaning))
}

// checkAmong returns an error unless r gives one of the words one of the meanings.
func (r rule) checkAmong(words, meanings []string) error {
	if slices.Contains(words, r.word) && slices.Contains(meanings, r.meaning) {
		return nil
	}
	return fmt.Errorf("want %s.%s=%s, not %s", r.field, strings.Join(words, "|"), strings.Join(meanings, "|"),
		printable.Excerpt(r.subject()+"="+r.meaning))
}

// The meanings of the words of three fields, as errors list them.
const (
	outcomeMeanings = "ok, missing, refused, failed or unknown"
	outputMeanings  = "missing, failed or ok"
	typeMeanings    = "call, return, invoke, ok, fail, info or note"
)

// checkOmitted returns an error unless r gives a value to a field that can be omitted.
func (r rule) checkOmitted() error {
	switch kind := scalar(r.meaning, 0).kind; {
	case !slices.Contains(omissible, r.word) && flagKinds[r.word] == noFlag:
		return fmt.Errorf("want one of %s or a flag after omitted, as in omitted.client=0, not %s",
			strings.Join(omissible, ", "), printable.Excerpt(r.subject()))
	case kind != kindNil && kind != kindNumber && kind != kindBool:
		return fmt.Errorf("want a number, true, false or null as an omitted value, not %s",
			printable.Excerpt(r.meaning))
	}
	return nil
}

// contradicts reports whether r and other give one word different meanings.
func (r rule) contradicts(other rule) bool {
	return r.word != "" && r.subject() == other.subject() && r.meaning != other.meaning
}

// subject returns the part of the item before the "=".
func (r rule) subject() string {
	switch {
	case r.op != "":
		return r.field + "." + r.op + "." + r.word
	case r.word != "":
		return r.field + "." + r.word
	}
	return r.field
}

// String returns the item.
func (r rule) String() string {
	if r.word != "" {
		return r.subject() + "=" + r.meaning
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

// and returns the mapping with the items of f, followed by those of other.
func (f Fields) and(other Fields) Fields { return Fields{slices.Concat(f.rules, other.rules)} }

// path returns the first path that the mapping gives a field, or "".
func (f Fields) path(field string) string {
	for i := range f.rules {
		if r := &f.rules[i]; r.field == field && r.paths != nil {
			return r.paths[0]
		}
	}
	return ""
}

// meaning returns the meaning that the mapping gives a word of a field for exactly the operation op, or "".
func (f Fields) meaning(field, op, word string) string {
	for i := range f.rules {
		if r := &f.rules[i]; r.word == word && r.field == field && r.op == op && word != "" {
			return r.meaning
		}
	}
	return ""
}

// translate returns v, a word of the field op or type, with the meaning that the mapping gives it. v may be nil.
func (f Fields) translate(field string, v *value) *value {
	if len(f.rules) == 0 || v == nil {
		return v
	}
	if meaning := f.meaning(field, "", v.word()); meaning != "" {
		return &value{kind: kindText, text: meaning, line: v.line}
	}
	return v
}

// outcome returns the meaning that the mapping gives a status or the text of an error. The word itself takes precedence
// over the patterns, of which the first that matches applies.
func (f Fields) outcome(word string) (meaning, bool) {
	name := f.meaning("outcome", "", word)
	for i := 0; name == "" && i < len(f.rules); i++ {
		if r := &f.rules[i]; r.field == "outcome" && strings.Contains(r.word, "*") && matches(r.word, word) {
			name = r.meaning
		}
	}
	return meaningNamed(name)
}

// matches reports whether text matches a pattern with at least one *, which stands for any text.
func matches(pattern, text string) bool {
	parts := strings.Split(pattern, "*")
	last := len(parts) - 1
	text, ok := strings.CutPrefix(text, parts[0])
	for i := 1; ok && i < last; i++ {
		_, text, ok = strings.Cut(text, parts[i])
	}
	return ok && strings.HasSuffix(text, parts[last])
}
