package record

import (
	"cmp"
	"slices"
)

// inference guesses the items that a mapping lacks. It guesses a field only if no line has it under its own name, so a
// file that the formats describe is read as it stands.
type inference struct {
	*survey
	given, guessed Fields
	// habits is the result of the last pass, and model the name of the model, or "".
	habits *habits
	model  string
	// located maps each field to its column. used holds the columns that have a role.
	located map[string]*column
	used    map[*column]bool
}

// infer returns the items that the given mapping lacks, from the pass that has filled b.
func infer(given Fields, b *builder, modelName string) Fields {
	if modelName == "etcd" {
		return Fields{}
	}
	n := &inference{survey: b.survey, given: given, habits: &b.habits, model: modelName,
		located: make(map[string]*column), used: make(map[*column]bool)}
	n.locateKnown()
	n.guessOrder()
	n.guessOperation()
	n.guessArguments()
	n.guessReply()
	n.guessVersions(b.contradictsLab())
	n.guessHalves()
	n.guessOmitted()
	return n.guessed
}

// locateKnown locates the fields that are mapped, or that have their own names.
func (n *inference) locateKnown() {
	for _, r := range n.given.rules {
		for _, path := range r.paths {
			n.used[n.at(path)] = true
		}
	}
	for _, field := range mappable {
		names := append([]string{field}, rivals[field]...)
		c := n.top.field(names...)
		if path := n.given.path(field); path != "" {
			c = cmp.Or(n.at(path), &column{}) // a path that the survey does not reach still locates the field
		} else if n.used[c] {
			c = nil
		}
		n.locate(field, c)
	}
	if op := n.located["op"]; op.has(kindMap) && n.located["input"] == nil {
		n.located["input"] = op
		n.located["op"] = nil
	}
	n.locateArguments()
}

// locateArguments locates the arguments that have their own names in the input.
func (n *inference) locateArguments() {
	for _, field := range arguments {
		names := append([]string{field}, rivals[field]...)
		if field == "op" {
			names = append(names, "type")
		}
		if c := n.located["input"].field(names...); c != nil && !n.used[c] && n.given.path(field) == "" {
			n.locate(field, c)
		}
	}
}

// locate records that the column c, which may be nil, holds a field.
func (n *inference) locate(field string, c *column) {
	n.located[field] = c
	n.used[c] = true
}

// guess adds the item that takes a field from the column c, unless c is nil.
func (n *inference) guess(field string, c *column) {
	if c != nil {
		n.guessed.rules = append(n.guessed.rules, rule{field: field, paths: []string{c.path}})
		n.locate(field, c)
	}
}

// guessWord adds the item that gives a word of a field a meaning, unless the given mapping has one.
func (n *inference) guessWord(field, op, word, meaning string) {
	r := rule{field: field, op: op, word: word, meaning: meaning}
	known := func(other rule) bool {
		return other.field == field && other.word == word && (other.op == op || other.op == "")
	}
	if isItemPart(word) && !slices.ContainsFunc(n.given.and(n.guessed).rules, known) {
		n.guessed.rules = append(n.guessed.rules, r)
	}
}

// free returns the columns of some structs that have no role yet, and that a path can name.
func (n *inference) free(parents ...*column) (all []*column) {
	for _, parent := range parents {
		for i := 0; parent != nil && i < len(parent.fields); i++ {
			c := parent.fields[i]
			if !n.used[c] && isItemPart(c.path) && n.at(c.path) == c {
				all = append(all, c)
			}
		}
	}
	return all
}

// named returns the free column of the parents that fits and whose name is likeliest for a field. It returns nil if
// there is none, or if two are equally likely.
func (n *inference) named(field string, fits func(*column) bool, parents ...*column) *column {
	for likeliest := range otherNames[field] {
		all := slices.DeleteFunc(n.free(parents...), func(c *column) bool {
			return rank(field, c.plain) != likeliest || !fits(c)
		})
		if len(all) == 1 {
			return all[0]
		}
		if len(all) > 1 {
			break
		}
	}
	return nil
}

// guessNamed guesses a field by its name, unless it has been located.
func (n *inference) guessNamed(field string, fits func(*column) bool, parents ...*column) {
	if n.located[field] == nil {
		n.guess(field, n.named(field, fits, parents...))
	}
}

// isTime reports whether the values of c are times.
func isTime(c *column) bool {
	_, form := parseMoment(c.first)
	return c.isScalar() && form != ""
}

// anyColumn fits all columns.
func anyColumn(*column) bool { return true }
