package coordinator

import (
	"context"
	"log"
	"maps"
	"slices"
	"sync"
	"time"

	"schism/cmd/farm/internal/ledger"
	"schism/cmd/farm/internal/queue"
)

// roster tracks the workers by their heartbeats. It decides how many tasks are queued, but not which worker runs them.
type roster struct {
	log *log.Logger

	mu      sync.Mutex
	terms   queue.Terms
	members map[string]member
}

type member struct {
	slots int
	seen  time.Time
}

// newRoster returns a roster with the workers of the previous coordinator, which may still be alive.
func newRoster(terms queue.Terms, previous []ledger.Worker, log *log.Logger) *roster {
	r := &roster{log: log, terms: terms, members: make(map[string]member)}
	for _, w := range previous {
		r.members[w.Name] = member{w.Slots, time.Now()}
	}
	return r
}

// handle records a heartbeat, and returns the reply.
func (r *roster) handle(h queue.Heartbeat) queue.Terms {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case h.Slots <= 0:
		delete(r.members, h.Name)
	case h.Build != r.terms.Build:
		r.log.Printf("refused the worker %s, which has the build %s", h.Name, h.Build)
	default:
		r.members[h.Name] = member{h.Slots, time.Now()}
	}
	return r.terms
}

// alive returns the workers that have sent a heartbeat within AckWait, sorted by name.
func (r *roster) alive() (workers []ledger.Worker) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.members, func(_ string, m member) bool { return time.Since(m.seen) > r.terms.AckWait })
	for _, name := range slices.Sorted(maps.Keys(r.members)) {
		workers = append(workers, ledger.Worker{Name: name, Slots: r.members[name].slots})
	}
	return workers
}

// dismiss replies from now on that the hunt is over, and waits until all workers have left or expired.
func (r *roster) dismiss(ctx context.Context) {
	r.mu.Lock()
	r.terms.Over = true
	r.mu.Unlock()
	for len(r.alive()) > 0 && ctx.Err() == nil {
		time.Sleep(50 * time.Millisecond)
	}
}
