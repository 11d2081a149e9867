package files

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"
)

// This file writes the history of a store as its users would, and plays the user who answers the command's questions.

// dialect has the words of a store.
type dialect struct {
	name string
	// key, value, version, ifMissing and shown are the names of fields. ifMissing is "" if the store has a create.
	key, value, version, ifMissing, shown string
	// anyVersion is the condition that the key exists.
	anyVersion string
	// words translates the operations, with create, and the errors.
	words map[string]string
}

var dialects = []dialect{
	{"ZooKeeper", "path", "data", "version", "", "stat.version", "-1", map[string]string{
		"read": "getData", "create": "create", "write": "setData", "delete": "delete",
		"exists": "NodeExists", "changed": "BadVersion", "missing": "NoNode", "lost": "ConnectionLoss"}},
	{"Kubernetes", "name", "data", "resourceVersion", "", "metadata.resourceVersion", "", map[string]string{
		"read": "get", "create": "create", "write": "update", "delete": "delete",
		"exists": "AlreadyExists", "changed": "Conflict", "missing": "NotFound", "lost": "Timeout"}},
	{"S3", "Key", "Body", "If-Match", "If-None-Match", "ETag", "*", map[string]string{
		"read": "GetObject", "create": "PutObject", "write": "PutObject", "delete": "DeleteObject",
		"exists": "PreconditionFailed", "changed": "PreconditionFailed", "missing": "NoSuchKey",
		"lost": "RequestTimeout"}},
}

// fieldMap is a line, or a struct in it.
type fieldMap map[string]any

// with returns f and the further fields, without the empty ones. A dot in a name makes a struct.
func (f fieldMap) with(more fieldMap) fieldMap {
	all := maps.Clone(f)
	for name, v := range more {
		switch parent, inner, isNested := strings.Cut(name, "."); {
		case v == "":
		case isNested:
			all[parent] = fieldMap{inner: v}
		default:
			all[name] = v
		}
	}
	return all
}

// token returns a version with its type in the store.
func (d *dialect) token(version string) any {
	if number, err := strconv.Atoi(version); err == nil && d.name == "ZooKeeper" {
		return number
	}
	return version
}

// condition returns the name of the operation of a request, and the fields of its condition.
func (d *dialect) condition(in storeInput) (string, fieldMap) {
	switch {
	case in.IfMissing && d.ifMissing != "":
		return d.words["create"], fieldMap{d.ifMissing: "*"}
	case in.IfMissing:
		return d.words["create"], fieldMap{}
	case in.IfExists:
		in.If = d.anyVersion
	}
	return d.words[in.Do], fieldMap{}.with(fieldMap{d.version: d.token(in.If)})
}

func (d *dialect) request(op porcupine.Operation) fieldMap {
	in := op.Input.(storeInput)
	name, condition := d.condition(in)
	return condition.with(fieldMap{"op": name, d.key: in.Key, d.value: in.Value})
}

// reply returns the fields of a reply, whose value has the given name.
func (d *dialect) reply(op porcupine.Operation, value string) fieldMap {
	out := op.Output.(storeOutput)
	return fieldMap{}.with(fieldMap{"error": d.words[out.Err], value: out.Value, d.shown: d.token(out.Version)})
}

func timesOf(op porcupine.Operation) fieldMap {
	return fieldMap{"client": op.ClientId + 1, "call": op.Call + 10, "return": op.Return + 10}
}

func (d *dialect) flatLine(op porcupine.Operation) fieldMap {
	return timesOf(op).with(d.request(op)).with(d.reply(op, "output"))
}

func (d *dialect) nestedLine(op porcupine.Operation) fieldMap {
	return timesOf(op).with(fieldMap{"input": d.request(op), "output": d.reply(op, d.value)})
}

func (d *dialect) halves(op porcupine.Operation) (call, end fieldMap) {
	client := fieldMap{"client": op.ClientId + 1}
	return client.with(d.request(op)).with(fieldMap{"type": "call"}),
		client.with(d.reply(op, "output")).with(fieldMap{"type": "return"})
}

// events returns Jepsen's events. As in Jepsen, the completion is a copy of the call with the results.
func (d *dialect) events(op porcupine.Operation) (call, end fieldMap) {
	in, out := op.Input.(storeInput), op.Output.(storeOutput)
	pair := func(value string) []any {
		if value == "" {
			return []any{in.Key, nil}
		}
		return []any{in.Key, value}
	}
	name, condition := d.condition(in)
	call = condition.with(fieldMap{"process": op.ClientId, "type": "invoke", "f": name, "value": pair(in.Value)})
	kind := cmp.Or(map[string]string{"": "ok", "lost": "info"}[out.Err], "fail")
	return call, call.with(d.reply(op, "value")).with(fieldMap{"type": kind, "value": pair(in.Value + out.Value)})
}

func asJSON(line fieldMap) string {
	text, _ := json.Marshal(line)
	return string(text)
}

