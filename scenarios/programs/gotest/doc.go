// Package gotest is the command "schism test". It runs the unmodified tests of Go packages in a simulated process, each
// with many seeds and in virtual time, and shrinks the runs that fail. docs/reference/test.md describes it.
//
// # The host
//
// The seed draws go.scheduler and yield of the simulated host, and one of: no delays, lags of up to 5 or 100 ms, or two
// stalls of 0.3 or 2 s. go.points is fine, and the time of day is drawn. A change of a file takes 10 to 100 µs, and all
// of 127.0.0.0/8 is local. The process has Go's time zones, and below /src a private copy of the module and its
// dependencies, whose files are read on demand. A file that is opened may have up to 512 MiB. Each was
// modified on 2 January 1980, and has the permissions 644, or 755 if it is a directory or executable.
//
// The simulated date is the day after the last commit, or 2027-01-15 if there is no commit. With half of the seeds, the
// clock starts just before the end of a minute or a day. The report's line "needs" gives the starting time if the run
// does not fail at ordinary times of day, and still fails when its start moves by microseconds and by whole days.
//
// Code in the standard library is never delayed, even when the tested package is part of that library.
//
// # Holds
//
// A hold stops one goroutine at one line until all others have blocked, or for at most 20,000 scheduling points. It
// takes no virtual time, and also applies under -delay 0. Before the seeds of a test, one run lists its possible holds:
// the first 4 passes of each of the first 16 goroutines at each line, within the first 500,000 scheduling points. The
// seeds go through that list in turn, with the early passes first. Each fourth round has no holds. Neither has a child
// process, a property of rapid after its restart, or a test that exceeds -cputime in a plain run. The list itself may
// take that time, and at least a minute; a test for which that is not enough has no holds either.
//
// # Results
//
// Each subtest has its own result. With -json, each test appears once, and fails if any of its seeds has failed. If
// several tests fail at one line with one message, only the first report has the output and the stacks, unless -v is
// set. Each has its own seeds, switches and replay command, since the causes may differ.
//
// A call has no verdict if it has tested nothing in all its packages. A test does not count if it skips itself, is
// recorded as not simulated, or has no run in the shard. A test with subtests counts only if one of those does.
//
// A test hangs if it is still running when its -timeout expires in virtual time. A deadlock is reported as a hang if a
// ticker keeps waking some goroutine.
//
// A test is "not simulated" if it needs cgo or makes an unsupported call. A test also gets this result if it looks for
// a program or server outside the simulation, and then skips itself or fails with every seed. So does a test that
// relies on finalizers or counts allocations, and fails with every seed.
//
// By default, a failed assertion or a leak is only a warning if it needs a delay of 100 ms or more. It is also a
// warning if it needs one of the test's timers to expire during a delay. With an explicit -delay, both fail the test. A
// delay never excuses a panic, a data race, a deadlock or a hang.
//
// By default, a leak fails its test if the goroutine waits for a lock, or if the leak disappears in a run without
// forced switches and delays. The next section has the exceptions.
//
// A test that fails in each of at least five seeds, or hangs in the first three, is run once under the real go test,
// for at most 30 s. If it has looked for a real file, program or server, that needs an explicit -plain. So it does if
// it has started a program that go test would not build.
//
// A pass gets the same run if the simulation has disarmed the test: it has read the statistics of memory, has called
// the garbage collector after it has set a finalizer, or has been outrun by the clock, as described below. A failure or
// a crash in that run fails the test, unless the failing subtest has a known failure. -save cannot record it, since it
// has no seed. If the run times out or cannot be made, the pass stands with a warning.
//
// Without -v and -json, a log of more than 200 lines is cut to its last 100. The whole log is saved in the cache, as
// are the files that the failing run has written and not removed, up to 16 MiB.
//
// # The runs of a seed
//
// A seed of a test usually has one run. It gets more in these cases:
//
//   - An assertion fails, or a goroutine leaks, after a pause that does not count. The next run shortens the delays to
//     99 ms, or else to 1 ns. The failure is a warning unless that run has it too.
//   - An assertion fails after pauses of the test's own goroutine of more than 4 ms in all, or after an earlier sleep
//     or timeout of the failing goroutine has ended during a pause. Further runs halve and shorten the pauses. The
//     failure is a warning unless one of them has it without such pauses. This does not apply to specs of Ginkgo.
//   - The clock has outrun goroutines that never wait, and the test has failed or hung. While a timer is pending, such
//     goroutines pass 20,000 scheduling points in each millisecond only for 10 ms, and then ever fewer. The next run
//     has 5 s at full speed, and decides. Without a timer they keep their speed, and 200 million points are a hang. A
//     panic, a data race or a deadlock counts at any speed.
//   - The clock has outrun such goroutines, and the test has passed. The next run has 10 million more points at full
//     speed, and at least a minute of CPU time. A failure in it counts. If that is not enough, the real go test
//     decides. If it is not enough for a control run without switches either, no seed gets this run.
//   - A subtest has ended the process. The next run skips it, so that the other subtests get their results. After three
//     hangs or exhausted runs, a subtest is skipped in all further seeds.
//   - It has failed under -pointtime, and may only have missed a deadline: it has no data race, and no panic or
//     deadlock before its first failed check. The next run is without that flag. If that run lacks the failure, the
//     test has no verdict.
//   - It has passed, and is the first seed or one of the others that a hunt repeats. The second attempt must have the
//     same output, results, delays and steps. The summary counts these repeats.
//
// With time.AfterFunc, a timer of 0 fires once a goroutine blocks or is preempted.
//
// After the tests, their goroutines run on for 5 s, or for 100,000 scheduling points. If the package has a TestMain,
// that happens only in even seeds, so that a check such as goleak sees in the others what it would see under go test.
// A goroutine that then waits for a lock is no leak if a global variable could still wake the lock's holder. If nothing
// can run any more, it gets a warning. A leak is a warning too if its goroutine, or the holder of its lock, has
// blocked more than 100 ms after the tests.
//
// # Child processes
//
// A test can start its own binary, or a main package of its module. Each child has its own scheduler, memory and
// signals, and the settings of the run with a seed of its own. The processes share the clock, the files and the
// sockets, and take turns by the seed. A child starts after 1 ms, and each of its system calls takes 2 µs. Up to 100
// may be alive at once, and all are killed when the test's process ends. -cputime is for all of them together.
//
// The first of these rules that applies chooses the program for a path:
//
//  1. A file that the test's own go build has written is the package of that command.
//  2. The name of the test's binary is that binary.
//  3. A name in -childpkg is its package.
//  4. Scripts, and the paths in /bin, /sbin and /usr, are not simulated.
//  5. Any other name is the main package of the module that has this name, or whose function main is in the file
//     NAME.go. Among several, the one with the most folders of the path wins. The file need not exist, unless it is in
//     a folder that the test has made below /tmp.
//
// exec.Command finds each name in PATH, and exec.LookPath finds none. The go command has only the subcommands build and
// run, for one package or file, with the flags -C, -o, -tags, -ldflags, -gcflags, -race, -trimpath, -buildvcs and -v.
// They compile the real module, and not the test's copy of it.
//
// A child that maps a file, calls syscall.Exec, uses control messages, opens /dev/stdout while that is a pipe or a
// file, or stops itself is not simulated. Of SysProcAttr, only Setpgid, Pgid, Setsid and Pdeathsig are. There is no
// warning about these differences from Linux: a child inherits only the descriptors that its command lists, prints no
// stacks after SIGQUIT, ignores -test.timeout, and is not ended by Go when all its goroutines are asleep.
//
// A data race in a child fails the test. A panic does not, since the test may expect it, but gets a warning. The report
// of a failure shows the children that have crashed, and their goroutines that had waited for a lock for more than 1 s
// at the first failure of the run. That of a deadlock or a hang shows the stacks of all children. Leaks are not looked
// for in children, and -debug opens only the test's own process. -cover counts the children too, and adds their main
// packages to the covered ones.
//
// The first child gets drawn stalls as the test does, and child number n gets each with a chance of 1 in n. The needs
// of a case stall each process that passes their lines, and each process counts its own passes.
//
// # Cases
//
// A case is a txtar archive in testdata/schism. Its part "story" is for readers, and -save keeps comments and further
// parts. The part "case" has these lines:
//
//	schema 3
//	test TestGet/cold          the test or subtest
//	state known                or "fixed", in a regression case
//	symptom a failure in TestGet at t.Fatal(err)
//	after if err != nil {      up to four statements that guard or precede that line, the nearest first
//	after _, err := c.Get(key)
//	message key * not found    the words of the message; * stands for any words
//	seed 14                    the run that has found the failure, with date, hold, run and skip
//	date 2027-01-15
//	hold goroutine 2 pass 1 in Cache.Get at c.mu.Lock()
//	run ^TestGet$/cold         only if that was not the whole test; likewise skip
//	flag -race                 a flag of the call that has found it
//	passed 16 of 20 seeds      how often the test has passed in that call
//	variants 100
//	needs switch pass 1 in Cache.Get at c.mu.Lock()
//	needs delay 3ms pass 7 in example.org/queue.Queue.Put at q.items <- item
//
// A line of the code is named by its top-level function and its text. So it may move, also to another file. A symptom
// is a failure, a data race, a panic, a deadlock, a hang or a leak, at the line that the report names. An exit, as by
// log.Fatal, is a failure at the innermost line of the program. Among equal lines, a symptom names the one whose
// earlier statements fit the lines "after" best; "#2" is the second of those that fit equally well. A need is a switch,
// a delay, or a "timer" that fires early. Its "#2" is the second equal line, and its pass counts the scheduling points
// of all goroutines in that line. A hold counts the goroutines in the order in which they reach its line, and only the
// passes of that one.
//
// The message is that of a failed check or of a panic, or the last line before an exit. It has no punctuation, no words
// with digits, no dates, paths and stacks, and at most 50 words. Of the rest, -save keeps what the failing seeds and
// some variants share. Messages at one line that share less than half of their words get separate cases, up to three.
//
// Deadlocks, hangs, leaks and data races have no message. The stacks of the other goroutines cannot stand in for one,
// since they differ between the seeds of one bug, and change with harmless edits. So a known failure of these kinds
// also covers a second bug at its line, as does one whose message differs only in numbers. The line "passed" limits
// that: a known failure fails its test again if it occurs in each of at least five seeds, the call has the flags of the
// case, and Fisher's exact test gives that series a chance below 0.1 %. With 20 seeds in both calls, the test must have
// passed 9 or more when it was saved. A test that hangs gets only three seeds, which are too few.
//
// Variant 1 is the run that has found the failure. The others pause a goroutine for each need, mostly at its line and
// pass, and otherwise nearby in its function; most of them have other random numbers. A known failure runs its variants
// until one shows it, and a regression case runs all. They run in one shard, before the seeds, and not under -seed.
//
// If the statement of a need is gone, the variants aim at the other lines of its function, and at those of the
// functions that it calls. Half of the variants treat a hold in that way if its line is gone, the case has no needs,
// and the test has passed some seeds. If no variant pauses a goroutine at any of these lines, a regression case is not
// checked. Only the -save that makes it a regression case drops such needs.
//
// The variants have the case's -delay, -leaks, -parallel, -pointtime, -together and -timeout, and its flags for the
// tested package. A failure in a variant counts as in a seed. But if the case has brought other flags than the call
// has, other failed checks, leaks and hangs than its own are ignored.
//
// If the call lacks the -race, -tags or -childpkg of a regression case, the variants get a further build with those. A
// relative path of -childpkg is tried from the current directory, the package and the module. A case has only the names
// of its variables. If the call lacks one, the variants run without it, and can fail but not pass. A known failure is
// left out if the call lacks any of these four flags.
//
// A case is also left out if -run, -skip, -seed, -shard or build tags exclude it, or if its test skips itself under
// -short. The summary of the package counts these cases. A regression case that names a missing test or function is
// stale, and the exit code is 1, as it is for a malformed file. If a regression case cannot run for another reason, it
// is not checked, and the exit code is 3. For example, its test may skip itself, a known failure may end the test too
// early, or the file may be in a subfolder of testdata/schism.
//
// Usually only the first failure of a subtest in a run counts. After a known one, the next counts too. Leaks are not
// looked for in a run with a failure, even if that is known.
//
// A known failure stays known if its test or function is renamed. If its line is edited, that needs the same message,
// and no other line with the old text. Otherwise the failure is new. In each case -save renews the file. Until the line
// of a regression case is back, -save refuses each failure of that kind in its subtest.
//
// The variants of a new or renewed case can have failures that no seed has had. So -save runs them until one after the
// first shows the case's failure, and prints and saves each new failure among them. That fails the call.
//
// -save makes a known failure a regression case if no seed has it, and no variant has it, a new failure of its kind, or
// a failure that ends the test before its line. It removes a known failure that another one covers. After an interrupt
// it only saves the new failures.
//
// A case of schema 1 or 2 has no line "hold". A case of schema 1 also has no lines "after" and "message". Its "#2" is
// the second equal line, and "a failure" without a line stands for each exit. -save upgrades a known failure of schema
// 1 if the call finds it.
//
// A file with "symptom not simulated" records that its test and the subtests of that cannot be simulated. It needs only
// the first four lines. The test TestMain stands for a package whose tests cannot start.
//
// A test that is recorded as not simulated still runs, and fails the call if it panics. Once the test passes, -save
// removes the record. Without -save, the command never changes the files in testdata/schism.
//
// # Frameworks
//
// The specs of Ginkgo 2 are subtests, by its JSON report. A spec that hangs or ends the process prevents that report,
// and then fails the suite's test. -run and -skip do not select specs; -ginkgo.focus and -ginkgo.skip do. A suite of
// Ginkgo 1 has one result.
//
// A false Always or an Unreachable of the Antithesis Go SDK fails the running test, unless the tag no_antithesis_sdk is
// set.
//
// # Properties with rapid
//
// rapid 1.2.0 and older name a file with the failure, which is lost with the simulated disk; replay the seed instead.
//
// rapid's draws follow from the seed. To shrink an input, rapid needs a property that has the same result each time.
// rapid.SyncTest, or any other bubble of testing/synctest in a property, restarts the scheduler and the random numbers.
// A property without a bubble does so with this first line, which has no effect under go test:
//
//	os.Stat("/schism/restart")
//
// All inputs of a seed then meet the same switches, so use many seeds. The report shows the seed with the smallest
// input.
//
// The package exists for cmd/schism, and is not a stable interface.
package gotest
