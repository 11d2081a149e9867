package record

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"schism/sim"
)

// unknownField is a field that the formats do not have.
type unknownField struct {
	// path is its path in the entry, as a mapping names it.
	path  string
	value *value
	// inner is set for a field of the input or the output. Such a field is more likely to matter than one beside them.
	inner bool
}

// trait is a set of the purposes that the name of a field suggests.
type trait uint16

const (
	// incidental names describe how an operation was made, not what it does.
	incidental trait = 1 << iota
	likeKey
	likeScope
	likeAmount
	likeCondition
	likeResult
	likePosition
	likeError
	likeCode
)

// traitPatterns has a pattern for the plain names with each trait, in the order of the constants.
var traitPatterns = []*regexp.Regexp{
	regexp.MustCompile(`^(client|process|thread|worker|session|server|node|host|replica|leader|peer|endpoint|member|` +
		`request|req|op|operation|trace|span|call|msg|message|run|test|tx|txn)?(id|uuid|no|num|number|name|index)?$|` +
		`^(seq|sequence|serial|attempt|retr|latency|duration|elapsed|took|time|ts$|version|ver$|rev|term|epoch|zxid|` +
		`etag|consistency|level|tag|comment|debug|addr|url|region|zone|phase|via|deadline|logger)|` +
		`(time|timestamp|revision|version|edat|millis|nanos)$`),
	regexp.MustCompile(`^(k|name|path|obj|object|reg|register|resource|file|filename|topic|queue|lock|counter|cell|` +
		`row|item|slot|var|variable|znode|doc|document|entity|location|loc)(name|id|path|key)?$|^key`),
	regexp.MustCompile(`^(table|bucket|namespace|ns|db|database|column|collection|keyspace|tenant)(name|id)?$`),
	regexp.MustCompile(`^(delta|amount|amt|by|n|count|incr?|increment|diff|val|v|args?|qty|quantity)$`),
	regexp.MustCompile(`^(ttl|lease|expir|expect|if(match|none|absent|not|version|exists)|nx$|xx$)`),
	regexp.MustCompile(`^(result|res|ret|retval|returned|response|resp|out|got|observed|read|val|data)(value)?$`),
	regexp.MustCompile(`token|fenc|^(index|offset|position|pos)$`),
	regexp.MustCompile(`^(err(or)?(msg|message|text|str|string)|exception)$`),
	regexp.MustCompile(`^(code|errno|rc|(status|http|err|error|result|response)(code|status))$`),
}

// plainName returns the last part of a path in lower case and without separators: "timedout" for "output.timed_out".
func plainName(path string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune("_- ?", r) {
			return -1
		}
		return r
	}, strings.ToLower(path[strings.LastIndexByte(path, '.')+1:]))
}

// fieldCheck finds unknown fields that could change the verdict, such as "end" for "return" or "path" for "key". Files
// may have fields of their own, so most fields are suspect only where an expected one is missing, and are cleared if
// any line has both.
type fieldCheck struct {
	// innocent records for each pairing whether its fields occur together.
	innocent map[pairing]bool
	suspects []suspect
	// first holds the first value of each field that may be a key.
	first map[pairing]string
	// traits caches the traits of paths.
	traits map[string]trait
}

// pairing is an expected field, and the path of an unknown one that may stand for it.
type pairing struct{ expected, path string }

// suspect is the first line that has a field in place of an expected one.
type suspect struct {
	pairing
	line int
}

func newFieldCheck() fieldCheck {
	return fieldCheck{innocent: make(map[pairing]bool), first: make(map[pairing]string),
		traits: make(map[string]trait)}
}

// is reports whether the name of f has one of the traits.
func (c *fieldCheck) is(f unknownField, traits trait) bool {
	all, known := c.traits[f.path]
	if !known {
		for i, pattern := range traitPatterns {
			if pattern.MatchString(plainName(f.path)) {
				all |= 1 << i
			}
		}
		c.traits[f.path] = all
	}
	return all&traits != 0
}

// observe records unknown fields of a line, which has the expected field if present is set. fits reports whether a
// field could be the missing one.
func (c *fieldCheck) observe(line int, fields []unknownField, expected string, present bool,
	fits func(unknownField) bool) {
	for _, f := range fields {
		p := pairing{expected, f.path}
		switch innocent, seen := c.innocent[p]; {
		case present && !innocent:
			c.innocent[p] = true
		case !seen && fits(f):
			c.innocent[p] = false
			c.suspects = append(c.suspects, suspect{p, line})
		}
	}
}

// varies reports whether f had another value on an earlier line. A key that is always the same changes nothing.
func (c *fieldCheck) varies(expected string, f unknownField) bool {
	p, text := pairing{expected, f.path}, f.value.String()
	first, seen := c.first[p]
	if !seen {
		c.first[p] = text
	}
	return seen && first != text
}

