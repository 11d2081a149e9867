package record

import (
	"fmt"
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"schism/sim/printable"
)

// mapper applies a mapping to the entries of one file. It rewrites each map so that it has the fields of the formats,
// and the readers need not know of the mapping. It allocates no memory for most entries.
type mapper struct {
	Fields
	moves []move
	// reached lists the structs, in lower case, that some rule reaches into and that the formats do not have.
	reached []string
	// names caches the properties of the names of fields.
	names cache[string, fieldName]

	// moved holds the value of each of the targets for the current entry. Its line is 0 if the entry has none.
	moved []value
	// places lists the places from which values were moved, and arena holds the items of the mapped entry.
	places []place
	arena  []value
}

// move is a rule with paths.
type move struct {
	rule
	// target is the index of the rule's field in targets, or -1 if the rule drops its path.
	target int
	// found is set once some entry had the paths.
	found bool
}

// fieldName has the properties of the name of a field in a file.
type fieldName struct {
	// target is the index in mappable of the field that the readers take it for, or -1.
	target int
	// reached is set if it is in mapper.reached.
	reached bool
}

// targets lists the fields to which a rule moves a value. Only the first ones, mappable, can be in a file.
var targets = append(slices.Clip(mappable), mappedPrefix+inputVersion, mappedPrefix+ifMissing,
	mappedPrefix+outputVersion)

// The indexes of some fields in targets.
var (
	callTarget   = slices.Index(mappable, "call")
	inputTarget  = slices.Index(mappable, "input")
	valueTarget  = slices.Index(mappable, "value")
	outputTarget = slices.Index(mappable, "output")
)

func newMapper(f Fields) *mapper {
	m := &mapper{Fields: f, moved: make([]value, len(targets))}
	for _, r := range f.rules {
		if r.paths != nil {
			target := max(slices.Index(targets, r.field), slices.Index(targets, mappedPrefix+r.field))
			m.moves = append(m.moves, move{rule: r, target: target})
		}
		for _, path := range r.paths {
			parent, _, nested := strings.Cut(strings.ToLower(path), ".")
			if nested && r.field != ignore && new(entry).slot(parent) == nil {
				m.reached = append(m.reached, parent)
			}
		}
	}
	return m
}

// taken marks a field that a rule has moved away. It replaces the key, and is known by its line.
var taken = value{kind: kindNil, line: -1}

// mappedEnvelope is the text of a map that is known to be a struct around a reply.
const mappedEnvelope = "\x00"

// apply maps the entry v in place. Its new items are valid until the next call.
func (m *mapper) apply(v *value) {
	if len(m.moves) == 0 || !v.is(kindMap) {
		return
	}
	m.arena = m.arena[:0]
	reply := m.collect(v)
	for _, p := range m.places { // only now, because several rules may have the same path
		if p.parent.kind == kindMap {
			p.parent.items[p.index-1] = taken
		}
	}
	if reply != nil {
		// The reply stays a struct, because the fields beside its value may hold the outcome.
		envelope := *reply
		envelope.text = mappedEnvelope
		if content := m.moved[outputTarget]; content.line != 0 {
			m.extend(&envelope, 1)
			m.drop(&envelope, 1<<valueTarget)
			envelope.add("value", content)
		}
		*reply = value{line: v.line}
		m.moved[outputTarget] = envelope
	}
	m.insert(v)
	m.hoist(v)
	m.compact(v)
}

// collect sets moved and places for the entry v. It returns the struct that holds the output, or nil.
func (m *mapper) collect(v *value) (reply *value) {
	clear(m.moved)
	m.places = m.places[:0]
	for i := range m.moves {
		mv := &m.moves[i]
		got, ok := m.lookUp(v, mv.paths)
		mv.found = mv.found || ok
		if !ok || mv.target < 0 {
			continue
		}
		before := &m.moved[mv.target]
		if mv.target == outputTarget && (before.line == 0 || before.empty() && !got.empty()) {
			reply = m.places[len(m.places)-1].parent
		}
		// Of several versions, the first that is not zero applies.
		if before.empty() || isVersionField(mv.field) && before.isZero() && !got.empty() {
			*before = got
			before.line = max(got.line, 1)
		}
	}
	if reply == nil {
		reply = m.replyWithoutValue(v)
	}
	if reply == v || !reply.is(kindMap) {
		return nil
	}
	return reply
}

// replyWithoutValue returns the struct in which a rule has looked for the output of the entry v in vain, or nil. Go
// omits an empty value from a reply such as {"resp": {"err": "timeout"}}, whose other fields still count.
func (m *mapper) replyWithoutValue(v *value) *value {
	for i := range m.moves {
		path := m.moves[i].paths[0]
		dot := strings.LastIndexByte(path, '.')
		if m.moves[i].target != outputTarget || dot < 0 || m.name(path[:dot]).target >= 0 {
			continue
		}
		if p, ok := v.find(path[:dot]); ok && v.field("output", "reply") == nil {
			return &p.parent.items[p.index]
		}
	}
	return nil
}

// place is the position of a value: an index in the items of a map or a list.
type place struct {
	parent *value
	index  int
}

