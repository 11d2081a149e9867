package raftwire

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/decode"
	"schism/sim"
	"schism/sim/lazyregexp"
)

// readEntries adds the entries in list to the append m.
func (r *Reader) readEntries(m *raftrules.Message, method *method, list decode.Value) {
	if !list.IsList() && !list.IsZero() {
		r.miss(badEntries.of(method))
	}
	index := m.Log.Index
	for v := range list.Elements {
		index++
		r.entriesSince = cmp.Or(r.entriesSince, m.Term)
		if !v.IsRecord() {
			v, _ = v.Unpack()
		}
		fs := r.flatten(r.ofEntry[:0], "", v, requestDepth)
		r.ofEntry = fs
		r.entryFields.add(fs)

		e := raftrules.Entry{Term: raftrules.Term(r.integer(fs, entryTerm))}
		if len(fs) > 0 && !fs[0].has(isNumbered) {
			r.require(entryTerm)
		}
		// Only the placeholder at the beginning of a log has no term.
		if !v.IsRecord() || e.Term <= 0 && index > 1 {
			r.miss(badEntries.of(method))
		}
		// A program may declare an index, and never fill it.
		if f := fs.with(isOwnIndex); f != nil {
			if own, _ := f.value.Int(); own != 0 && raftrules.Index(own) != index {
				r.miss(misplaced.of(f))
			}
		}

		c := r.contentOf(v, 0)
		if c.hasVoters && index > r.founding {
			r.lose(raftrules.AllVote, newVoters.of(method))
		}
		e.Content = c.digest
		r.checkComparable(c, fs)
		m.Entries = append(m.Entries, e)
	}
}

// checkComparable records a gap if the content c of an entry with the given fields cannot be compared.
func (r *Reader) checkComparable(c content, fs fields) {
	mayBeCommand := func(f field) bool { return f.isSpare() && !f.has(isLocal|isOwnIndex) }
	switch u := &r.command; {
	case r.IgnoresContent:
		r.lose(raftrules.Contents, mixedPrograms)
	case c.digest != 0:
		u.occur()
	case !u.hasOccurred && u.withdraw == nil:
		if i := slices.IndexFunc(fs, mayBeCommand); i >= 0 {
			u.withdraw = r.transcript.Doubt(raftrules.Contents, r.explain(noCommand.of(fs[i])))
		}
	}
}

// content describes an entry, or a value in it.
type content struct {
	// digest is equal for all legal copies, and 0 for an empty value. It is a sum, since a server that encodes a map
	// again may change the order, also of a list that stands for the map.
	digest sim.Digest
	// hasVoters is set if the value looks like a configuration.
	hasVoters bool
}

// maxDepth bounds the nesting of encodings within strings.
const maxDepth = 8

var isConfigurationKind = lazyregexp.New(`conf|member|` + changesVoters).MatchString

// contentOf returns the content of an entry, or of a value at some depth in it. Servers keep their own notes in their
// entries, under any names. So only those fields of the entry count that are named like a command, and no flag does.
func (r *Reader) contentOf(v decode.Value, depth int) (c content) {
	if v.IsZero() || depth > maxDepth {
		return c
	}
	if text := v.Text(); text != "" {
		return r.contentOfText(v, depth)
	}

	for element := range v.Elements {
		inner := r.contentOf(element, depth+1)
		c.digest += inner.digest
		c.hasVoters = c.hasVoters || inner.hasVoters
	}
	for spelling, value := range v.Fields {
		l := r.label(spelling)
		// A test that ignores the field Data of a reply has not given up the commands of its entries.
		isIgnored := l.ranks[ignore] > 0 && !l.has(isPayload)
		if l.has(isLocal) && !l.has(namesVoters) || value.IsZero() || isIgnored {
			continue
		}
		inner := r.contentOf(value, depth+1)
		isOfKind := l.has(namesKind) && isConfigurationKind(normalize(value.Text()))
		c.hasVoters = c.hasVoters || inner.hasVoters || l.has(namesVoters) || isOfKind
		if inner.digest != 0 && (depth > 0 || l.has(isPayload)) {
			c.digest += inner.digest.MixString(l.key)
		}
	}
	return c
}

// contentOfText returns the content of a number or a string.
func (r *Reader) contentOfText(v decode.Value, depth int) content {
	const seed sim.Digest = 1
	text := v.Text()
	c, ok := r.contents[text]
	if ok {
		return c
	}

	if f, err := strconv.ParseFloat(text, 64); err == nil && !v.IsString() {
		// A follower that decodes JSON into an interface keeps only a float.
		if f != 0 {
			c.digest = seed.Mix(math.Float64bits(f))
		}
	} else if inner, ok := v.Unpack(); ok {
		// Each leader may encode the command anew, and gob numbers its types differently in each process.
		c = r.contentOf(inner, depth+1)
	} else {
		c.digest = seed.MixString(text)
	}
	r.contents[text] = c
	return c
}
