package sim

import (
	"slices"
	"strconv"
)

// NodeID names a node. Servers are Server(1), Server(2), … and print as n1, n2, …;
// clients are Client(1), Client(2), … and print as c1, c2, …; dependencies print as d1, d2, …. The zero value is
// no node.
type NodeID uint16

// clientBit tells clients from servers; what remains is the number, from 1.
const clientBit NodeID = 1 << 15

// MaxDependencies is the greatest number of dependencies. Their ids are the highest ones, and follow lastClient.
const MaxDependencies = 32

const lastClient = ^NodeID(0) - MaxDependencies

// Server returns the id of the i-th server, i from 1.
func Server(i int) NodeID { return NodeID(i) }

// Client returns the id of the i-th client, i from 1.
func Client(i int) NodeID { return clientBit | NodeID(i) }

// Dependency returns the id of the i-th dependency, i from 1. A dependency is a node that the servers use, such as
// their database. It is not under test, so only an [Observer] with a method SeesDependencies() sees its events.
func Dependency(i int) NodeID { return lastClient + NodeID(i) }

// IsDependency reports whether id names a dependency.
func (id NodeID) IsDependency() bool { return id > lastClient }

// IsClient reports whether id names a node outside the cluster of servers: a client or a dependency.
func (id NodeID) IsClient() bool { return id&clientBit != 0 }

// Number returns the number within servers, clients or dependencies, from 1; 0 for no node.
func (id NodeID) Number() int {
	if id.IsDependency() {
		return int(id - lastClient)
	}
	return int(id &^ clientBit)
}

// names holds the process's names for nodes; see [Rename].
var names = struct {
	firstServer  int
	dependencies []string
}{firstServer: 1}

// Rename changes how the whole process prints and parses nodes, until restore is called. The servers count from
// firstServer, which is 0 or 1, and the first dependencies have the given names. It is for programs that are told
// their names by another convention, since a report must call a node what its own messages call it.
//
// No run may be in progress during either call. Rename is exported for schism's own packages only.
func Rename(firstServer int, dependencies []string) (restore func()) {
	former := names
	names.firstServer = firstServer
	names.dependencies = dependencies
	return func() { names = former }
}

// String returns "n3" for a server, "c3" for a client, "d3" for a dependency and "-" for no node.
func (id NodeID) String() string {
	switch {
	case id == 0:
		return "-"
	case id.IsDependency() && id.Number() <= len(names.dependencies):
		return names.dependencies[id.Number()-1]
	case id.IsDependency():
		return "d" + strconv.Itoa(id.Number())
	case id.IsClient():
		return "c" + strconv.Itoa(id.Number())
	}
	return "n" + strconv.Itoa(id.Number()-1+names.firstServer)
}

// ParseNodeID reads what String writes. It returns false for anything else.
func ParseNodeID(s string) (NodeID, bool) {
	if i := slices.Index(names.dependencies, s); i >= 0 {
		return Dependency(i + 1), true
	}
	if s == "n0" && names.firstServer == 0 {
		return Server(1), true
	}
	if len(s) < 2 || s[0] != 'n' && s[0] != 'c' && s[0] != 'd' || s[1] == '0' || s[1] == '+' {
		return 0, false
	}
	n, err := strconv.ParseUint(s[1:], 10, 15)
	if err != nil || n == 0 {
		return 0, false
	}
	switch {
	case s[0] == 'n':
		id := Server(int(n) + 1 - names.firstServer)
		return id, !id.IsClient()
	case s[0] == 'c':
		return Client(int(n)), true
	case s[0] == 'd' && n <= MaxDependencies:
		return Dependency(int(n)), true
	}
	return 0, false
}
