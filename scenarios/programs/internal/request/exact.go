package request

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"schism/checker/model"
	"schism/sim/printable"
)

// This file finds the texts that a template cannot carry exactly. Templates were made for the plain keys and values
// that schism draws, but a script may use any text. If such a text changed on its way, a correct server would seem to
// return a value that no client has written.

// CheckTarget returns an error if a server would find other arguments than those of r in the target of a request. It
// accepts a space in a key, which every path turns into the same plus sign; see [KeyAtServer].
func CheckTarget(target string, r model.Request) error {
	path, _, _ := strings.Cut(target, "?")
	for _, m := range placeholder.FindAllStringSubmatch(path, -1) {
		text := Fill(m[0], r, nil)
		if text == "." || text == ".." {
			return fmt.Errorf("%s cannot be a part of the path of a URL", printable.Excerpt(text))
		}
		if m[1] != "key" && strings.Contains(text, " ") {
			return fmt.Errorf("the space in %s would reach the server as a plus sign, since %s is in the path of the "+
				"URL", printable.Excerpt(text), m[0])
		}
	}
	return nil
}

// KeyAtServer returns the name by which a server knows a key, given the target and the body of a template.
func KeyAtServer(target, body, key string) string {
	path, _, _ := strings.Cut(target, "?")
	switch {
	case strings.Contains(target+body, "{key:number}"):
		return number(key)
	case strings.Contains(path, "{key}"):
		return strings.ReplaceAll(key, " ", "+")
	}
	return key
}

// CheckBody returns an error if an argument of r would be taken for syntax of a body, into which it is filled without
// escapes.
func CheckBody(body string, r model.Request) error {
	contentType := ContentType(body)
	for _, at := range placeholder.FindAllStringIndex(body, -1) {
		name := body[at[0]:at[1]]
		text := Fill(name, r, nil)
		before := strings.ReplaceAll(body[:at[0]], `\"`, "")
		isInString := strings.Count(before, `"`)%2 == 1

		problem := ""
		switch {
		case text == "", contentType == "": // {seq} is filled in later
		case contentType == FormType && strings.ContainsAny(text, "&;+%"):
			problem = "needs escapes in a form"
		case contentType == FormType:
		case isInString && !isPlainString(text):
			problem = "needs escapes in JSON"
		case !isInString && !json.Valid([]byte(text)):
			problem = "is not JSON"
		}
		if problem != "" {
			return fmt.Errorf("%s %s, and the clients insert it for %s as it is", printable.Excerpt(text), problem,
				name)
		}
	}
	return nil
}

// isPlainString reports whether text stands for itself between the quotes of a string in JSON.
func isPlainString(text string) bool {
	isSpecial := func(c rune) bool { return c < ' ' || c == '"' || c == '\\' }
	return utf8.ValidString(text) && !strings.ContainsFunc(text, isSpecial)
}

// CheckReadable returns an error unless [FromBody] finds exactly value in a correct reply of the given shape.
func CheckReadable(shape Shape, path, value string) error {
	pattern, err := Pattern(shape, path)
	if err != nil {
		return err
	}
	isJSON := path != "" && pattern == nil
	hasSpace := strings.ContainsFunc(value, unicode.IsSpace)

	switch {
	case shape == Lists && hasSpace:
		return CheckElement(value)
	case (isJSON || shape == Lists) && !strings.HasSuffix(path, ":base64") && !utf8.ValidString(value):
		return errors.New("a reply in JSON can hold only UTF-8")
	case isJSON || shape == Lists:
		return nil
	case shape == List && (hasSpace || strings.Contains(value, ",")):
		return errors.New(`white space and commas separate the elements of a list; for a list in JSON, end the ` +
			`request of the read with " -> ."`)
	case strings.TrimSpace(value) != value:
		return errors.New("the clients ignore white space around a value, unless the read has a path into JSON or " +
			"HTTP.Value is set")
	case pattern != nil && !isPlainString(value):
		return fmt.Errorf("the expression %s cannot undo the escapes that it may have in a reply", path)
	case pattern != nil && !groupMatches(pattern, value):
		return fmt.Errorf("the group of the expression %s does not match it", path)
	case pattern != nil:
		return nil
	}
	return Recognize(shape, model.Request{Do: "read"}, []byte(value), path, model.Reply{Value: value})
}

// CheckElement returns an error unless value can be an element of a list that a transaction reads.
func CheckElement(value string) error {
	if strings.ContainsFunc(value, unicode.IsSpace) {
		return errors.New("white space separates the elements of a list in a transaction")
	}
	return nil
}

// groupMatches reports whether the first group of a pattern matches the whole value.
func groupMatches(pattern *regexp.Regexp, value string) bool {
	tree, err := syntax.Parse(pattern.String(), syntax.Perl)
	if err != nil {
		return false
	}
	// The groups are numbered in the order of their opening parentheses, so the first is never within another.
	for rest := []*syntax.Regexp{tree}; len(rest) > 0; rest = slices.Concat(rest[0].Sub, rest[1:]) {
		if rest[0].Op == syntax.OpCapture {
			whole, err := regexp.Compile(`\A(?:` + rest[0].String() + `)\z`)
			return err == nil && whole.MatchString(value)
		}
	}
	return false
}