// observeKey looks for the key of a request among unknown fields. If the request has none, a field is suspect if its
// name suggests a key. So is any field that is not incidental, if it is a part of the input or the model needs keys.
func (c *fieldCheck) observeKey(line int, fields []unknownField, hasKey, needsKey bool) {
	c.observe(line, fields, "key", hasKey, func(f unknownField) bool {
		likely := c.is(f, likeKey|likeScope) || (f.inner || needsKey) && !c.is(f, incidental|likeAmount|likeResult) ||
			f.inner && needsKey && plainName(f.path) == "id"
		return likely && !f.value.empty() && !f.value.is(kindBool) && c.varies("key", f)
	})
	if hasKey {
		c.observe(line, fields, scope, false, func(f unknownField) bool {
			return c.is(f, likeScope) && !f.value.empty() && c.varies(scope, f)
		})
	}
}

// Expected fields that are not named so in a mapping. The formats lack the first two: a further part of the key, and a
// limit on a write. The others are kinds of output, whose suspects are cleared separately.
const scope, condition, result, answer = "scope", "condition", "result", "answer"

// maxNamed is the number of suspects that an error names.
const maxNamed = 5

// err returns an error for the first line with suspects that were not cleared.
func (c *fieldCheck) err() error {
	var first suspect
	var names []string
	for _, s := range c.suspects {
		if !c.innocent[s.pairing] && (names == nil || s.line == first.line && s.expected == first.expected) {
			names = append(names, quote(s.path))
			if len(names) == 1 || c.is(unknownField{path: first.path}, incidental) { // the remedy names the likeliest
				first = s
			}
		}
	}
	if first.expected == result || first.expected == answer {
		first.expected = "output"
	}
	harmless := flagFor(ignore + "=" + first.path)
	switch {
	case names == nil:
		return nil
	case first.expected == condition:
		return wrong(first.line, "no model has a field like %s; if it does not affect the operation, add %s",
			quote(first.path), harmless)
	case first.expected == scope:
		return wrong(first.line, "the unknown field %s may be a part of the key; add %s, or %s", quote(first.path),
			flagFor("key="+first.path+"+"+first.path[:strings.LastIndexByte(first.path, '.')+1]+"key"), harmless)
	}
	return wrong(first.line, "the operation has no field %q, but the unknown field %s; add %s, or %s", first.expected,
		strings.Join(names[:min(len(names), maxNamed)], " or "), flagFor(first.expected+"="+first.path), harmless)
}

// hiddenOutcome returns an error if an unknown field suggests that an operation without an outcome did not succeed.
func (c *fieldCheck) hiddenOutcome(line int, fields []unknownField) error {
	for _, f := range fields {
		name, word := plainName(f.path), f.value.word()
		byName, isFlag := outcomes[name]
		byValue, isWord := outcomes[word]
		field := "outcome"
		switch {
		case isWord && byValue != sim.OK && word != "info" && name != "old": // "info" is a logger's level
		case isFlag && word == strconv.FormatBool(byName != sim.OK):
		case c.is(f, likeCode) && isError(f.value) && !isHTTPSuccess(word) && word != "404":
		case c.is(f, likeError) && isError(f.value):
			field = "error"
		default:
			continue
		}
		return wrong(line, "the unknown field %s is %s, so the operation may not have succeeded; add %s, or %s",
			quote(f.path), quote(word), flagFor(field+"="+f.path), flagFor(ignore+"="+f.path))
	}
	return nil
}

// likelyNames lists, for the fields that each entry needs, a pattern for the names that files use instead.
var likelyNames = []struct {
	field   string
	pattern *regexp.Regexp
}{
	{"client", regexp.MustCompile(`^(client|proc|thread|worker|session|pid$|cid$|tid$|who$)`)},
	{"call", regexp.MustCompile(`^(call|start|invo|begin|sent|t0$)`)},
	{"return", regexp.MustCompile(`^(return|end|finish|complet|done|stop|rec(v|eiv)|t1$)`)},
	{"input", regexp.MustCompile(`^(in|req|request|args|command|cmd)$`)},
	{"op", regexp.MustCompile(`^(op(eration|type|code|name|kind)|kind|method|action|verb|command|cmd|func|fn)$`)},
}

// remedy returns the end of an error about an entry that lacks an essential field. It suggests a mapping for all such
// fields whose names it can guess, or else shows the item for this one.
func remedy(e *entry, field string, fields []unknownField) string {
	has := map[string]bool{"client": e.clientName() != nil, "call": e.call != nil, "return": e.ret != nil,
		"input": e.input != nil || e.op != nil, "op": field != "op" && (e.input != nil || e.op != nil)}
	var items []string
	for _, likely := range likelyNames {
		for _, f := range fields {
			if !has[likely.field] && likely.pattern.MatchString(plainName(f.path)) &&
				f.value.is(kindMap) == (likely.field == "input") {
				has[likely.field], items = true, append(items, likely.field+"="+f.path)
			}
		}
	}
	if !slices.ContainsFunc(items, func(item string) bool { return strings.HasPrefix(item, field+"=") }) &&
		!(field == "op" && has["input"] && e.input == nil) {
		return "; if it has another name, add " + flagFor(field+"=NAME")
	}
	return "; try " + flagFor(strings.Join(items, ","))
}
