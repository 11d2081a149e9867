package record

import (
	"slices"
	"strconv"
	"strings"

	"schism/sim/lazyregexp"
)

// unknownField is a field that the formats do not have.
type unknownField struct {
	// path is its path in the entry, as a mapping names it.
	path  string
	value *value
	// inner is set for a field of the input or the output. Such a field is more likely to matter than one beside them.
	inner bool
	// inReturn is set if the call and the return have a line each, and only the latter has the field.
	inReturn bool
}

// orItsVersion returns the version in f if that is a struct with one, such as ZooKeeper's stat, and else f.
func (f unknownField) orItsVersion() unknownField {
	for _, name := range [...]string{"version", "resourceVersion", "revision", "etag", "If-None-Match", "If-Match"} {
		if inner := f.value.field(name); inner != nil {
			return unknownField{path: f.path + "." + name, value: inner, inner: f.inner}
		}
	}
	return f
}

// noteIgnored adds those unknown fields to History.Ignored that have a value. The readers of requests and the joiner
// look some up by their names, so these have a meaning.
func (b *builder) noteIgnored(fields []unknownField) {
	for _, f := range fields {
		if f.value.empty() || len(b.h.Ignored) == maxSurveyed || slices.Contains(b.h.Ignored, f.path) {
			continue
		}
		hasName := func(name string) bool { return strings.EqualFold(name, f.path) }
		if isArgument(f.path) || slices.ContainsFunc(identityFields, hasName) {
			continue
		}
		b.h.Ignored = append(b.h.Ignored, f.path)
		if f = f.orItsVersion(); b.fields.is(f, likeVersion) && b.replyVersion.line == 0 {
			b.replyVersion = unreadPart{line: f.value.line, do: "reply", path: f.path, role: outputVersion}
		}
	}
}

// isArgument reports whether a name is that of one of the arguments, in any case.
func isArgument(name string) bool {
	return slices.ContainsFunc(arguments, func(argument string) bool {
		return len(argument) == len(name) && strings.EqualFold(argument, name)
	})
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
	likeVersion
	likeCreation
	likeExpiry
	// likeGuard names are those of conditions that may be of any kind, and for which false may be a condition, too.
	likeGuard
)

// traitPatterns has a pattern for the plain names with each trait, in the order of the constants.
var traitPatterns = []*lazyregexp.Regexp{
	lazyregexp.New(`^(client|process|thread|worker|session|server|node|host|replica|leader|peer|endpoint|member|` +
		`request|req|op|operation|trace|span|call|msg|message|run|test|tx|txn)?(id|uuid|no|num|number|name|index)?$|` +
		`^(seq|sequence|serial|attempt|retr|latency|duration|elapsed|took|time|ts$|version|ver$|rev|term|epoch|zxid|` +
		`etag|consistency|level|tag|comment|debug|addr|url|region|zone|phase|via|deadline|logger)|` +
		`(time|timestamp|revision|version|edat|millis|nanos)$`),
	lazyregexp.New(`^(k|name|path|obj|object|reg|register|resource|file|filename|topic|queue|lock|counter|cell|` +
		`row|item|slot|var|variable|znode|doc|document|entity|location|loc)(name|id|path|key)?$|^key`),
	lazyregexp.New(`^(table|bucket|namespace|ns|db|database|column|collection|keyspace|tenant)(name|id)?$`),
	lazyregexp.New(`^(delta|amount|amt|by|n|count|incr?|increment|diff|val|v|args?\d?|qty|quantity)$`),
	lazyregexp.New(`^(ttl|lease|expir|expect|(only)?if(match|none|absent|missing|not|version|exists)|nx$|xx$|` +
		`createonly|mustnot)`),
	lazyregexp.New(`^(result|res|ret|retval|returned|response|resp|out|got|observed|read|val|data)(value)?$`),
	lazyregexp.New(`token|fenc|^(index|offset|position|pos)$`),
	lazyregexp.New(`^(err(or)?(msg|message|text|str|string)|exception)$`),
	lazyregexp.New(`^(code|errno|rc|(status|http|err|error|result|response)(code|status))$`),
	lazyregexp.New(`version|revision|etag|generation|^(ver|rev|cas|ifmatch|ifseqno|rv|modifyindex)$`),
	lazyregexp.New(`^((only)?if(none|absent|missing|notexist|notpresent)|nx$|createonly|mustnotexist)`),
	lazyregexp.New(`^(ttl|lease|expir)`),
	lazyregexp.New(`condition|^(cond|ifnonematch|prevexists?|overwrite)$`),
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
	// filled holds the parts of operations that some line has; see observePart.
	filled map[string]bool
	// first holds the first value of each field that may be a key.
	first map[pairing]string
	// varying holds the paths of those that have had another value since, and carriers where they occur.
	varying  map[string]bool
	carriers map[carrier]bool
	// inReads holds the paths that some read has with a value.
	inReads map[string]bool
	// traits caches the traits of paths.
	traits cache[string, trait]
	// plains caches the plain names of paths, and paths the results of join.
	plains cache[string, string]
	paths  cache[[2]string, string]
}

