// Package visual writes porcupine's own visualization of a history whose parts each have a model of their own.
package visual

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"schism/sim"
	"schism/sim/printable"
)

// escaper does the work of html.EscapeString. An import of that package would add its table of 2,000 entities to the
// engine of the teaching page.
var escaper = strings.NewReplacer("&", "&amp;", "'", "&#39;", "<", "&lt;", ">", "&gt;", `"`, "&#34;")

// Page is the content of a visualization. All its texts are plain text.
type Page struct {
	Parts []Part
	Notes []Note
	// Omissions describes the operations that Parts lacks.
	Omissions []string
}

// Part holds the operations of one key. Its model must have Equal and DescribeState, and a search with it must end.
type Part struct {
	Model porcupine.Model
	Ops   []Op
}

// Op is an operation as the model of its part takes it, with its original and its label.
type Op struct {
	porcupine.Operation
	Of   sim.Op
	Text string
}

// Note is an annotation in a named row below the clients.
type Note struct {
	At        int64
	Row, Text string
}

// input is an operation with the model of its part.
type input struct {
	*Op
	model *porcupine.Model
}

// state is a state of the model of one part. It is zero before the first step, since Init does not get the part.
type state struct {
	model *porcupine.Model
	value any
}

// Write lets porcupine judge the parts, and writes its page. Equal contents give equal bytes.
func (p *Page) Write(w io.Writer) error {
	if len(p.Parts) == 0 {
		return errors.New(cmp.Or(strings.Join(p.Omissions, "; "), "the history has no operation to judge"))
	}

	model := modelOf(p.operations())
	_, info := porcupine.CheckOperationsVerbose(model, nil, 0)
	for _, orders := range info.PartialLinearizations() { // they come in the order of a map
		slices.SortFunc(orders, slices.Compare)
	}
	info.AddAnnotations(p.annotations())
	return porcupine.Visualize(model, info, w)
}

// modelOf returns a model that hands each step to the model of its part.
//
// Porcupine's page inserts states and metadata as HTML, so these are escaped. It inserts the labels of operations and
// the annotations as text, so escaping them would show "&lt;" to the reader.
func modelOf(parts [][]porcupine.Operation) porcupine.Model {
	return porcupine.Model{
		Partition: func([]porcupine.Operation) [][]porcupine.Operation { return parts },
		Init:      func() any { return state{} },
		Step: func(before, in, _ any) (bool, any) {
			s, op := before.(state), in.(input)
			if s.model == nil {
				s.value = op.model.Init()
			}
			allowed, next := op.model.Step(s.value, op.Input, nil)
			return allowed, state{op.model, next}
		},
		Equal: func(a, b any) bool { return a.(state).model.Equal(a.(state).value, b.(state).value) },
		Hash: func(s any) uint64 {
			if hash := s.(state).model.Hash; hash != nil {
				return hash(s.(state).value)
			}
			return 0
		},

		DescribeOperation:         func(in, _ any) string { return in.(input).Text },
		DescribeOperationMetadata: func(text any) string { return escaper.Replace(text.(string)) },
		DescribeState: func(s any) string {
			return escaper.Replace(s.(state).model.DescribeState(s.(state).value))
		},
	}
}

// operations returns the operations of each part. Each client has a row, and further ones for operations that would
// overlap there, as they do after an unknown outcome.
func (p *Page) operations() [][]porcupine.Operation {
	parts := make([][]porcupine.Operation, len(p.Parts))
	var all []*porcupine.Operation
	for i := range p.Parts {
		part := &p.Parts[i]
		parts[i] = make([]porcupine.Operation, len(part.Ops))
		for j := range part.Ops {
			op := &part.Ops[j]
			parts[i][j] = porcupine.Operation{Input: input{op, &part.Model}, Call: op.Call, Return: op.Return,
				Metadata: op.details()}
			all = append(all, &parts[i][j])
		}
	}

	client := func(op *porcupine.Operation) sim.NodeID { return op.Input.(input).Of.Client }
	slices.SortStableFunc(all, func(a, b *porcupine.Operation) int {
		return cmp.Or(cmp.Compare(client(a), client(b)), cmp.Compare(a.Call, b.Call))
	})
	var lastInRow []*porcupine.Operation
	for _, op := range all {
		op.ClientId = slices.IndexFunc(lastInRow, func(last *porcupine.Operation) bool {
			return client(last) == client(op) && last.Return < op.Call
		})
		if op.ClientId < 0 {
			op.ClientId = len(lastInRow)
			lastInRow = append(lastInRow, nil)
		}
		lastInRow[op.ClientId] = op
	}
	return parts
}

// details returns the client and the times of the operation, since the page has only numbers for both.
func (o *Op) details() string {
	if o.Of.Outcome != sim.OK {
		return fmt.Sprintf("%s, called at %s, outcome unknown", o.Of.Client, o.Of.Call)
	}
	return fmt.Sprintf("%s, from %s to %s", o.Of.Client, o.Of.Call, o.Of.Return)
}

// maxLabel bounds the characters of an annotation's label, which stretches the time axis. Its tooltip has all of them.
const maxLabel = 60

// annotations returns the omissions and the notes. Those with one row and time are joined, or one would hide the other.
func (p *Page) annotations() (list []porcupine.Annotation) {
	var notes []Note
	for _, text := range p.Omissions {
		notes = append(notes, Note{Row: "left out", Text: text})
	}

	for _, n := range append(notes, p.Notes...) {
		row, text := cmp.Or(n.Row, "note"), printable.Line(n.Text)
		at := slices.IndexFunc(list, func(a porcupine.Annotation) bool { return a.Tag == row && a.Start == n.At })
		if at < 0 {
			list = append(list, porcupine.Annotation{Tag: row, Start: n.At, Details: text})
		} else {
			list[at].Details += "; " + text
		}
	}

	for i := range list {
		label := []rune(list[i].Details)
		if len(label) > maxLabel {
			label = append(label[:maxLabel], '…')
		}
		list[i].Description = string(label)
	}
	return list
}
