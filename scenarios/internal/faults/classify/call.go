package classify

import (
	"slices"

	"schism/nemesis"
	"schism/sim"
)

// Call is a line "call" or "end" of a schedule. Such a line is no fault: it replaces the workload, unless
// that has steady writes.
type Call interface {
	// Call returns the operation, which is "" for "end", and the client, which is 0 for any. isPinned is set if the
	// line names a server.
	Call() (operation string, by sim.NodeID, isPinned bool)
	// IsOperators reports whether the operation concerns only the members or the leadership of a built-in store.
	IsOperators() bool
	// IsInstanceOf reports whether the call is a line of the script, with or without servers in place of its roles.
	IsInstanceOf(line nemesis.Fault) bool
}

// CallOf returns the call in an action, or nil if it is none.
func CallOf(a sim.Action) Call {
	fault, _ := Fault(a)
	call, _ := fault.(Call)
	return call
}

// IsCall reports whether an entry is a [Call].
func IsCall(e nemesis.Entry) bool { return CallOf(e.Do) != nil }

// HasCalls reports whether a schedule lists its own operations.
func HasCalls(s nemesis.Schedule) bool { return slices.ContainsFunc(s, IsCall) }

// IsState reports whether an action is a line of a declared state.
func IsState(a sim.Action) bool {
	fault, _ := Fault(a)
	_, is := fault.(nemesis.State)
	return is
}

// DescribesCluster reports whether an action gives the sites or the state of a cluster. Like a repair, it takes
// nothing.
func DescribesCluster(a sim.Action) bool {
	fault, _ := Fault(a)
	_, isSites := fault.(nemesis.Sites)
	return isSites || IsState(a)
}
