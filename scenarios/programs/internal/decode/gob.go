package decode

import (
	"cmp"
	"math"
	"math/bits"
)

// gobStream decodes one direction of a connection in the format of encoding/gob, whose documentation describes it. That
// package itself needs a Go type for each value.
type gobStream struct {
	types map[int64]*gobType
}

// gobType is a type that the stream has defined.
type gobType struct {
	name string
	// kind is the number of its field in gob's wireType.
	kind      int
	key, elem int64
	fields    []gobField
}

type gobField struct {
	name string
	id   int64
}

// The kinds of defined types. Later kinds have a method that encodes them as bytes.
const (
	gobArray = iota
	gobSlice
	gobStruct
	gobMap
	gobKinds = 7
)

// The predefined types. Those that streams define begin at gobFirstDefined.
const (
	gobBool = iota + 1
	gobInt
	gobUint
	gobFloat
	gobBytes
	gobString
	gobComplex
	gobInterface
	gobFirstDefined = 64
)

// next is the [codec] of the stream. Each message has a length, and defines a type or holds a value.
func (g *gobStream) next(r *reader) (v value, name string, ok bool) {
	body := gobReader{reader{data: r.take(gobUnsigned(r))}, g, r}
	if r.err != nil {
		return nil, "", false
	}
	if id := body.signed(); id < 0 {
		name = cmp.Or(body.define(-id), "type")
	} else if v, ok = body.top(id, 0), true; g.types[id] != nil {
		name = g.types[id].name
	}
	if body.err != nil || len(body.data) > 0 {
		r.fail(errFormat)
	}
	return v, name, ok
}

// gobReader decodes one message. stream holds the following ones.
type gobReader struct {
	reader
	*gobStream
	stream *reader
}

func gobUnsigned(r *reader) uint64 {
	switch b := r.uint(1); {
	case b < 0x80:
		return b
	case b >= 0x100-8:
		return r.uint(0x100 - b)
	}
	r.fail(errFormat)
	return 0
}

func (r *gobReader) unsigned() uint64 { return gobUnsigned(&r.reader) }
func (r *gobReader) text() string     { return string(r.take(r.unsigned())) }

func (r *gobReader) signed() int64 {
	u := r.unsigned()
	if u&1 != 0 {
		return ^int64(u >> 1)
	}
	return int64(u >> 1)
}

// eachField calls decode with the number of each field that a struct with n fields has in the stream.
func (r *gobReader) eachField(n int, decode func(i int)) {
	for i := -1; ; {
		delta := r.unsigned()
		if delta > uint64(n-1-i) {
			r.fail(errFormat)
		}
		if delta == 0 || r.err != nil {
			return
		}
		i += int(delta)
		decode(i)
	}
}

// define decodes a wireType, and returns its name. Each of its fields is a struct that begins with a name and an ID.
func (r *gobReader) define(id int64) string {
	t := &gobType{kind: -1}
	named := func() (f gobField) {
		r.eachField(2, func(i int) {
			if i == 0 {
				f.name = r.text()
			} else {
				f.id = r.signed()
			}
		})
		return f
	}
	r.eachField(gobKinds, func(kind int) {
		t.kind = kind
		r.eachField(3, func(i int) {
			switch {
			case i == 0:
				t.name = named().name
			case kind == gobStruct:
				for n := r.unsigned(); n > 0 && r.enter(0); n-- {
					t.fields = append(t.fields, named())
				}
			case kind == gobMap && i == 1:
				t.key = r.signed()
			case kind == gobArray && i == 2:
				r.signed() // the length, which each value repeats
			default:
				t.elem = r.signed()
			}
		})
	})
	if id < gobFirstDefined || t.kind < 0 || len(r.types) == maxOpen {
		r.fail(errFormat)
	} else if r.types == nil {
		r.types = map[int64]*gobType{id: t}
	} else {
		r.types[id] = t
	}
	return t.name
}

// top decodes the value of a message or an interface. Unless it is a struct, it is sent as the only field of one.
func (r *gobReader) top(id int64, depth int) value {
	if t := r.types[id]; (t == nil || t.kind != gobStruct) && r.unsigned() != 0 {
		r.fail(errFormat)
	}
	return r.value(id, depth)
}

func (r *gobReader) value(id int64, depth int) value {
	if !r.enter(depth) {
		return nil
	}
	switch id {
	case gobBool:
		return r.unsigned() != 0
	case gobInt:
		return numberOf(r.signed())
	case gobUint:
		return numberOf(r.unsigned())
	case gobFloat:
		return numberOf(math.Float64frombits(bits.ReverseBytes64(r.unsigned())))
	case gobBytes, gobString:
		return r.text()
	case gobComplex:
		return list{r.value(gobFloat, depth), r.value(gobFloat, depth)}
	case gobInterface:
		return r.dynamic(depth)
	}
	if t := r.types[id]; t != nil {
		return r.composite(t, depth+1)
	}
	r.fail(errFormat)
	return nil
}

func (r *gobReader) composite(t *gobType, depth int) value {
	var fields record
	switch t.kind {
	case gobArray, gobSlice:
		var elements list
		for n := r.unsigned(); n > 0 && r.err == nil; n-- {
			elements = append(elements, r.value(t.elem, depth))
		}
		return elements
	case gobMap:
		for n := r.unsigned(); n > 0 && r.err == nil; n-- {
			fields = append(fields, field{keyName(r.value(t.key, depth)), r.value(t.elem, depth)})
		}
	case gobStruct:
		for _, f := range t.fields { // the stream leaves out zeros
			if !r.enter(depth) {
				return nil
			}
			fields = append(fields, field{f.name, gobZeros[f.id]})
		}
		r.eachField(len(fields), func(i int) { fields[i].value = r.value(t.fields[i].id, depth) })
	default:
		return r.text()
	}
	return fields
}

var gobZeros = map[int64]value{gobBool: false, gobInt: number("0"), gobUint: number("0"), gobFloat: number("0"),
	gobString: ""}

// dynamic decodes an interface: the name of a type, the definitions that it needs, its ID, a length and the value. The
// message ends after a definition, and the value continues in the next one.
func (r *gobReader) dynamic(depth int) value {
	if r.text() == "" {
		return nil
	}
	id := r.signed()
	for ; id < 0 && r.enter(depth); id = r.signed() {
		if r.define(-id); len(r.data) > 0 {
			r.unsigned()
		} else if r.err == nil {
			r.data = r.stream.take(gobUnsigned(r.stream))
		}
	}
	r.unsigned()
	return r.top(id, depth+1)
}
