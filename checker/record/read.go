package record

import (
	"cmp"
	"errors"
	"fmt"
	"io"
)

// sink makes the operations of one kind of history.
type sink interface {
	// add adds an entry that is an operation, or the call or the end of one.
	add(*entry) error
	// complete takes the decisions that need the whole file.
	complete() error
}

const (
	// prefixEntries is the number of entries from which the first mapping is inferred.
	prefixEntries = 500
	// maxRounds bounds the passes over the prefix, and those over the whole file. Each pass shows one more layer: the
	// names of fields, the names of operations, and the fields that each operation omits.
	maxRounds = 5
)

// read reads the history in r with the given mapping, and with the items that it infers for the model with a name.
//
// The mapping is that of the whole file. To find it cheaply, read first repeats passes over a prefix until they infer
// the mapping that they used. It then does the same with the whole file, which takes one pass unless a later line shows
// something new.
func read[S sink](r io.Reader, given Fields, modelName string, newSink func(*builder) S) (*History, S, error) {
	if given.hasVersions() && modelName != "" && !isRegisterModel(modelName) {
		return nil, *new(S), errors.New("--fields: only the models kv, register and cas-register have versions")
	}
	source := newRewinder(r)
	limit := prefixEntries
	var guessed Fields
	for round := 1; ; round++ {
		p := &pass{builder: newBuilder(given.and(guessed), new(survey)), limit: limit}
		s := newSink(p.builder)
		p.run(source, s)
		next := infer(given, p.builder, modelName)
		switch {
		case p.broken == nil && next.String() != guessed.String() && round < maxRounds:
			guessed = next
		case p.cut && limit >= 0:
			limit = -1
			round = 0
		default:
			h, err := p.result(given, guessed)
			return h, s, err
		}
		if err := source.rewind(); err != nil {
			return nil, s, fmt.Errorf("the input must be read again with another mapping, but %v; "+
				"read it from a file, or add %s", err, flagFor(guessed.String()))
		}
	}
}

// pass reads a file, or a prefix of it, with one mapping. It continues after an operation that it cannot read, since
// the later lines may show another mapping, or raise further questions.
type pass struct {
	*builder
	file   *file
	joiner joiner
	// limit is the number of entries that may still be read; it is negative if there is no bound. cut is set if the
	// pass has ended there.
	limit int
	cut   bool
	// broken is the error that has ended the file, such as one of syntax.
	broken error
}

// errLimit ends a pass at its limit.
var errLimit = errors.New("the end of the prefix")

// run passes the entries of r to s.
func (p *pass) run(r io.Reader, s sink) {
	p.joiner = newJoiner(p.builder, s)
	p.file = &file{add: p.add, mapper: newMapper(p.mapping), survey: p.survey}
	err := p.file.readFile(r)
	if errors.Is(err, errLimit) {
		p.cut = true
	} else {
		p.broken = err
	}
	p.joiner.flush()
	err = s.complete()
	if p.broken == nil {
		p.report(err)
	}
}

// add adds an entry of the file.
func (p *pass) add(e *entry) error {
	if p.limit == 0 {
		return errLimit
	}
	p.limit--
	if p.failure != nil && p.limit < 0 { // only the next lines get the chance to show another mapping
		p.limit = prefixEntries
	}
	switch {
	case e.isNote():
		p.report(p.note(e))
	case e.isRemark(p.mapping):
		p.remark(e)
	default:
		p.fillLine(e)
		p.report(p.joiner.add(e))
	}
	return nil
}

// result returns the history of a pass over the whole file.
func (p *pass) result(given, guessed Fields) (*History, error) {
	var unused error
	if p.file.entry.all != nil {
		unused = p.file.mapper.unused(given)
	}
	if p.broken == nil {
		p.askAboutRemarks()
		p.askAboutFields()
		p.weighDoubts()
	}
	if err := cmp.Or(p.failure, p.broken, unused, p.questions.err(guessed)); err != nil {
		return nil, err
	}
	p.h.Guessed = guessed.and(p.h.Guessed)
	p.settleUnread()
	return p.finish(p.file.skipped)
}

// maxRewind is the number of bytes that are kept of an input that cannot seek.
const maxRewind = 64 << 20

// rewinder reads an input from its beginning several times.
type rewinder struct {
	from io.Reader
	// seeker is nil if the input cannot seek, and otherwise start is the offset of its beginning.
	seeker io.Seeker
	start  int64
	// kept holds the bytes that were read of an input that cannot seek, and size counts them. kept is dropped once
	// size exceeds maxRewind. again holds the part of kept that the current pass has yet to read.
	kept, again [][]byte
	size        int64
}

func newRewinder(r io.Reader) *rewinder {
	if seeker, ok := r.(io.Seeker); ok {
		if start, err := seeker.Seek(0, io.SeekCurrent); err == nil { // a pipe has the method, too
			return &rewinder{from: r, seeker: seeker, start: start}
		}
	}
	return &rewinder{from: r}
}

// Read implements io.Reader.
func (r *rewinder) Read(p []byte) (int, error) {
	if len(r.again) > 0 {
		n := copy(p, r.again[0])
		r.again[0] = r.again[0][n:]
		if len(r.again[0]) == 0 {
			r.again = r.again[1:]
		}
		return n, nil
	}
	n, err := r.from.Read(p)
	r.size += int64(n)
	if r.size > maxRewind {
		r.kept = nil
	} else if r.seeker == nil && n > 0 {
		r.kept = append(r.kept, append([]byte(nil), p[:n]...))
	}
	return n, err
}

// rewind makes the next read begin at the start of the input.
func (r *rewinder) rewind() error {
	if r.seeker != nil {
		_, err := r.seeker.Seek(r.start, io.SeekStart)
		return err
	}
	if r.size > maxRewind {
		return fmt.Errorf("it is a stream of more than %d MB", maxRewind>>20)
	}
	r.again = append([][]byte(nil), r.kept...)
	return nil
}
