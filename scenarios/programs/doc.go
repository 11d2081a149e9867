// Package programs tests unmodified Go programs, with their goroutines, sockets, files and clocks, in the simulated
// world. A run depends only on its seed and on the build of the programs.
//
//	func TestServer(t *testing.T) {
//		cluster := programs.Cluster{
//			Server:  programs.Program{Package: "./cmd/server", Args: []string{"-peers", "{peers:{name}:8080}"}},
//			Clients: programs.HTTP{Port: 8080, Get: "GET /kv/{key}", Put: "PUT /kv/{key} {value}"},
//		}
//		scenarios.HuntEach(t, scenarios.Usual("server", cluster.System(t)))
//	}
//
// For other protocols and models, write a small program around your client library with [Serve], and pass it to
// [Client].
//
// Each program is built with a deterministic scheduler and a simulated kernel, and each life of a node is a process of
// the operating system. This needs linux/amd64 or linux/arm64, Go 1.26 or 1.27, and programs without cgo. The package
// keeps programs from real files and sockets to guard against accidents; it is no sandbox for hostile code.
//
// docs/reference/programs.md is the reference, and docs/start/your-server.md a tutorial.
// The sections below add details that few tests depend on.
//
// # Time and scheduling
//
// Reading the clock or making a system call takes 25 ns of virtual time, so a program never reads the same time twice.
// Timers fire 10 µs late. A method of an atomic type, such as Add of atomic.Int64, is a scheduling point only if the
// compiler has inlined the call. With the setting go.scheduler pct, any yield other than 0 lets a goroutine with a
// higher priority preempt the running one.
//
// A goroutine that polls in a loop without sleeping is suspended for up to 5 ms at a time, and the hunt names the loop.
// A very long computation looks like such a loop, and is slowed too: 2 million scheduling points without blocking take
// 100 ms, and 8 million take 2 s. After 40 million points without waiting, the run fails with hang:busy, unless data, a
// timer or the passing of time could still end the loop.
//
// # Network
//
// A socket that listens on one of its node's two addresses receives the traffic for both. The client c2 has the address
// 127.0.2.2. The seed selects ephemeral ports. SO_REUSEPORT and SO_REUSEADDR work as on Linux.
//
//   - If nothing listens on a port, a dial fails with ECONNREFUSED. A connected UDP socket gets that error too.
//   - If the link is cut or the peer has no power, a dial fails with ETIMEDOUT after 127 s. An open connection fails
//     with ETIMEDOUT when keep-alive gives up (after 150 s with Go's defaults), when TCP_USER_TIMEOUT expires, or after
//     925 s of retransmissions.
//   - A connection to a paused or slow peer stays open. Unlike on Linux, a paused node accepts no new connections.
//   - If the peer's process has ended, reads return EOF. The first write succeeds, and the second fails with EPIPE.
//   - A connection fails with ECONNRESET if a fault resets it, if data reaches a peer that has rebooted, or if the peer
//     closes it or dies with unread data.
//   - Writes block once the peer has 256 KiB of unread data, or 64 KiB in a pipe. Unlike on Linux, a full receive
//     window never causes a timeout, and data counts as acknowledged as soon as it is sent to a reachable peer.
//
// # Disk
//
// A power loss can keep some 512-byte sectors of an unsynced write, and lose others. If it undoes a rename or a
// truncation, all data that was appended afterwards is lost too.
//
// The creation, renaming or removal of a file becomes durable when the file system commits its journal. With the
// setting disk.names any-sync, every sync commits the journal. With the other values, these syncs do:
//
//	sync                                                               ext4  xfs
//	any sync of a changed directory                                    yes   yes
//	any sync of a new file, or of one with a new size or new blocks    yes   yes
//	fsync of a file that was overwritten, renamed or given attributes  yes   yes
//	fdatasync of a file that was only renamed or given attributes      no    yes
//	any sync of an unchanged directory                                 yes   no
//	fdatasync of a file that was only overwritten                      no    no
//	any sync of an unchanged file                                      no    no
//
// Sparse files, fallocate, O_TMPFILE, O_DIRECT, RENAME_NOREPLACE and file locks work as on ext4. A write to the memory
// of a shared mapping counts as a write to the file, and an access beyond the end of the file raises SIGBUS. Mappings
// get the same addresses in every run. A program that touches many megabytes of writable mappings runs slowly, because
// the touched pages are compared with the files after each step.
//
// # Processes
//
// A program sees two CPUs, and its standard output and error are pipes. All processes have the same process ID. GOGC is
// passed on to the programs and does not change a run; GOMAXPROCS is not passed on. A seccomp filter blocks system
// calls from assembly code. The exhaustive search of package sim cannot run programs, since it would have to copy
// processes.
//
// So that runs repeat, memory statistics and runtime/metrics are constant, and fmt prints made-up addresses for
// pointers. An object is never garbage-collected once its pointer has been printed or used as a map key.
//
// The fault "provoke n2 sigterm" sends SIGTERM. Unless Program.StopsWithin is set, it kills the process if that is
// still running 10 s later. A server that keeps running after a disk error is restarted when the faults end, as an
// operator would do. A server that exits because a fault has damaged its files stays down until the schedule restarts
// it.
//
// The violation exit:FUNCTION names the caller of a logger such as log.Fatal. If a logger calls os.Exit from a hook,
// the violation names the hook instead. A run that hangs gets only a few attempts at shrinking, since each takes
// seconds.
//
// # Assertions and the race detector
//
// A Reachable or a true Sometimes of the Antithesis Go SDK records a mark: the message "Leader elected!" becomes the
// mark leader-elected. Faults can wait for the mark, and Scenario.Want can list it. A hunt prints a notice for a
// Sometimes that was evaluated but never true. The build tag no_antithesis_sdk turns all assertions off.
//
// The race detector turns on cgo. If a package of the program then uses C code, the build is refused. The SDK would do
// so, and is therefore off in that build. A seed gives different runs with and without the detector.
//
// # Cases of earlier releases
//
// New runs use version 2 of the simulated host. A case without the setting host.version runs on version 1. There,
// connections never time out, the clock stands still during a step, there are fewer scheduling points, ephemeral ports
// begin at 32768, and some unsupported system calls are not reported.
//
// To move a regression case to version 2, add the line "setting host.version 2" to its file. Check that the case still
// fails on code that has the bug, and save the case again. Version 2 may find a real bug in a program that used to
// pass. Until that bug is fixed, list it as a known finding. If the failure depends on a setting, you can instead
// restrict that setting to its first value in Cluster.Settings.
//
// A case that was saved before a setting existed keeps the old behaviour. That is the setting's first value, with five
// exceptions: disk.power-loss posix, client.replies lenient, go.draws shared, go.layout visible and clock.offsets
// drawn.
package programs