var jsonToEDN = regexp.MustCompile(`"(type|f|error)":"([^"]*)"|"([^"]*)":`)

func asEDN(line fieldMap) string {
	text := jsonToEDN.ReplaceAllString(asJSON(line), ":$1$3 :$2")
	return strings.NewReplacer(` :"`, ` "`, " :[", " [", " :{", " {", "null", "nil").Replace(
		regexp.MustCompile(` :(-?\d)`).ReplaceAllString(text, " $1"))
}

// wholeLines writes a line for each operation, in the order of their returns.
func wholeLines(line func(*dialect, porcupine.Operation) fieldMap) func(*dialect, []porcupine.Operation) string {
	return func(d *dialect, ops []porcupine.Operation) (file string) {
		for _, op := range ops {
			file += asJSON(line(d, op)) + "\n"
		}
		return file
	}
}

// pairedLines writes a line for each call and for each return.
func pairedLines(lines func(*dialect, porcupine.Operation) (call, end fieldMap),
	encode func(fieldMap) string) func(*dialect, []porcupine.Operation) string {
	return func(d *dialect, ops []porcupine.Operation) (file string) {
		byTime := map[int64]fieldMap{}
		for _, op := range ops {
			byTime[op.Call], byTime[op.Return] = lines(d, op)
		}
		for _, at := range slices.Sorted(maps.Keys(byTime)) {
			file += encode(byTime[at]) + "\n"
		}
		return file
	}
}

func asTable(d *dialect, ops []porcupine.Operation) string {
	header := []string{"client", "call", "return", "op", d.key, d.value, d.version, "output", "error", d.shown}
	if d.ifMissing != "" {
		header = append(header, d.ifMissing)
	}
	rows := [][]string{header}
	for _, op := range ops {
		line := d.flatLine(op)
		line[d.shown] = op.Output.(storeOutput).Version
		var row []string
		for _, name := range header {
			row = append(row, fmt.Sprint(cmp.Or(line[name], "")))
		}
		rows = append(rows, row)
	}

	var file strings.Builder
	csv.NewWriter(&file).WriteAll(rows)
	return file.String()
}

// layouts lists the formats that can hold a condition. Jepsen's text log has no place for one.
var layouts = []struct {
	name  string
	write func(*dialect, []porcupine.Operation) string
}{
	{"flat lines", wholeLines((*dialect).flatLine)},
	{"inputs and outputs", wholeLines((*dialect).nestedLine)},
	{"a table", asTable},
	{"calls and returns", pairedLines((*dialect).halves, asJSON)},
	{"Jepsen's JSON", pairedLines((*dialect).events, asJSON)},
	{"EDN", pairedLines((*dialect).events, asEDN)},
}

// savedAs returns a file as it is, or as Windows saves it.
func savedAs(random *rand.Rand, file string) string {
	if random.IntN(4) > 0 {
		return file
	}
	return "\ufeff" + strings.ReplaceAll(file, "\n", "\r\n")
}

var proposedFields = regexp.MustCompile(`add --fields '?([^'\n]*)`)

// followAdvice judges a file, and adds the proposed items until it has a verdict. It returns the verdict, and all that
// the command has said.
func followAdvice(d *dialect, file string) (verdict, dialogue string) {
	var items []string
	for range 6 {
		o := Options{Model: "kv", Fields: strings.Join(items, ",")}
		verdict, text := outputOf(JudgeReader(strings.NewReader(file), "h", o))
		dialogue += fmt.Sprintf("--fields %s\n%s\n", o.Fields, text)
		proposal := proposedFields.FindStringSubmatch(text)
		if verdict == "valid" || verdict == "invalid" || proposal == nil {
			return verdict, dialogue
		}
		for item := range strings.SplitSeq(proposal[1], ",") {
			items = append(items, d.answer(item, file))
		}
	}
	return "no end of questions", dialogue
}

// answer returns a proposed item about a file, with the truth in the places that only the user can fill. It takes any
// other item as it stands, right or wrong.
func (d *dialect) answer(item, file string) string {
	left, right, _ := strings.Cut(item, "=")
	switch {
	case left == "FIELD" && right == d.version:
		return "version=" + right
	case left == "FIELD":
		return "output-version=" + right
	case right == "NAME":
		prefix := ""
		if strings.Contains(file, `"input"`) {
			prefix = "input."
		}
		return left + "=" + prefix + map[string]string{"key": d.key, "value": d.value}[left]
	case right != "MEANING":
		return item
	}

	meanings := map[string]string{"version.0": "token", "version." + d.anyVersion: "exists"}
	for _, do := range []string{"create", "read", "write", "delete"} {
		meanings["op."+strings.ToLower(d.words[do])] = do
	}
	errors := map[string]string{"exists": "refused", "changed": "refused", "missing": "missing", "lost": "unknown"}
	for err, meaning := range errors {
		meanings["outcome."+strings.ToLower(d.words[err])] = meaning
	}
	return left + "=" + meanings[left]
}
