// Package explain shows why a case fails: [Explain] returns the events that led to the violation, [NearestPassing] the
// smallest change with which the case passes, and [NoReturn] the event after which the violation was inevitable.
//
// A report opens with a few numbered steps, which choice.go ranks. They come from these files:
//
//   - damage.go follows an update that an answer has missed, through messages, files and the fields of machines. The
//     update was overwritten (overwrite.go), lost in a restart, or has not been used (missed.go).
//   - updates.go follows all updates of a shrunk run if no value identifies one, as with a counter.
//   - stuck.go finds the last complaint of a server that does not work.
//   - losses.go finds the lost messages that a shrunk run needs.
//
// For a long run, Explain first leaves out the operations that are unrelated to the violation, and then routine
// elections and old faults. If the system is stuck, it keeps the faults around the last progress, because the cause is
// usually among them. The last progress of a single stuck server is the last value that it stored. If all writes have
// stopped, it is the last acknowledged write.
package explain
