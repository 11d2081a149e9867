package classify

import "schism/sim"

// This file declares the optional methods of the machines that run whole programs. A machine without such a method
// counts as an ordinary one, so a misspelled name would silently change verdicts. Package node therefore asserts each
// interface. They are small, since the fakes of tests implement single methods.

// Removable is a server that may have been removed from its cluster.
type Removable interface{ IsRemoved() bool }

// Doubtful is a server whose membership the operator may not know.
type Doubtful interface{ IsInDoubt() bool }

// Excusable is a server that may be excused from answering: it was removed, or has answered reads only with errors.
type Excusable interface {
	Removable
	IsUnread() bool
}

// Killable is a server whose process can end without the program's doing.
type Killable interface{ IsKilled() bool }

// Stoppable is a server that takes time to stop; see [IsStopping].
type Stoppable interface{ IsStopping() bool }

// StopReporter is a server that reports how its stop has ended; see [StopEndOf].
type StopReporter interface{ StopEnd() StopEnd }

// Asker is a client that reports the server of its current attempt, or 0.
type Asker interface{ Asked() sim.NodeID }

// FailureReporter is a client that reports the reply or the error that has ended an attempt in its latest step, or "".
type FailureReporter interface{ Failure() string }

// ServerChooser is a default client, which reports whether each operation must now stay with the server that it names.
// Package harness asserts this interface and the next one, and package node calls them.
type ServerChooser interface{ ChoosesServers() bool }

// FailureExplainer is a default client, which records why its current attempt has no answer.
type FailureExplainer interface{ ExplainFailure(reason string) }

// CallLimiter is a default client that takes calls. It refuses each call for whose input check returns an error.
type CallLimiter interface {
	LimitCalls(check func(input any) error)
}
