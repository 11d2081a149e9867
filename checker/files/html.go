package files

import (
	"io"
	"slices"

	"schism/checker/internal/picture"
	"schism/checker/record"
	"schism/checker/txn"
	"schism/sim"
	"schism/sim/printable"
)

// WriteHTML writes a page with a picture of each history that was judged with Options.Picture.
func WriteHTML(w io.Writer, results ...*Result) error {
	pictures := make([]picture.History, len(results))
	for i, f := range results {
		pictures[i] = f.picture
		pictures[i].Title, pictures[i].Verdict = printable.Text(f.File), f.String()
	}
	return picture.Write(w, pictures...)
}

// drawHistory returns the picture of a history. describe returns an operation with its reply.
func (f *Result) drawHistory(h *record.History, describe func(*sim.Op) string) picture.History {
	lastCore := -1
	for i := range h.Ops {
		if _, core := f.core[h.Ops[i].CallSeq]; core {
			lastCore = i
		}
	}
	first, last := picture.Window(len(h.Ops), lastCore)
	ops := make([]picture.Op, 0, last-first)
	for i := first; i < last; i++ {
		op := &h.Ops[i]
		blocked, core := f.core[op.CallSeq]
		ops = append(ops, picture.Op{Client: printable.Text(h.Clients[op.Process]),
			Text: printable.Text(clip(describe(op))),
			Line: h.Lines[i], Call: op.CallSeq, Return: op.ReturnSeq, Failed: op.Outcome == sim.Failed, Core: core,
			Blocked: blocked, Order: slices.Index(f.order, op.CallSeq) + 1})
	}
	return f.draw(ops, len(h.Ops), h.Faults)
}

// drawTransactions returns the picture of a history of transactions.
func (f *Result) drawTransactions(h *record.Transactions, objects txn.Object) picture.History {
	lastCore := -1
	for i := range h.Txns {
		if _, core := f.core[uint64(i)]; core {
			lastCore = i
		}
	}
	first, last := picture.Window(len(h.Txns), lastCore)
	ops := make([]picture.Op, 0, last-first)
	for i := first; i < last; i++ {
		t := &h.Txns[i]
		_, core := f.core[uint64(i)]
		op := picture.Op{Client: printable.Text(h.Clients[t.Process]),
			Text: printable.Text(clip(t.Describe(objects))), Line: h.Lines[i], Call: t.CallSeq,
			Return: t.ReturnSeq, Failed: t.Outcome == sim.Failed, Core: core}
		if h.Untimed {
			op.Call = uint64(i)
			op.Return = op.Call + 1
		}
		ops = append(ops, op)
	}
	return f.draw(ops, len(h.Txns), h.Faults)
}

// draw returns the picture of some of the operations, with the faults among them.
func (f *Result) draw(ops []picture.Op, total int, faults []record.Fault) picture.History {
	p := picture.History{Ops: ops, Total: total}
	for _, fault := range faults {
		if len(ops) > 0 && fault.Seq <= ops[len(ops)-1].Call && (fault.Seq >= ops[0].Call || len(ops) == total) {
			p.Notes = append(p.Notes, picture.Note{Seq: fault.Seq, Text: printable.Text(fault.Text)})
		}
	}
	return p
}
