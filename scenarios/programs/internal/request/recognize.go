package request

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"

	"schism/checker/model"
)

// Recognize returns an error if a body may report a failure, although [FromBody] has found the output out in it.
//
// Many servers report errors with the status of success. If "ERR warming up" counted as a read without a value, a
// correct server would seem to have lost a write. But the reply for a missing key must count, or a real loss would
// pass as unknown. So a reply without a value counts if it says so, or has the form of an answer.
func Recognize(shape Shape, r model.Request, body []byte, path string, out model.Reply) error {
	// An encoder may give a failure the zero value of the result: {"count": 0, "error": "no quorum"}.
	hasValue := out.Value != "" && out.Value != "0" || len(out.Values) > 0
	if hasValue && !mayHaveErrorField(body) { // parsing a large value again would double the cost of its read
		return nil
	}

	text := strings.TrimSpace(string(body))
	doc, _ := ParseJSON(body)
	if message := errorLine(doc); message != "" {
		return fmt.Errorf("a line of the reply has the error %.60q", message)
	}
	if path != "" && (shape == Ack || hasValue) {
		return nil
	}
	if message := errorField(doc); message != "" && (shape == Ack && r.Do != "delete" || !saysAbsent(message)) {
		return fmt.Errorf("the reply has the error %.60q", message)
	}
	if path == "" || out.Value != "" || saysAbsent(text) {
		return nil
	}
	pattern, err := Pattern(shape, path)
	switch {
	case err != nil:
		return err
	case pattern != nil && !pattern.MatchString(text) && !matchesWithoutValue(pattern, text):
		return fmt.Errorf("want a reply that matches %s", path)
	case pattern == nil && !hasPlace(doc, stepsOf(path, r)):
		return fmt.Errorf("want a value at the path %s", path)
	}
	return nil
}

var (
	absence = regexp.MustCompile(`(?i)^(\(?nil\)?|null|none|""|\{\}|\[\])?$|not.?found|not.?exist|no.?(such.?)?key`)
	// noError matches the texts with which a field for errors reports success.
	noError = regexp.MustCompile(`(?i)^(ok|success|none|no.?error|<?nil>?|null|0)?$`)
)

// saysAbsent reports whether a text is empty or says that a key has no value. "leader not found" does not.
func saysAbsent(text string) bool {
	return absence.MatchString(text) && !strings.Contains(strings.ToLower(text), "leader")
}

// errorField returns the message in the field "error", "err" or "errors" of a JSON object, or "".
func errorField(doc any) string {
	fields, _ := doc.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if !slices.Contains([]string{"error", "err", "errors"}, strings.ToLower(name)) {
			continue
		}
		if messages := messagesIn(fields[name]); len(messages) > 0 {
			return strings.Join(messages, " ")
		}
	}
	return ""
}

// mayHaveErrorField reports whether a string in a body begins as the names of [errorField] do, or with an escape.
func mayHaveErrorField(body []byte) bool {
	occurs := func(start string) bool { return bytes.Contains(body, []byte(start)) }
	return occurs(`"e`) || occurs(`"E`) || occurs(`"\`)
}

// errorLine returns the error in the last value of a sequence, or "". A server that streams its reply has sent the
// status long before, so it can report a failure only there. The values before it are then incomplete.
func errorLine(doc any) string {
	if lines, ok := doc.(sequence); ok {
		return errorField(lines[len(lines)-1])
	}
	return ""
}

// messagesIn returns the strings in a JSON value that do not report success. The value true counts as one.
func messagesIn(doc any) (messages []string) {
	switch doc := doc.(type) {
	case bool:
		if doc {
			return []string{"true"}
		}
	case string:
		if !noError.MatchString(doc) {
			return []string{doc}
		}
	case []any:
		for _, item := range doc {
			messages = append(messages, messagesIn(item)...)
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(doc)) {
			messages = append(messages, messagesIn(doc[name])...)
		}
	}
	return messages
}

// hasPlace reports whether a JSON value has the objects and lists that a path passes, so that at most the value is
// missing. Encoders write null for a missing object, and may leave out an empty list: etcd's gateway answers the read
// of a missing key without the list in "kvs.0.value".
func hasPlace(doc any, steps []string) bool {
	if len(steps) == 0 || doc == nil {
		return true
	}
	switch doc := doc.(type) {
	case sequence:
		return slices.ContainsFunc(doc, func(line any) bool { return isIndex(steps[0]) && hasPlace(line, steps[1:]) })
	case map[string]any:
		if field, ok := doc[steps[0]]; ok {
			return hasPlace(field, steps[1:])
		}
		return len(steps) == 1 || isIndex(steps[1])
	case []any:
		if i, err := strconv.Atoi(steps[0]); err == nil && i >= 0 && i < len(doc) {
			return hasPlace(doc[i], steps[1:])
		}
		return isIndex(steps[0])
	}
	return false
}

// isIndex reports whether a step of a path leads into a list.
func isIndex(step string) bool {
	_, err := strconv.Atoi(step)
	return err == nil || step == "*"
}

// matchesWithoutValue reports whether a text matches a pattern whose first group is taken as empty, as `value=""` does
// for /value="(\w+)/. A pattern that consists of its group alone would then match every text, and matches none.
func matchesWithoutValue(pattern *regexp.Regexp, text string) bool {
	tree, err := syntax.Parse(pattern.String(), syntax.Perl)
	if err != nil {
		return false
	}
	clearFirstGroup(tree)
	frame, err := regexp.Compile(tree.String())
	if err != nil || frame.MatchString("") {
		return false
	}
	return frame.MatchString(text) || frame.MatchString(text+" ") // the text has lost the space before the value
}

func clearFirstGroup(tree *syntax.Regexp) {
	if tree.Op == syntax.OpCapture && tree.Cap == 1 {
		*tree = syntax.Regexp{Op: syntax.OpEmptyMatch}
	}
	for _, sub := range tree.Sub {
		clearFirstGroup(sub)
	}
}
