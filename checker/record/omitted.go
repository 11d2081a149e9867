package record

import (
	"cmp"
	"slices"
)

// omissible lists the fields, apart from flags, that an item can give a value where a line lacks them.
var omissible = []string{"client", "call", "op", "key", "value", "old", "new", "output", "outcome", inputVersion}

// habits records which fields the operations of a file have and lack. Go's omitempty leaves out 0, "" and false, and
// only the whole file shows that: the field has other values in some lines, and its zero value in none.
type habits struct {
	// ops holds the habit of each operation, in the order of their first lines. The one named "" holds the fields that
	// do not depend on the operation.
	ops []*habit
	// readsInValue is set if some read has its result in the field value.
	readsInValue bool
	// unnamedHasValue is set if an operation whose name has yet to be translated has the field value.
	unnamedHasValue bool
	// writesZero is set if some operation writes the number 0, and writesHaveVersions if a write returns a version.
	writesZero, writesHaveVersions bool
	// conditionsAreAnswered is set if a conditional write has a plain output such as 1 or "OK".
	conditionsAreAnswered bool
}

// habit is the part of habits about one operation.
type habit struct {
	do string
	// line is the first answered line.
	line int
	// has lists the fields of omissible that some line has, and lacks those that some line lacks.
	has, lacks []string
	// answered counts the lines with a return and without an error, and flags their flags.
	answered int
	flags    []flagUse
	// refusedByStatus is set if a status or an error says of some line that it did not succeed.
	refusedByStatus bool
}

// flagUse counts the values of a flag.
type flagUse struct {
	// name is the plain name of the flag, and path its path.
	name, path    string
	kind          flagKind
	trues, falses int
	// falseWithValue is set if a line in which the flag is false has a result.
	falseWithValue bool
}

// of returns the habit of an operation.
func (h *habits) of(do string) *habit {
	for _, op := range h.ops {
		if op.do == do {
			return op
		}
	}
	h.ops = append(h.ops, &habit{do: do})
	return h.ops[len(h.ops)-1]
}

// has reports whether the file has an operation.
func (h *habits) has(do string) bool {
	return slices.ContainsFunc(h.ops, func(op *habit) bool { return op.do == do })
}

// flag returns the use of the flag with a plain name, which is zero if no line has it.
func (op *habit) flag(name string) flagUse {
	for _, use := range op.flags {
		if use.name == name {
			return use
		}
	}
	return flagUse{}
}

// count records a flag of an answered line, which has a result if hasValue is set.
func (op *habit) count(f replyFlag, hasValue bool) {
	i := slices.IndexFunc(op.flags, func(use flagUse) bool { return use.name == f.name })
	if i < 0 {
		if len(op.flags) == maxSurveyed {
			return
		}
		i = len(op.flags)
		op.flags = append(op.flags, flagUse{name: f.name, path: f.path, kind: f.kind})
	}
	use := &op.flags[i]
	if f.set {
		use.trues++
	} else {
		use.falses++
		use.falseWithValue = use.falseWithValue || hasValue
	}
}

// fill returns v, the field with a name in a line of the operation do. If v is nil, it returns the value that the
// mapping gives the omitted field, or nil. It records which of both was the case.
func (b *builder) fill(do, name string, v *value, line int) *value {
	op := b.habits.of(do)
	if v != nil {
		if !slices.Contains(op.has, name) {
			op.has = append(op.has, name)
		}
		return v
	}
	if !slices.Contains(op.lacks, name) {
		op.lacks = append(op.lacks, name)
	}
	return b.omittedValue(do, name, line)
}

// omittedValue returns the value that the mapping gives an omitted field or flag of the operation do, or nil.
func (b *builder) omittedValue(do, name string, line int) *value {
	text := cmp.Or(b.mapping.meaning(omitted, do, name), b.mapping.meaning(omitted, "", name))
	if text == "" {
		return nil
	}
	return new(scalar(text, line))
}