// lookUp returns the value at the paths of a rule in the entry v, and appends their places to m.places. It returns
// false if a path is absent.
func (m *mapper) lookUp(v *value, paths []string) (value, bool) {
	first := len(m.places)
	for _, path := range paths {
		p, ok := v.find(path)
		if !ok {
			m.places = m.places[:first]
			return value{}, false
		}
		m.places = append(m.places, p)
	}
	p := m.places[first]
	if len(paths) == 1 {
		return p.parent.items[p.index], true
	}
	parts := make([]string, len(paths))
	for i, p := range m.places[first:] {
		parts[i] = keyPart.Replace(p.parent.items[p.index].String())
	}
	return value{kind: kindText, text: strings.Join(parts, "/"), line: v.line}, true
}

// keyPart escapes a part of a key, so that "a/b" and "c" differ from "a" and "b/c".
var keyPart = strings.NewReplacer("%", "%25", "/", "%2F")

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

// name returns the properties of the name of a field.
func (m *mapper) name(text string) fieldName {
	return m.names.get(text, func(text string) fieldName {
		word := wordOf(text)
		isTarget := func(field string) bool { return word == field || slices.Contains(rivals[field], word) }
		return fieldName{slices.IndexFunc(mappable, isTarget), slices.Contains(m.reached, strings.ToLower(text))}
	})
}

// insert adds the moved values to the entry v or to its input, in place of any fields with their names.
func (m *mapper) insert(v *value) {
	input := &m.moved[inputTarget]
	if input.line == 0 {
		input = v.field("input", "op")
	}
	// Events have their arguments at the top level, but there the field op would replace a struct of that name.
	nested := input.is(kindMap) && (m.moved[callTarget].line != 0 || v.field("call") != nil || input == v.field("op"))
	var inner, outer uint
	for target := range m.moved {
		switch {
		case m.moved[target].line == 0:
		case nested && slices.Contains(arguments, targets[target]):
			inner |= 1 << target
		default:
			outer |= 1 << target
		}
	}
	m.set(input, inner)
	m.set(v, outer)
}

// set gives the map v the moved values of some fields. Bit i of fields stands for targets[i].
func (m *mapper) set(v *value, fields uint) {
	if fields == 0 {
		return
	}
	m.extend(v, bits.OnesCount(fields))
	m.drop(v, fields)
	for target, field := range targets {
		if fields&(1<<target) != 0 {
			v.add(field, m.moved[target])
		}
	}
}

// drop marks the fields of the map v that the readers would take for one of the given ones.
func (m *mapper) drop(v *value, fields uint) {
	for i := 0; i < len(v.items); i += 2 {
		if v.items[i].line == taken.line {
			continue
		}
		if target := m.name(v.items[i].text).target; target >= 0 && fields&(1<<target) != 0 {
			v.items[i] = taken
		}
	}
}

// allocate returns an empty slice in the arena with room for n values.
func (m *mapper) allocate(n int) []value {
	first := len(m.arena)
	m.arena = slices.Grow(m.arena, n)[:first+n]
	return m.arena[first:first:len(m.arena)]
}

// extend copies the items of the map v, and makes room for further fields.
func (m *mapper) extend(v *value, fields int) {
	v.items = append(m.allocate(len(v.items)+2*fields), v.items...)
}

// hoist lifts the remaining fields of each unknown struct that a rule has reached into, such as request.ttl for
// key=request.key, to the top level of the entry v. There they are checked like other unknown fields.
func (m *mapper) hoist(v *value) {
	for i := 0; len(m.reached) > 0 && i < len(v.items); i += 2 {
		name := v.items[i].text
		inner := v.items[i+1]
		if inner.kind != kindMap || !m.name(name).reached {
			continue
		}
		m.extend(v, len(inner.items)/2)
		v.items[i] = taken
		for pair := range slices.Chunk(inner.items, 2) {
			if pair[0].line != taken.line {
				v.add(name+"."+pair[0].text, pair[1])
			}
		}
	}
}

// compact removes the fields that were moved away, at all depths. It copies the items, since two moved values can
// share them.
func (m *mapper) compact(v *value) {
	kept := m.allocate(len(v.items))
	for i := 0; i < len(v.items); i++ {
		if v.kind == kindMap && i%2 == 0 && v.items[i].line == taken.line {
			i++
			continue
		}
		kept = append(kept, v.items[i])
		if len(v.items[i].items) > 0 {
			m.compact(&kept[len(kept)-1])
		}
	}
	v.items = kept
}

// column returns the field that a rule takes from the column of a table, or else the field that its name
// suggests, or else that name.
func (m *mapper) column(name string) string {
	for _, r := range m.rules {
		if len(r.paths) == 1 && strings.EqualFold(r.paths[0], name) {
			return r.field
		}
	}
	for _, field := range []string{"client", "call", "type", "op"} {
		if rank(field, plainName(name)) >= 0 {
			return field
		}
	}
	return name
}

// unused returns an error if no entry had the path of one of the given rules: a misspelled path must not go unnoticed.
// A file may well have no failure, no compare-and-set and no field to ignore.
func (m *mapper) unused(given Fields) error {
	optional := []string{ignore, "outcome", "error", "old", "new"}
	for _, mv := range m.moves {
		isGiven := slices.ContainsFunc(given.rules, func(r rule) bool { return r.String() == mv.String() })
		if !mv.found && isGiven && !slices.Contains(optional, mv.field) {
			return fmt.Errorf("--fields: no operation has the field of %s", printable.Excerpt(mv.String()))
		}
	}
	return nil
}
