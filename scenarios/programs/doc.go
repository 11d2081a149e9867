// Package programs tests unmodified Go programs, with their goroutines, sockets, files and clocks, in the simulated
// world. Most tests need only these names:
//
//   - [Cluster] describes the system under test, and [Cluster.System] builds it for package scenarios.
//   - [Program] names the main package of a server, and its arguments. [Log] gives meaning to the lines that it prints.
//   - [HTTP] and [Redis] are the built-in clients. For another protocol, write a small program around your client
//     library with [Serve], and pass it to [Client].
//   - [Formation] starts the servers in order, and [OperatorRequest] asks them for snapshots or membership changes.
//   - [Dependency] adds a service that the servers use, and [Lease] checks workers that share a lock.
//
// This is a whole test, much like the one that "schism init" writes:
//
//	func TestServer(t *testing.T) {
//		cluster := programs.Cluster{
//			Edition: 3,
//			Server:  programs.Program{Package: "./cmd/server", Args: []string{"-peers", "{peers:{name}:8080}"}},
//			Clients: programs.HTTP{Port: 8080, Get: "GET /kv/{key}", Put: "PUT /kv/{key} {value}"},
//		}
//		scenarios.HuntEach(t, scenarios.Usual("server", cluster.System(t)))
//	}
//
// Each program is built with a deterministic scheduler and a simulated kernel, so a run depends only on its seed and on
// the build. This needs linux/amd64 or linux/arm64, Go 1.26 or 1.27, and programs without cgo. The package keeps
// programs from real files and sockets to guard against accidents; it is no sandbox for hostile code.
//
// docs/start/your-cluster.md is a tutorial, docs/reference/programs.md the reference, and docs/reference/host.md
// describes the simulated Linux.
package programs
