package record

import (
	"slices"
	"strings"
)

const (
	// maxWords is the number of distinct words that a column records.
	maxWords = 24
	// maxSurveyed is the number of columns that a survey records in one struct.
	maxSurveyed = 100
)

// survey records the fields that the lines of a file have, at the top level and in the structs there.
type survey struct{ top column }

// column summarizes the values of one field in all lines.
type column struct {
	// name is the name of the field in the file, and plain its plain name. path is its path in a line.
	name, plain, path string
	// kinds has the bit 1<<k for each kind k of a value that is not empty.
	kinds uint16
	// zero is set if a value was empty, 0 or false.
	zero bool
	// first is the text of the first scalar that is not empty.
	first string
	// texts lists the distinct scalars. many is set if there were more than maxWords.
	texts []string
	many  bool
	// fields lists the columns of a struct.
	fields []*column
}

// observe records the line v.
func (s *survey) observe(v *value) {
	if v.kind == kindMap {
		s.top.observeFields(v, true)
	}
}

// observeFields records the fields of the map v, and those of its structs if descend is set.
func (c *column) observeFields(v *value, descend bool) {
	next := 0 // lines tend to have their fields in one order
	for i := 0; i+1 < len(v.items); i += 2 {
		at := c.index(v.items[i].text, next)
		if at < 0 {
			return
		}
		next = at + 1
		field := &v.items[i+1]
		c.fields[at].observe(field)
		if descend && field.kind == kindMap {
			c.fields[at].observeFields(field, false)
		}
	}
}

// index returns the index in c.fields of the column with a name, or -1 if there is no room for another column. It
// tries the index likely first.
func (c *column) index(name string, likely int) int {
	if likely < len(c.fields) && c.fields[likely].name == name {
		return likely
	}
	for i, field := range c.fields {
		if field.name == name {
			return i
		}
	}
	if len(c.fields) == maxSurveyed {
		return -1
	}
	path := name
	if c.path != "" {
		path = c.path + "." + name
	}
	c.fields = append(c.fields, &column{name: name, plain: plainName(name), path: path})
	return len(c.fields) - 1
}

// observe records one value of the field.
func (c *column) observe(v *value) {
	c.zero = c.zero || v.isZero()
	if v.empty() {
		return
	}
	c.kinds |= 1 << v.kind
	if c.many || v.kind >= kindList || slices.Contains(c.texts, v.text) {
		return
	}
	if len(c.texts) == 0 {
		c.first = v.text
	}
	if len(c.texts) == maxWords {
		c.many = true
	} else {
		c.texts = append(c.texts, v.text)
	}
}

// has reports whether some value of c has the kind k. c may be nil, as for the methods below.
func (c *column) has(k kind) bool { return c != nil && c.kinds&(1<<k) != 0 }

// only reports whether all values of c that are not empty have the kind k, and there is one.
func (c *column) only(k kind) bool { return c != nil && c.kinds == 1<<k }

// isScalar reports whether no value of c is a collection.
func (c *column) isScalar() bool { return c != nil && c.kinds < 1<<kindList }

// some reports whether the word of some recorded scalar of c satisfies a condition.
func (c *column) some(condition func(word string) bool) bool {
	return c != nil && slices.ContainsFunc(c.texts, func(text string) bool { return condition(wordOf(text)) })
}

// all reports whether c has few distinct scalars, and whether the words of all satisfy a condition.
func (c *column) all(condition func(word string) bool) bool {
	return c != nil && !c.many && len(c.texts) > 0 && !c.some(func(word string) bool { return !condition(word) })
}

// field returns the column of the first of the names that is a field of c, in any case, or nil.
func (c *column) field(names ...string) *column {
	for i := 0; c != nil && i < len(names); i++ {
		for _, field := range c.fields {
			if strings.EqualFold(field.name, names[i]) {
				return field
			}
		}
	}
	return nil
}

// at returns the column with a path, or nil.
func (s *survey) at(path string) *column {
	if c := s.top.field(path); c != nil {
		return c
	}
	parent, name, _ := strings.Cut(path, ".")
	return s.top.field(parent).field(name)
}
