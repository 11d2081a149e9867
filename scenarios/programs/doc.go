// Package programs tests unmodified Go programs, with their goroutines, sockets, files and clocks, in the simulated
// world. Most tests need only these names:
//
//   - [Cluster] describes the system under test, and [Cluster.System] builds it for package scenarios.
//   - [Program] names the main package of a server, and its arguments. [Log] gives meaning to the lines that it prints.
//   - [HTTP] and [Redis] are the built-in clients. For another protocol, write a small program around your client
//     library with [simclient.Serve], and pass it to [Client].
//   - [Formation] starts the servers in order, and [OperatorRequest] asks them for snapshots or membership changes.
//   - [Dependency] adds a service that the servers use, and [Lease] checks workers that share a lock.
//
// This is a whole test, much like the one that "schism init" writes:
//
//	func TestServer(t *testing.T) {
//		cluster := programs.Cluster{
//			Server:  programs.Program{Package: "./cmd/server", Args: []string{"-peers", "{peers:{name}:8080}"}},
//			Clients: programs.HTTP{Port: 8080, Get: "GET /kv/{key}", Put: "PUT /kv/{key} {value}"},
//		}
//		scenarios.HuntEach(t, scenarios.Usual("server", cluster.System(t)))
//	}
//
// Each program is built with a deterministic scheduler and a simulated kernel, so a run depends only on its seed and on
// the build. This needs linux/amd64 or linux/arm64, Go 1.27, and programs without cgo. The package keeps
// programs from real files and sockets to guard against accidents; it is no sandbox for hostile code.
//
// docs/start/your-cluster.md is a tutorial, docs/reference/programs.md the reference, and docs/reference/host.md
// describes the simulated Linux.
//
// # Errors of the network
//
// A socket that listens on either address of its node receives the traffic for both. SO_REUSEPORT and SO_REUSEADDR work
// as on Linux, and so do these errors:
//
//   - If nothing listens on a port, a dial fails with ECONNREFUSED. A connected UDP socket gets that error too.
//   - If the link is cut or the peer has no power, a dial fails with ETIMEDOUT after 127 s. An open connection fails
//     with ETIMEDOUT when keep-alive gives up (after 150 s with Go's defaults), when TCP_USER_TIMEOUT expires, or after
//     925 s of retransmissions.
//   - A connection to a paused or slow peer stays open.
//   - If the peer's process has ended, reads return EOF. The first write succeeds, and the second fails with EPIPE.
//   - A connection fails with ECONNRESET if a fault resets it, if data reaches a peer that has rebooted, or if the peer
//     closes it or dies with unread data.
//   - Writes block once the peer has 256 KiB of unread data, or 64 KiB in a pipe.
//
// Three things differ from Linux. A paused node accepts no new connections. A full receive window never causes a
// timeout. Data counts as acknowledged as soon as it is sent to a reachable peer.
//
// Socket buffer sizes have no effect, and a listener's backlog is unlimited.
//
// # Processes
//
// A program sees two CPUs, and its standard output and error are pipes. All processes have the same process ID. So that
// runs repeat, memory statistics are constant, and fmt prints made-up addresses for pointers. An object is never
// garbage-collected once its pointer has been printed or used as a map key.
//
// By default, the wall clocks of the servers differ only by nanoseconds. Servers that seed a random generator with the
// time in milliseconds or seconds therefore all get the same numbers, unless you change the setting clock.offsets.
//
// # Files
//
// Sparse files, fallocate, O_TMPFILE, O_DIRECT, RENAME_NOREPLACE and file locks work as on ext4. A write to a shared
// mapping counts as a write to the file, and an access beyond the end of the file raises SIGBUS. A program that touches
// many megabytes of writable mappings runs slowly, because schism compares those pages with the files after each step.
//
// msync syncs the whole file, whatever its range. A write to mapped memory never causes a disk error.
//
// If a power loss undoes a rename or a truncation, all data that was appended afterwards is lost too.
//
// # Durable file names
//
// The creation, renaming or removal of a file becomes durable when the file system commits its journal. With the
// setting disk.names any-sync, every sync commits the journal. With the other values, these syncs do:
//
//	ext4  xfs  sync
//	yes   yes  any sync of a changed directory
//	yes   yes  any sync of a new file, or of one with a new size or new blocks
//	yes   yes  fsync of a file that was overwritten, renamed or given attributes
//	no    yes  fdatasync of a file that was only renamed or given attributes
//	yes   no   any sync of an unchanged directory
//	no    no   fdatasync of a file that was only overwritten
//	no    no   any sync of an unchanged file
package programs
