// Package explain shows why a case fails: [Explain] returns the events that led to the violation, [NearestPassing] the
// smallest change with which the case passes, and [NoReturn] the event after which the violation was inevitable.
//
// A report opens with a few numbered steps, which choice.go ranks. The failed check names some, and the guesses in
// guesses.go find the others:
//
//   - damage.go follows an update that an answer has missed, through messages, files and the fields of machines. The
//     update was overwritten (overwrite.go), lost (fate.go), or has not been used (missed.go).
//   - badstart.go finds the steps that have written the files on which a restart fails.
//   - struck.go finds the places at which faults have struck: failed calls, undone changes, crashes and stalls.
//   - localread.go takes one of two local reads that differ for the wrong answer.
//   - updates.go follows all updates of a shrunk run if no value identifies one, as with a counter.
//   - diverged.go finds the steps at which two servers that differ in the end got the last updates of the key.
//   - unanswered.go finds the messages of a stuck machine to which peers have not replied.
//   - stuck.go finds the last complaint of a server that does not work.
//   - refusal.go finds the last write that a leader has accepted before it refused one.
//   - silent.go finds the last activity of a server that does nothing during a stall.
//   - blocked.go leads up to the step at which a goroutine began to wait for ever.
//   - rules.go shows the messages that break one of Raft's rules.
//   - losses.go finds the lost messages that a shrunk run needs.
//
// complete.go then adds the facts that belong to each chosen step, such as the end of the process before a restart.
//
// The steps about a missed update depend on its fate. The last three cases apply only if the servers show no log:
//
//   - An older value replaced it: the write that brought that value back, and the second message if a server got the
//     value twice.
//   - The server lost it: the step that stored the update or should have stored it, and the step after which no file
//     holds it. The wrong answer names the last station of the value on each server.
//   - A server received it, and kept the older value: the arrivals of both, whose versions the reader can compare.
//   - It did not arrive in time: the lost or late message, and the step at which the server got the older value.
//   - Too few servers had it, or were asked for it: the replies that a server took as sufficient, including repeated
//     and outdated ones.
//
// If an answer has a value twice, the steps show where it was stored for the second time. For an eventually consistent
// counter, they list the updates, their messages and the changed fields, and say which message was lost or overtook
// another, and which write a power loss undid.
//
// For a program that does not start or answer, the steps show its last error line and error reply. Without such a
// reply, they show the last step that the request caused. A machine without a running timer will retry nothing, so the
// end of its last timer is shown too.
//
// A program may encode its values, messages and log lines in ways that schism does not recognize. A sentence about
// something missing there must therefore say "is not seen", or be left out.
//
// For a long run, Explain first puts similar steps on one line. If that is not enough, it leaves out the operations
// that are unrelated to the violation, and then routine elections and old faults. If the system is stuck, it keeps the
// faults around the last progress, because the cause is usually among them. The last progress of a single stuck server
// is the last value that it stored. If all writes have stopped, it is the last acknowledged write.
//
// If a whole program hangs and no goroutine is to blame, the report shows the log line that each server keeps
// repeating, or else the server's last log line.
package explain
