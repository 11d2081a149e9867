package hunt

import "context"

// preflight makes the preflights that are still due for the selected entries, in the order of the entries. The first
// error ends the hunt.
func (s *state[R]) preflight(isSelected func(e *Entry[R]) bool) {
	for _, i := range s.own {
		if e := &s.Entries[i]; s.err == nil && !s.hasPreflight[i] && isSelected(e) {
			s.hasPreflight[i] = true
			if s.err = e.Preflight(s.clock.parent); s.err != nil {
				s.failed = i
			}
		}
	}
}

// preflightAtStart makes the preflights that precede all runs. Without shared time these are all of them: the first
// round needs them anyway, and the runs before an error would depend on the workers.
func (s *state[R]) preflightAtStart() {
	s.clock.pause(func() {
		s.preflight(func(e *Entry[R]) bool { return s.shares == nil || e.Group == 0 })
	})
}

// preflightGroup makes the preflights of an entry's group, unless they were made. The caller holds s.mu.
func (s *state[R]) preflightGroup(entry int) {
	if s.hasPreflight[entry] {
		return
	}
	s.clock.pause(func() {
		s.preflight(func(e *Entry[R]) bool { return e.Group == s.Entries[entry].Group })
	})
}

// preflightAtEnd makes the preflights of the groups that the time limit has left without a run. Otherwise a hunt could
// pass on a slow computer, and fail in a preflight on a fast one.
func (s *state[R]) preflightAtEnd(ctx context.Context) {
	s.preflight(func(*Entry[R]) bool { return ctx.Err() != context.Canceled && !s.isStopped() })
}
