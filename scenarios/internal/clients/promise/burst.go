package promise

import (
	"strconv"
	"strings"
	"time"

	"schism/checker/model"
)

// At the levels eventual and convergent, only the final state shows a race between two updates of a key. With few keys
// a later write repairs the damage, and with many keys writes seldom collide. So the clients of the model kv begin with
// bursts: the n-th operation of each is an update of the key "burstN", which no later operation has.

// MaxBursts is the number of bursts in a run with the default number of operations.
const MaxBursts = 5

// BurstPeriod is the time between two bursts. The default client calls such an update at the next multiple of it, since
// a pause counts from the last answer, and so differs between clients.
const BurstPeriod = 250 * time.Millisecond

const burstPrefix = "burst"

// BurstKey returns the key of the n-th burst, counted from 1.
func BurstKey(n int) string { return burstPrefix + strconv.Itoa(n) }

// IsBurst reports whether op belongs to a burst of the run, which may be nil.
func (r *Run) IsBurst(op any) bool {
	request, ok := op.(model.Request)
	return r != nil && r.HasBursts && ok && strings.HasPrefix(request.Key, burstPrefix)
}
