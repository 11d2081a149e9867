package kvserver

import "fmt"

// Contents describes the store and the sessions by name, for reports.
func (s *Server) Contents() map[string]string {
	all := s.store.Contents()
	for i := range s.sessions.list {
		x := &s.sessions.list[i]
		all[fmt.Sprintf("session s%d", x.id)] = fmt.Sprintf("at request %d (%s), last used by entry %d", x.seq,
			&x.out.Result, x.used)
	}
	return all
}
