package calls

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
)

// The verbs that every key-value store understands.
const (
	Put    = "put"
	Get    = "get"
	Delete = "delete"
)

// Operation is the operation of a call.
type Operation struct {
	// Text is the operation as the schedule has it.
	Text string
	// Verb is Put, Get or Delete, or "" if Text is in the system's own words. Only Put has a Value.
	Verb, Key, Value string
}

// WithLowerVerb returns Text with its first word in lower case, for a system whose verbs are all spelled so.
func (op Operation) WithLowerVerb() string {
	verb, _, _ := strings.Cut(op.Text, " ")
	return strings.ToLower(verb) + op.Text[len(verb):]
}

// Spell returns the text of a common operation. It quotes each argument that could be taken for notation.
func Spell(verb string, arguments ...string) string {
	for _, argument := range arguments {
		if !plainWord.MatchString(argument) || strings.EqualFold(argument, "at") || strings.EqualFold(argument, "by") {
			argument = strconv.QuoteToASCII(argument)
		}
		verb += " " + argument
	}
	return verb
}

// GetOf returns the operation that reads a key.
func GetOf(key string) Operation { return Operation{Text: Spell(Get, key), Verb: Get, Key: key} }

const argument = `("(?:[^"\\]|\\.)*"|[^" ]+)`

var (
	plainWord = regexp.MustCompile(`^\w[\w./-]*$`)
	common    = regexp.MustCompile(`^((?i:put|get|delete)) ` + argument + `(?: ` + argument + `)?$`)
)

// Parse reads the operation of a call. A key that begins with a slash is a path, as in ZooKeeper's "get /x", unless it
// is quoted. Such an operation is in the system's own words, and so is one with further arguments. As with faults, the
// case of the verb does not matter.
func Parse(text string) (Operation, error) {
	op := Operation{Text: text}
	m := common.FindStringSubmatch(text)
	if m == nil {
		return op, nil
	}
	verb := strings.ToLower(m[1])
	if (verb == Put) != (m[3] != "") || strings.HasPrefix(m[2], "/") {
		return op, nil
	}

	key, badKey := unquote(m[2])
	value, badValue := unquote(m[3])
	switch {
	case badKey != nil || badValue != nil:
		return op, errors.New("want a quoted text in the syntax of Go")
	case key == "":
		return op, errors.New("want a key that is not empty")
	case verb == Put && value == "":
		return op, errors.New("want a value that is not empty, since a get could not tell it from no value")
	}
	return Operation{Text: text, Verb: verb, Key: key, Value: value}, nil
}

func unquote(word string) (string, error) {
	if !strings.HasPrefix(word, `"`) {
		return word, nil
	}
	return strconv.Unquote(word)
}
