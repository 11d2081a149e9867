package record

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"schism/sim/printable"
)

// mapper applies a mapping to the entries of one file. It rewrites each map so that it has the fields of the formats,
// and the readers need not know of the mapping.
type mapper struct {
	Fields
	// found records for each rule whether some entry had its paths.
	found []bool
}

func newMapper(f Fields) *mapper { return &mapper{f, make([]bool, len(f.rules))} }

// taken marks a field that a rule has moved away. It replaces the key, and is known by its line.
var taken = value{kind: kindNil, line: -1}

// apply returns a copy of the map v with the mapping applied.
func (m *mapper) apply(v *value) *value {
	if len(m.rules) == 0 || !v.is(kindMap) {
		return v
	}
	v = v.clone()
	moved := make(map[string]*value)
	var places []place
	var reply *place
	for i, r := range m.rules {
		got, from := r.lookUp(v)
		m.found[i], places = m.found[i] || got != nil, append(places, from...)
		if r.field == "output" && len(from) > 0 && (moved[r.field] == nil || moved[r.field].empty() && !got.empty()) {
			reply = &from[0]
		}
		if got != nil && moved[r.field].empty() {
			moved[r.field] = got
		}
	}
	for _, p := range places { // only now, because several rules may have the same path
		if p.parent.kind == kindMap {
			p.parent.items[p.index-1] = taken
		}
	}
	if reply != nil && reply.parent != v && reply.parent.kind == kindMap {
		// The reply stays a struct, because the fields beside its value may hold the outcome.
		envelope := *reply.parent
		envelope.kind, envelope.text = kindMap, mappedEnvelope
		envelope.set("value", moved["output"])
		*reply.parent, moved["output"] = value{line: v.line}, &envelope
	}
	for _, field := range mappable {
		switch input := v.field("input"); {
		case moved[field] == nil:
		case input.is(kindMap) && v.field("call") != nil && slices.Contains(arguments, field):
			input.set(field, moved[field])
		default:
			v.set(field, moved[field])
		}
	}
	v.hoist(m.rules)
	v.dropTaken()
	return v
}

// mappedEnvelope is the text of a map that is known to be a struct around a reply.
const mappedEnvelope = "\x00"

// place is the position of a value: an index in the items of a map or a list.
type place struct {
	parent *value
	index  int
}

// lookUp returns the value of r in the entry v, nil if a path is absent, and the places that it comes from.
func (r rule) lookUp(v *value) (got *value, from []place) {
	var parts []string
	for _, path := range r.paths {
		p, ok := v.find(path)
		if !ok {
			return nil, nil
		}
		copied := p.parent.items[p.index]
		got, from, parts = &copied, append(from, p), append(parts, copied.String())
	}
	if len(parts) > 1 {
		for i := range parts { // so that "a/b" and "c" differ from "a" and "b/c"
			parts[i] = strings.ReplaceAll(strings.ReplaceAll(parts[i], "%", "%25"), "/", "%2F")
		}
		got = &value{kind: kindText, text: strings.Join(parts, "/"), line: v.line}
	}
	return got, from
}

// find returns the place of a path below v. A key may contain dots, as the header of a flattened table does.
func (v *value) find(path string) (place, bool) {
	if v.kind == kindList {
		first, rest, nested := strings.Cut(path, ".")
		i, err := strconv.Atoi(first)
		switch {
		case err != nil || i < 0 || i >= len(v.items):
			return place{}, false
		case nested:
			return v.items[i].find(rest)
		}
		return place{v, i}, true
	}
	for i := 0; v.kind == kindMap && i+1 < len(v.items); i += 2 {
		switch key := v.items[i].text; {
		case len(key) > len(path) || !strings.EqualFold(key, path[:len(key)]):
		case len(key) == len(path):
			return place{v, i + 1}, true
		case path[len(key)] == '.':
			if p, ok := v.items[i+1].find(path[len(key)+1:]); ok {
				return p, true
			}
		}
	}
	return place{}, false
}

// rivals lists, for a field, the other names under which the readers would look for it.
var rivals = map[string][]string{"client": {"clientid", "client_id", "process"}, "op": {"f", "do"},
	"value": {"values"}, "output": {"reply"}, "outcome": {"status"}, "error": {"err"}}

// set gives the map v a field, in place of any that has its name or a rival's.
func (v *value) set(field string, to *value) {
	for i := 0; i < len(v.items); i += 2 {
		if name := v.items[i].word(); name == field || slices.Contains(rivals[field], name) {
			v.items[i] = taken
		}
	}
	v.items = append(slices.Clip(v.items), value{kind: kindText, text: field, line: v.line}, *to)
}

// hoist lifts the remaining fields of each unknown struct that a rule has reached into, such as request.ttl for
// key=request.key, to the top level of the entry v. There they are checked like other unknown fields.
func (v *value) hoist(rules []rule) {
	var known entry
	for i := 0; i < len(v.items); i += 2 {
		name, inner := v.items[i].text, v.items[i+1]
		reaches := func(r rule) bool {
			return r.field != ignore && slices.ContainsFunc(r.paths, func(path string) bool {
				return strings.HasPrefix(strings.ToLower(path), strings.ToLower(name)+".")
			})
		}
		if inner.kind != kindMap || known.slot(v.items[i].word()) != nil || !slices.ContainsFunc(rules, reaches) {
			continue
		}
		v.items[i] = taken
		for pair := range slices.Chunk(inner.items, 2) {
			if pair[0].line != taken.line {
				v.items = append(v.items, value{kind: kindText, text: name + "." + pair[0].text}, pair[1])
			}
		}
	}
}

// dropTaken removes the fields that were moved away, at all depths.
func (v *value) dropTaken() {
	var kept []value
	for i := 0; i < len(v.items); i++ {
		if v.kind == kindMap && i%2 == 0 && v.items[i].line == taken.line {
			i++
			continue
		}
		item := v.items[i]
		item.dropTaken()
		kept = append(kept, item)
	}
	v.items = kept
}

// column returns the field that a rule takes from the column of a table, or else the name of the column.
func (m *mapper) column(name string) string {
	for _, r := range m.rules {
		if len(r.paths) == 1 && strings.EqualFold(r.paths[0], name) {
			return r.field
		}
	}
	return name
}

// unused returns an error if no entry had the path of a rule: a misspelled path must not go unnoticed. A file may well
// have no failure, no compare-and-set and no field to ignore.
func (m *mapper) unused() error {
	for i, r := range m.rules {
		if r.paths != nil && !m.found[i] && !slices.Contains([]string{ignore, "outcome", "error", "old"}, r.field) {
			return fmt.Errorf("--fields: no operation has the field of %s", printable.Excerpt(r.String()))
		}
	}
	return nil
}