// pairing is an expected field, and the path of an unknown one that may stand for it.
type pairing struct{ expected, path string }

// carrier is the path of an unknown field in reads, in compare-and-sets, or in other operations.
type carrier struct {
	path         string
	reads, swaps bool
}

// isShared records that a field occurs in the operation do, and reports whether it also occurs in another of these
// three groups of operations.
func (c *fieldCheck) isShared(path, do string) bool {
	own := carrier{path, returnsValue(do), do == "cas"}
	c.carriers[own] = true
	return slices.ContainsFunc([]carrier{{path, true, false}, {path, false, true}, {path, false, false}},
		func(other carrier) bool { return other != own && c.carriers[other] })
}

// suspect is the first line that has a field in place of an expected one.
type suspect struct {
	pairing
	line int
}

func newFieldCheck() fieldCheck {
	return fieldCheck{innocent: make(map[pairing]bool), first: make(map[pairing]string),
		filled: make(map[string]bool), varying: make(map[string]bool), carriers: make(map[carrier]bool),
		inReads: make(map[string]bool)}
}

// plain returns the plain name of a path.
func (c *fieldCheck) plain(path string) string {
	return c.plains.get(path, func(path string) string { return plainName(wordOf(path)) })
}

// join returns the path of a field in the struct whose path and dot are prefix.
func (c *fieldCheck) join(prefix, name string) string {
	return c.paths.get([2]string{prefix, name}, func(parts [2]string) string { return parts[0] + parts[1] })
}

// is reports whether the name of f has one of the traits.
func (c *fieldCheck) is(f unknownField, traits trait) bool { return c.traitsOf(f.path)&traits != 0 }

// traitsOf returns the traits of the name of the field with a path.
func (c *fieldCheck) traitsOf(path string) trait {
	return c.traits.get(path, func(path string) (all trait) {
		for i, pattern := range traitPatterns {
			if pattern.MatchString(plainName(path)) {
				all |= 1 << i
			}
		}
		return all
	})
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
	p := pairing{expected, f.path}
	text := f.value.String()
	first, seen := c.first[p]
	if !seen {
		c.first[p] = text
	}
	return seen && first != text
}

