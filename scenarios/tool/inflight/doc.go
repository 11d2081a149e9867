// Package inflight reports the run that takes its process down: with an exit, a fatal error, a stack overflow or an
// endless loop. It is for schism's own packages only.
//
// A process cannot report its own death. So it records each run in a file while the run is in flight, and a second
// process reads the files afterwards:
//
//   - A command calls [Supervise], which does the work in a child process. The parent writes the reports, and chooses
//     the exit code. The child also passes on its results so far, which the parent reports if the child dies.
//   - A test cannot move to another process. It calls [Watch], which starts a child that waits for the end of the test
//     process, and then prints the runs that were in flight.
//
// If several runs were in flight, each is repeated alone in a new process until one ends that, too. A run that is stuck
// in one event ends the process itself after a limit in real time, and then has no verdict.
//
// [Try] gives the same protection to a trial, which calls the system under test outside any run.
//
// Two environment variables apply:
//
//	SCHISM_HANG   the real time after which a stuck run is aborted, 30s by default; 0 is no limit
//	SCHISM_WATCH  0 starts no second process, for debuggers and profilers
package inflight
