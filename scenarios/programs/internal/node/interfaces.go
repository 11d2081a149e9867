package node

import "schism/scenarios/internal/faults/classify"

// Other packages find these methods by type assertions, and would silently do without one that was renamed.
var (
	_ classify.Doubtful        = (*process)(nil)
	_ classify.Excusable       = (*process)(nil) // its IsRemoved also for checker/availability_quorum.go
	_ classify.Killable        = (*process)(nil)
	_ classify.Stoppable       = (*process)(nil) // also for checker/liveness_health.go
	_ classify.StopReporter    = (*process)(nil)
	_ classify.FailureReporter = (*client[any])(nil)
	_ classify.Asker           = (*client[any])(nil)
)

// The packages checker and sim cannot import classify. The comments name the callers.
var (
	_ interface{ DisruptsService() bool }  = (*sender)(nil)      // checker/availability_actions.go
	_ interface{ LastError() string }      = (*client[any])(nil) // checker/liveness_answer.go
	_ interface{ SuspectsElection() bool } = (*client[any])(nil) // checker/liveness_answer.go
	_ interface{ ReignIsOrdinal() bool }   = leader{}            // checker/liveness_health.go
	_ interface{ OwnsPanic() bool }        = (*process)(nil)     // sim/step.go
	_ interface{ OwnsPanic() bool }        = (*client[any])(nil) // sim/step.go
)

// A run waits for each client that has the method Done, as the clients of users may.
var (
	_ interface{ Done() bool } = (*client[any])(nil)
	_ interface{ Done() bool } = (*sender)(nil)
)
