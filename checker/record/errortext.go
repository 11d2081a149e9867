package record

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"schism/sim/lazyregexp"
)

// ErrorText is a text that a file has as the error of some operations, with the meaning that it was given.
type ErrorText struct {
	// Text is the error, with a * in place of the operation's key. If a file has more than 100 distinct texts, the
	// further ones are counted as "…".
	Text string `json:"text"`
	// Meaning is "ok", "missing", "refused", "failed" or "unknown", as [ParseFields] describes them.
	Meaning string `json:"meaning"`
	// Count is the number of operations with this text and meaning, and Line is the line of the first one.
	Count int `json:"count"`
	Line  int `json:"line"`
}

// maxErrorTexts is the number of distinct texts that a history lists.
const maxErrorTexts = 100

// errorClass is the result of reading the text of an error.
type errorClass uint8

const (
	// unclear texts have none of the known words.
	unclear errorClass = iota
	// transient texts are about time, the network or the leader, and say nothing about the key.
	transient
	// perhapsMissing texts say that something does not exist, which may be the key.
	perhapsMissing
	// surelyMissing texts say that the key has no value.
	surelyMissing
)

// All patterns but conflictPattern apply to the words of a text, in lower case and with single spaces between them.
var (
	absencePattern = lazyregexp.New(`\b(not ?found|no ?such|no ?(key|node|value|entry|rows?|record|data|item)|` +
		`(does ?not|doesn t|not|non) ?exist(s|ent)?|missing|absent|enoent|404|redis nil|empty|unknown key|not set)\b`)
	absentKeyPattern = lazyregexp.New(`\b(key (\S+ )?(is |was )?(not ?found|(does ?not|doesn t|not) ?exists?)|` +
		`no ?such ?key|err ?no ?key)\b`)
	absentServerPattern = lazyregexp.New(`\b((host|leader|route|peer|server|endpoint|quorum|connection) ` +
		`(is |was )?(not found|missing)|(no such|missing) (host|leader))\b`)
	transientPattern = lazyregexp.New(`time ?out|timed ?out|deadline|cancel|leader|quorum|unavailable|` +
		`unreachable|conn|refused|reset|broken pipe|\beof\b|closed|closing|network|transport|\bdial\b|socket|` +
		`partition|no route|shut ?down|shutting|stopped|crash|killed|interrupt|abort|dropped|busy|overload|too many|` +
		`exhausted|retr[yi]|try again|temporar|not ready|no (reply|response|answer)|redirect|wrong group|internal|` +
		`\b(408|429|50[0-4])\b|indeterminate|ambiguous|maybe|^(err )?(unknown|true)$`)
	// conflictPattern matches the refusal of a condition, whose text may go on like a transient one: "try again".
	conflictPattern = lazyregexp.New(`(?i)modified|conflict|condition|already ?exist|version|revision|mismatch`)
	// fillerPattern matches the words that may stand beside those of absence in a text about the key.
	fillerPattern = lazyregexp.New(`^(err|error|the|is|was|in|to|key|value|record|entry|item|object|get|read|` +
		`failed|rpc|code|desc|status|http|text|message|sql|result|set|zk|kv|store|queue)$`)
)

// classify returns the class of the text of an error.
func classify(text string) errorClass {
	words := splitWords(text)
	isTransient := transientPattern.MatchString(words) || absentServerPattern.MatchString(words)
	words = absentServerPattern.ReplaceAllString(words, "")
	rest := strings.Fields(absencePattern.ReplaceAllString(words, ""))
	switch {
	case !absencePattern.MatchString(words) && !absentKeyPattern.MatchString(words):
		if isTransient {
			return transient
		}
		return unclear
	case isTransient:
		return perhapsMissing
	case absentKeyPattern.MatchString(words):
		return surelyMissing
	case slices.ContainsFunc(rest, func(word string) bool { return !fillerPattern.MatchString(word) }),
		strings.Contains(words, "missing key"), strings.Contains(words, "empty") && !isEmptyQueue(words):
		return perhapsMissing // "missing key" and "key is empty" may reject the request
	}
	return surelyMissing
}

// isEmptyQueue reports whether the words of an error say only that a queue is empty.
func isEmptyQueue(words string) bool {
	return strings.Contains(words, "queue") || strings.TrimPrefix(words, "err ") == "empty"
}

// splitWords returns the words of a text in lower case: "err no key 7" for "ErrNoKey (7)".
func splitWords(text string) string {
	var words strings.Builder
	last := ' '
	for _, r := range text {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			r = ' '
		}
		if unicode.IsUpper(r) && unicode.IsLower(last) {
			words.WriteByte(' ')
		}
		if r != ' ' || last != ' ' {
			words.WriteRune(unicode.ToLower(r))
		}
		last = r
	}
	return strings.TrimSpace(words.String())
}

// errorTexts collects the errors of a file.
type errorTexts struct {
	list    []ErrorText
	classes cache[string, errorClass]
}

// class returns the class of a text.
func (t *errorTexts) class(text string) errorClass { return t.classes.get(text, classify) }

// add counts an error in a line.
func (t *errorTexts) add(text string, m meaning, line int) {
	isListed := func(e ErrorText) bool { return e.Text == text && e.Meaning == meaningWords[m] }
	if len(t.list) >= maxErrorTexts && !slices.ContainsFunc(t.list, isListed) {
		text = "…"
	}
	i := slices.IndexFunc(t.list, isListed)
	if i < 0 {
		i = len(t.list)
		t.list = append(t.list, ErrorText{Text: text, Meaning: meaningWords[m], Line: line})
	}
	t.list[i].Count++
}

// withoutKey returns the text of an error with a * for the key, so that `key "x" not found` is the same error for all
// keys. A key can also be an ordinary word of the text, which stays if the class of the text depends on it.
func (t *errorTexts) withoutKey(text, key string) string {
	at := strings.LastIndex(text, key)
	for ; key != "" && key != text && at >= 0; at = strings.LastIndex(text[:at], key) {
		end := at + len(key)
		if at > 0 && isWordByte(text[at-1]) || end < len(text) && isWordByte(text[end]) {
			continue
		}
		if t.class(key) == unclear && !strings.EqualFold(key, "key") {
			return text[:at] + "*" + text[end:]
		}
	}
	return text
}

// isWordByte reports whether c may be a part of a word, a number or an address.
func isWordByte(c byte) bool {
	return c == '.' || c == '_' || c == '-' || c >= 0x80 || unicode.IsLetter(rune(c)) || unicode.IsDigit(rune(c))
}

// patternOf returns the word of an item that matches the text of an error. A * replaces what an item cannot have.
func patternOf(text string) string {
	pattern := strings.Map(func(r rune) rune {
		if !isItemPart("a" + string(r) + "a") {
			return '*'
		}
		return r
	}, wordOf(text))
	if len(pattern) > maxItemPart {
		pattern = strings.ToValidUTF8(pattern[:maxItemPart-1], "") + "*"
	}
	return cmp.Or(pattern, "*") // a text such as ":" has no word
}
