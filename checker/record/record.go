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
// Files may have a byte order mark, any line ends, and a title before the data. Package files undoes gzip and UTF-16.
// An ambiguous file is refused, with the line, the cause and a remedy. The size of an operation and its nesting are
// bounded.
//
// A file may contain comments that begin with ";", "//" or "# ". Its operations may be wrapped in a list, as in
// {"history": [...]} or (def h [...]). Calls and returns may be on separate lines, and Go's omitempty may have left
// fields out.
//
// # Values
//
// The number 41 equals 41.0. The order of the elements in a map or a set does not matter, and an empty string means "no
// value". An operation that is written as one string, such as "write x 41", has no types. The models counter and bank
// read the string "41" as a number.
//
// # Jepsen histories
//
//   - In old logs, whose lines contain "jepsen.util - ", :fail has a second meaning. A compare-and-set that ends with
//     :fail and has no error shows that the register did not hold the expected value.
//   - If the :value of every call is a pair such as [x 1], each pair is a key and a value. If only some calls have a
//     pair, each pair is a single value.
//   - The lines of the process :nemesis are faults. So are the lines of other processes that have a name instead of a
//     number, unless they call operations such as read or write.
//   - The lines must be in the order of their events. A file is refused if its :time fields contradict that order,
//     or its :index fields if it has no times. A return may be logged up to a second out of order.
//   - An :ok line must have the same key and the same written values as its :invoke line. Where the :invoke line has
//     nil, the :ok line may fill in a value.
//
// # JSON Lines
//
//   - An operation never returned if its field "return" is missing, null or the largest int64. The numbers -1 and 0
//     mean the same if they are less than the time of the call.
//   - The output may be an object with the result in its field "value", and with the optional fields "status", "ok",
//     "found" and "error".
//   - A failed compare-and-set can record the value that it found, as in {"ok": false, "value": 3}. This form is not
//     available if the stored values are themselves objects with such fields.
//   - A transaction has the list of its steps in "input". Its "output" repeats the list with the results of the reads,
//     as in [["r", "x", [1, 2]], ["append", "y", 1]].
//   - A file whose only client is 0 names no clients, like a dump of porcupine's operations without ClientId.
//   - A line without a client or an operation, such as {"at": 30, "note": "split 2|3"}, describes a fault.
//
// To show for how long a stale value had been out of date, a report needs times in a known unit. Jepsen's :time counts
// nanoseconds. In JSON Lines, write the times in ISO 8601, or add the times of the call and the return in seconds, as
// in "seconds": [0.2, 0.3].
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
	// Sessions and Callers are the values for checker.Options. They are nil unless a client made a call at the very
	// time of its last return. The events of the two operations then overlap, and their processes differ. Each number
	// is that of a process of the client.
	Sessions, Callers []int
	// Skipped counts the operations in the file that are in neither Ops nor Faults, such as those in comments.
	Skipped int
	// Guessed holds the items that the reader has added to the mapping.
	Guessed Fields
	// Ignored lists the paths of the fields that operations have, and that have no meaning to the reader.
	Ignored []string
	// Unread lists the parts of writes that may hide a violation. A history with some is never called valid.
	Unread Unread
	// Details holds the versions, and the values in the replies to writes, for [model.Model.WithDetails].
	Details model.Details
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
