package record

import (
	"strconv"

	"schism/checker/internal/literal"
)

// names gives each value of a file a text of its own, because models compare values as texts. The zero value is empty.
type names struct {
	// integers holds the kind of the value with each name from "0" up to maxIndexed, or kindNil if there is none. Most
	// files count their values, and a map of a million names would miss the processor's cache at each lookup.
	integers []kind
	others   map[string]namedValue
}

// maxIndexed bounds the length of names.integers.
const maxIndexed = 1 << 22

// namedValue identifies the value that has a name.
type namedValue struct {
	name string
	kind kind
	// suffixes is the number of times that the kind was appended to make the name unique.
	suffixes int32
}

// of returns the name of v. It is v.String(), unless a value of another kind has that name already.
func (n *names) of(v *value) string {
	if v.empty() {
		return ""
	}
	want := namedValue{name: v.String(), kind: v.kind}
	for {
		switch got := n.owner(want.name); got {
		case namedValue{}:
			n.add(want)
			return want.name
		case want:
			return got.name
		}
		want.name += "(" + v.kind.String() + ")"
		want.suffixes++
	}
}

// owner returns the value that has a name, or the zero value.
func (n *names) owner(name string) namedValue {
	switch i, isIndexed := indexOfName(name); {
	case !isIndexed:
		return n.others[name]
	case i < len(n.integers) && n.integers[i] != kindNil:
		return namedValue{name: name, kind: n.integers[i]}
	}
	return namedValue{}
}

func (n *names) add(v namedValue) {
	if i, isIndexed := indexOfName(v.name); isIndexed {
		n.integers = append(n.integers, make([]kind, max(0, i+1-len(n.integers)))...)
		n.integers[i] = v.kind
		return
	}
	if n.others == nil {
		n.others = make(map[string]namedValue)
	}
	n.others[v.name] = v
}

// indexOfName returns the place of a name in names.integers. "7" has one, but "07" and "+7" do not.
func indexOfName(name string) (index int, isIndexed bool) {
	if len(name) > 7 || !literal.Digits(name) || name[0] == '0' && name != "0" {
		return 0, false
	}
	index, _ = strconv.Atoi(name)
	return index, index < maxIndexed
}

// key returns the name of the key v. Keys such as 1 and "1" in one file are an error: to take them for one object may
// cause a false violation, and to take them for two may hide one.
func (n *names) key(v *value) (string, error) {
	name := n.of(v)
	if plain := v.String(); name != plain {
		return "", wrong(v.line, "the key %s is a %s here and a %s earlier; write it with one type", quote(plain),
			v.kind, n.owner(plain).kind)
	}
	return name, nil
}

// spelledOutput is a number in an output.
type spelledOutput struct {
	text *string
	line int
}

// resolveSpellings matches the numbers in outputs with the words of inputs, which have no type. The output 41.0 is the
// word "41.0" if that was written, and otherwise the written word that is the same number. The words "1.1" and "1.10"
// stay different values.
func (b *requestBuilder) resolveSpellings() error {
	if len(b.spelledOutputs) == 0 {
		return nil
	}

	// unusual maps the canonical form of a number to another spelling in an input, or to "" if there are several.
	unusual := make(map[string]string)
	for word := range b.written {
		if number, ok := literal.Number(word); ok && number != word {
			if other, seen := unusual[number]; seen && other != word {
				word = ""
			}
			unusual[number] = word
		}
	}

	var written map[string]bool
	if len(unusual) > 0 { // most files need no such set
		written = b.writtenValues()
	}
	for _, o := range b.spelledOutputs {
		number, _ := literal.Number(*o.text)
		switch other, found := unusual[number]; {
		case written[*o.text]:
		case written[number] || !found:
			*o.text = number
		case other == "":
			return wrong(o.line, "the inputs spell the number %s in several ways; write the output as a text", number)
		default:
			*o.text = other
		}
	}
	return nil
}
