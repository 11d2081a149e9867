// Package record reads the histories of clients from files: Jepsen's histories and logs, porcupine's test files, the
// reports of etcd's robustness tests, lines of JSON, and CSV. The operations become requests of package model. Package
// checker/files reads and judges a file in one call.
//
// Values are compared by type and structure: two values of a file get the same text exactly if they are equal. If 41
// and "41" both occur, the one that comes second has its type appended, as in "41(text)".
//
// A file may have the layout of a program's own structs. The readers infer one mapping from the whole file, and
// [Fields] gives the items that they cannot infer. If items are lacking, one error asks for all of them. They ask
// about an unknown field that could change the verdict, and about an error that may mean that a key has no value.
//
// [History.Lenient] handles lines that have more than one reading.
//
// A file is read again from its beginning if a late line changes the mapping. If the reader is no io.Seeker, that is
// possible within its first 64 MB; beyond, the error names the mapping.
//
// Files may be packed by gzip, be in UTF-16, and have any line ends or a title before the data. An ambiguous file is
// refused, with the line, the cause and a remedy. The size of an operation, its nesting and the size of a file are
// bounded.
package record

import (
	"io"

	"schism/checker/model"
	"schism/sim"
)

// History is the history that a file has.
type History struct {
	// Ops has the operations in the order of their calls. Inputs are of the type *model.Request, outputs of the type
	// *model.Reply.
	Ops []sim.Op
	// Lines has the line of each operation: that of its call.
	Lines []int
	// Clients has the name of the client of each process, by the number of the process.
	Clients []string
	// Faults has the faults and other events in the file, in order.
	Faults []Fault
	// Sessions is the value for checker.Options.Sessions. It is nil unless a client made a call at the very time of its
	// last return. The two operations then count as concurrent, and have different processes.
	Sessions []int
	// Skipped counts the operations in the file that are in neither Ops nor Faults, such as those in comments.
	Skipped int
	// Guessed holds the items that the reader has added to the mapping.
	Guessed Fields
	// Errors lists the distinct texts of errors in the file, in the order of their first lines.
	Errors []ErrorText

	// doubts lists the lines that have more than one reading; see Lenient.
	doubts []*doubt
}

// Fault is an action of Jepsen's nemesis, or another event that a file has beside the operations.
type Fault struct {
	// Seq orders it among the calls and returns of the operations.
	Seq  uint64
	Line int
	Text string
	// Kind is "fault" or "" for a fault, and another word for other events, such as "lead" for a new leader.
	Kind string
}

// Read reads the history in r. An error begins with the number of the line, if it is about one. A file without
// operations is an empty history.
func Read(r io.Reader) (*History, error) { return ReadModel(r, model.Model{}) }

// ReadModel is like [Read] for a history of a known model. It refuses operations and replies that the model does not
// have, and reads forms whose meaning depends on the model, such as "inc hits".
func ReadModel(r io.Reader, m model.Model) (*History, error) { return Fields{}.ReadModel(r, m) }

// ReadModel is like the function [ReadModel] for a file whose fields f maps.
func (f Fields) ReadModel(r io.Reader, m model.Model) (*History, error) {
	h, _, err := read(r, f, m.Name, func(b *builder) *requestBuilder { return newRequestBuilder(b, m) })
	return h, err
}

// requestOf returns the input of an operation of a history that Read returned.
func requestOf(op *sim.Op) *model.Request { return op.Input.(*model.Request) }