// fillLine fills the omitted fields of e that do not depend on its operation.
func (b *builder) fillLine(e *entry) {
	if e.clientName() == nil {
		e.client = b.fill("", "client", nil, e.line)
	}
	if e.call == nil && e.ret != nil && !e.isEvent() {
		e.call = b.fill("", "call", nil, e.line)
	}
}

// omits returns the zero value that the column c leaves out, or "" if it has its zero value in some line.
func (c *column) omits() string {
	switch {
	case c == nil || c.zero:
		return ""
	case c.only(kindNumber):
		return "0"
	case c.only(kindText):
		return "null"
	}
	return ""
}

// guessOmitted guesses the values of the fields and flags that some lines lack.
func (n *inference) guessOmitted() {
	for _, op := range n.habits.ops {
		for _, field := range op.lacks {
			zero := n.located[field].omits()
			switch {
			case zero == "" || field == "output":
			case op.do == "" && zero == "0", op.do != "" && slices.Contains(op.has, field):
				n.guessWord(omitted, op.do, field, zero)
			}
		}
		n.guessFlags(op)
	}
}

// guessFlags guesses the meaning of the flags that an operation omits, or that do not apply to it.
func (n *inference) guessFlags(op *habit) {
	for _, use := range op.flags {
		switch {
		case use.kind == noFlag || use.kind.isNegative():
		case use.isOmitted(op) && use.name == "output" && op.do == "write" && n.habits.has(create):
			n.guessWord(omitted, create, use.name, "false") // plain writes may have no result at all
		case use.isOmitted(op) && use.matters(op.do):
			n.guessWord(omitted, op.do, use.name, "false")
		case use.kind == acceptFlag && use.trues == 0 && n.isShared(use.name) && op.do != "cas" &&
			n.given.meaning("outcome", "", "false") == "":
			n.guessWord("outcome", op.do, "false", "ok")
		}
		if use.kind == foundFlag && use.trues > 0 && slices.Contains(op.lacks, "output") && n.content().omits() == "0" {
			n.guessWord(omitted, op.do, "output", "0")
		}
	}
	if op.do != "cas" || op.answered == 0 || slices.ContainsFunc(op.flags, flagUse.decides) {
		return
	}
	// Each compare-and-set was refused if the file acknowledges other changes by a flag.
	for _, other := range n.habits.ops {
		for _, use := range other.flags {
			if use.kind == acceptFlag && use.trues > 0 && use.falses == 0 && !returnsValue(other.do) &&
				use.name != "output" {
				n.guessWord(omitted, op.do, use.name, "false")
			}
		}
	}
}

// isOmitted reports whether the flag is true in some answered lines of an operation, and absent from all others.
func (use flagUse) isOmitted(op *habit) bool {
	return use.falses == 0 && 0 < use.trues && use.trues < op.answered
}

// decides reports whether the flag says if a compare-and-set has taken effect.
func (use flagUse) decides() bool { return use.kind.refuses("cas") }

// matters reports whether the value false of the flag can change the reply to the operation do.
func (use flagUse) matters(do string) bool {
	return use.kind.refuses(do) || use.kind == foundFlag && returnsValue(do)
}

// isShared reports whether a flag belongs to other operations than reads, which only share its struct: reads have a
// result although the flag is false, and it is never true for them.
func (n *inference) isShared(name string) bool {
	return slices.ContainsFunc(n.habits.ops, func(op *habit) bool {
		use := op.flag(name)
		return returnsValue(op.do) && use.trues == 0 && use.falseWithValue
	})
}

// content returns the column with the results of reads, or nil.
func (n *inference) content() *column { return contentColumn(n.survey, n.given.and(n.guessed)) }

// contentColumn returns the column in which a mapping finds the results of reads, or nil.
func contentColumn(s *survey, mapping Fields) *column {
	c := cmp.Or(s.at(mapping.path("output")), s.top.field("output", "reply"), s.at(mapping.path("value")),
		s.top.field("value"))
	if c.has(kindMap) {
		return c.field(contentFields...)
	}
	return c
}
