package scenarios

import (
	"context"

	"schism/scenarios/harness"
)

// Moment is one event of a run as a story prints it.
//
// Deprecated: Use [TimelineEvent].
type Moment = harness.TimelineEvent

// Kept is a case of a corpus, with the name of its file.
//
// Deprecated: Use [CorpusCase].
type Kept = CorpusCase

// Neighbour searches for the smallest single change with which the case passes.
//
// Deprecated: Use [NearestPassing].
func Neighbour(ctx context.Context, c *Case, o ExplainOptions) (*Neighbours, error) {
	return NearestPassing(ctx, c, o)
}

// Fate is the result of [NoReturn]: the event after which the violation was inevitable.
//
// Deprecated: Use [PointOfNoReturn].
type Fate = PointOfNoReturn
