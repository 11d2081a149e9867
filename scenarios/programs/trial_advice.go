package programs

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"schism/scenarios/internal/observe/copies"
	"schism/scenarios/programs/internal/node"
	"schism/scenarios/programs/internal/request"
	"schism/sim"
)

// This file finds values in replies, and the patterns that a trial run suggests. A pattern that matches too much
// blames a correct server or blinds the test. So each is first tried on all replies that the run has recorded.

// isHTTPSuccess reports whether an attempt has a reply in HTTP whose body the clients have tried to read.
func (t *trial) isHTTPSuccess(a node.Attempt) bool {
	_, isHTTP := t.clients.(*httpClients)
	return isHTTP && strings.HasPrefix(a.Reply, "2") && a.Outcome == sim.OK || t.missesPath(a)
}

// valuesIn returns the values of the key of the read a that occur in its reply, in any encoding.
func (t *trial) valuesIn(a node.Attempt) (values []string) {
	key := requestOf(a.Op, "").Key
	reply := []byte(a.Reply)
	for _, op := range t.report.History {
		update := requestOf(op.Input, "")
		if update.Key != key || op.Outcome == sim.Failed {
			continue
		}
		if value := markedValue.FindString(update.Value); value != "" && copies.NewPattern(value).OccursIn(reply) {
			values = append(values, value)
		}
	}
	return values
}

// lacks returns a value in the reply to the read a that an output of that read should have too, but does not have. It
// returns "" if there is none. A register needs only one of the values, and none if it may have been deleted.
func (t *trial) lacks(a node.Attempt, output []string) string {
	w := t.templates().workload
	isList := request.ShapeOf(w.Model, requestOf(a.Op, "")) == request.List
	if !isList && (len(output) > 0 || slices.Contains(w.Operations, "delete")) {
		return ""
	}
	for _, value := range t.valuesIn(a) {
		if !slices.ContainsFunc(output, func(element string) bool { return strings.Contains(element, value) }) {
			return value
		}
	}
	return ""
}

// readAdvice returns the advice for the read a, whose reply holds a value that the clients have missed, on a new line.
func (t *trial) readAdvice(a node.Attempt) string {
	template := t.templates().templates["read"]
	if t.clients.(*httpClients).Value != nil {
		return "\nCorrect HTTP.Value, or the path after -> in this request:\n    " + t.field("read", template)
	}

	target, given, _ := strings.Cut(template, pathArrow)
	if path := t.pathOfValue(a); path != "" {
		return "\nThe value is at the path " + path + ", so set:\n    " + t.field("read", target+pathArrow+path)
	}
	if strings.TrimSpace(given) != "" {
		return "\nThe path after -> in this request does not lead to the plain value:\n    " + t.field("read", template)
	}
	return "\nName the place of the value after -> in this request, as in `-> data.value` or `-> items.*.id`:\n    " +
		t.field("read", template)
}

// pathOfValue returns a path with which the clients would find the written values in the reply to the read a, and
// nothing else. It returns "" if there is none.
func (t *trial) pathOfValue(a node.Attempt) string {
	r := requestOf(a.Op, "")
	shape := request.ShapeOf(t.templates().workload.Model, r)
	_, body, _ := strings.Cut(a.Reply, " ")
	doc, _ := request.ParseJSON([]byte(body))
	for _, path := range request.Paths(doc, shape, r) {
		out, err := request.FromBody(shape, r, []byte(body), path)
		values := valuesOf(out)
		isOther := func(value string) bool { return !isMarkedValue(value) }
		if err == nil && len(values) > 0 && !slices.ContainsFunc(values, isOther) && t.lacks(a, values) == "" {
			return path
		}
	}
	return ""
}

// varying matches the parts of a reply that may differ between servers and keys.
var varying = regexp.MustCompile(`\b(\w*\d[\w.:]*|[xyz]|probe|` + unwritten + `)\b`)

// stablePrefix returns the beginning of a reply, up to its first varying part.
func stablePrefix(reply string) string {
	first, rest, _ := strings.Cut(fmt.Sprintf("%.80s", reply), " ")
	rest, _, _ = strings.Cut(rest, "\n")
	if at := varying.FindStringIndex(rest); at != nil {
		rest = rest[:at[0]]
	}
	return strings.TrimSpace(first + " " + rest)
}

// prefixPattern returns a regular expression for the replies that begin as the given one does.
func prefixPattern(reply string) string { return "^" + regexp.QuoteMeta(stablePrefix(reply)) }

// codeLabel matches the text before a code. A code has digits like a varying part, but carries the reply's meaning.
var codeLabel = regexp.MustCompile(`(?i)(code|status|err|errno|error)\W+$`)

// wholePattern returns a regular expression for the replies that differ from the given one only in its varying parts.
func wholePattern(reply string) string {
	literal := func(text string) string { return strings.ReplaceAll(regexp.QuoteMeta(text), "\n", `\n`) }
	status, _, _ := strings.Cut(reply, " ")
	pattern := "^"
	end := 0
	for _, at := range varying.FindAllStringIndex(reply, -1) {
		_, err := strconv.Atoi(reply[at[0]:at[1]])
		isCode := err == nil && codeLabel.MatchString(reply[:at[0]])
		if at[0] >= len(status) && !isCode {
			pattern += literal(reply[end:at[0]]) + `[^\s",]+`
			end = at[1]
		}
	}
	return pattern + literal(reply[end:]) + "$"
}

// replyPattern returns prefixPattern as a Go string.
func replyPattern(reply string) string { return goPattern(prefixPattern(reply)) }

func goPattern(pattern string) string {
	if strconv.CanBackquote(pattern) {
		return "`" + pattern + "`"
	}
	return strconv.Quote(pattern)
}

// namesRefusal matches the words by which a reply says that the server does not lead.
var namesRefusal = regexp.MustCompile(`(?i)leader|follower|primary|master|slave|read.?only`)

// distinctPattern returns a Go string with a regular expression that matches a reply, but that of none of the others.
// If there is no such expression, it returns one of the others that is too alike.
//
// The beginning of the reply is enough only if it names the meaning, since a run without faults has not seen the
// server's other errors: "open data/x: no such file" begins as "open data/x: input/output error" does.
func distinctPattern(reply string, meaning *regexp.Regexp, others []node.Attempt) (string, *node.Attempt) {
	candidates := []string{wholePattern(reply)}
	if meaning.MatchString(stablePrefix(reply)) {
		candidates = slices.Insert(candidates, 0, prefixPattern(reply))
	}
	var alike *node.Attempt
	for _, candidate := range candidates {
		re, err := regexp.Compile(candidate)
		if err != nil { // the reply is not UTF-8
			continue
		}
		i := slices.IndexFunc(others, func(a node.Attempt) bool { return re.MatchString(a.Reply) })
		if i < 0 {
			return goPattern(candidate), nil
		}
		alike = &others[i]
	}
	if alike == nil {
		return replyPattern(reply), nil
	}
	return "", alike
}

// noPatternAdvice returns the advice for a reply that distinctPattern cannot tell from the reply to alike.
func noPatternAdvice(alike node.Attempt) string {
	return "\nThis reply has another meaning, but looks alike:\n    " + describeAttempt(alike) +
		"\nWrite a pattern in Replies that tells the two apart, or use programs.Client."
}