// observeKey looks for the key of a request among unknown fields. If the request has none, a field is suspect if its
// name suggests a key. So is any field that is not incidental, if it is a part of the input, or if the model needs
// keys and different kinds of operations have it.
func (c *fieldCheck) observeKey(line int, fields []unknownField, do string, hasKey, needsKey bool) {
	c.observe(line, fields, "key", hasKey, func(f unknownField) bool {
		if f.value.empty() || f.value.is(kindBool) || f.value.is(kindMap) && !c.is(f, likeKey) {
			return false
		}
		shared := c.isShared(f.path, do) || f.inner || do == ""
		likely := c.is(f, likeKey|likeScope) || f.inner && needsKey && c.plain(f.path) == "id" ||
			(f.inner || needsKey) && !c.is(f, incidental|likeAmount|likeResult)
		c.varying[f.path] = c.varying[f.path] || likely && c.varies("key", f)
		return c.varying[f.path] && (shared || c.is(f, likeKey|likeScope))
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

// questions returns a question for each expected field that has suspects which were not cleared. A field that is
// suspected of several roles is asked about once.
func (c *fieldCheck) questions() (all []*question) {
	open := slices.DeleteFunc(slices.Clone(c.suspects), func(s suspect) bool {
		return c.innocent[s.pairing] || c.filled[s.expected]
	})
	for len(open) > 0 && len(all) <= maxQuestions {
		first, likeliest := open[0], open[0]
		var paths []string
		for _, s := range open {
			if s.line != first.line || s.expected != first.expected {
				continue
			}
			if len(paths) > 0 && (first.expected == condition || first.expected == scope) {
				break // each of these needs an item of its own
			}
			paths = append(paths, s.path)
			if c.is(unknownField{path: likeliest.path}, incidental) {
				likeliest = s
			}
		}
		all = append(all, likeliest.question(paths, c.traitsOf(likeliest.path)))
		open = slices.DeleteFunc(open, func(s suspect) bool { return slices.Contains(paths, s.path) })
	}
	return all
}

// question returns the question about s. paths lists all suspects for its field in its line, and traits are
// those of its name.
func (s suspect) question(paths []string, traits trait) *question {
	harmless := itemFor(ignore, s.path)
	switch s.expected {
	case condition:
		field, need := inputVersion, "have a certain version"
		if traits&likeExpiry != 0 {
			return ask(s.line, harmless, "no model has a field like %s; ignore it only if it does not affect the "+
				"operation", quote(s.path))
		} else if traits&likeCreation != 0 {
			field, need = ifMissing, "not exist"
		} else if rank("old", plainName(s.path)) >= 0 {
			need += "; if it is the old value, name these operations cas"
		}
		return ask(s.line, itemFor(field, s.path), "the unknown field %s may say that the key must %s (if it does "+
			"not affect the operation, use %s)", quote(s.path), need, harmless)
	case scope:
		key := s.path + "+" + s.path[:strings.LastIndexByte(s.path, '.')+1] + "key"
		return ask(s.line, itemFor("key", key), "the unknown field %s may be a part of the key (if not, use %s)",
			quote(s.path), harmless)
	case result, answer:
		s.expected = "output"
	case anyArgument, anyResult, anyAnswer, anyReply:
		s.expected = fieldOfPart[s.expected]
	}
	var names []string
	for _, path := range paths[:min(len(paths), maxNamed)] {
		names = append(names, quote(path))
	}
	return ask(s.line, itemFor(s.expected, s.path), "the operation has no field %q, but the unknown field %s "+
		"(if that is something else, use %s)", s.expected, strings.Join(names, " or "), harmless)
}

// hiddenOutcome returns a question if an unknown field suggests that an operation without an outcome did not succeed.
func (c *fieldCheck) hiddenOutcome(line int, fields []unknownField) error {
	for _, f := range fields {
		name := c.plain(f.path)
		word := f.value.word()
		byName, isFlag := outcomes[name]
		field := "outcome"
		switch {
		case slices.Contains(arguments, name):
			continue
		case outcomes[word] != meansOK && word != "info": // "info" is a logger's level
		case isFlag && word == strconv.FormatBool(byName != meansOK):
		case c.is(f, likeCode) && isError(f.value) && !isHTTPSuccess(word) && word != "404":
		case (c.is(f, likeError) || slices.Contains(errorFields, name)) && isError(f.value):
			field = "error"
		default:
			continue
		}
		return ask(line, itemFor(field, f.path), "the unknown field %s is %s, so the operation may not have succeeded "+
			"(if it did, use %s)", quote(f.path), quote(word), itemFor(ignore, f.path))
	}
	return nil
}
