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
package programs
