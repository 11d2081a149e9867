// Package explain shows why a case fails: [Explain] returns the events that led to the violation, [NearestPassing] the
// smallest change with which the case passes, and [NoReturn] the event after which the violation was inevitable.
//
// A report opens with a few numbered steps, which choice.go ranks. If an answer has missed an update, damage.go finds
// what has become of that update, from the fields of machines, from files and from messages. If a server does not work,
// stuck.go finds its last complaint. losses.go finds the lost messages that a shrunk run needs. If no value identifies
// an update, as with a counter, updates.go follows all updates of a shrunk run.
//
// For a long run, Explain first leaves out the operations that are unrelated to the violation, and then routine
// elections and old faults. If the system is stuck, it keeps the faults around the last progress, because the cause is
// usually among them. The last progress of a single stuck server is the last value that it stored. If all writes have
// stopped, it is the last acknowledged write.
package explain
