package places

import (
	"slices"
	"strings"

	"schism/sim"
)

// addViolation records the statement at which a program has ended, if the ID of the violation names its function, as
// "exit:main.openIndex" does. v may be nil.
func (s *Set) addViolation(p Program, v *sim.Violation) {
	if v == nil || v.Place == "" {
		return
	}
	anchor, ok := p.AnchorIn(v.Place, strings.Split(v.ID, ".")[1:])
	if !ok {
		return
	}

	if s.at(v.Place) == nil {
		s.statements = append(s.statements, statement{v.Place, anchor, p.Find(anchor, v.Place)})
	}
	s.violation = v.ID
	s.endsAt = v.Place
}

// Violation returns the ID that the recorded violation has in today's build, in which its function may have another
// name. It returns any other ID as it is.
func (s Set) Violation(id string) string {
	t := s.at(s.endsAt)
	if id != s.violation || t == nil || t.today.Place == "" {
		return id
	}
	parts := strings.Split(id, ".")
	if i := slices.Index(parts, t.anchor.ShortName()); i > 0 {
		parts[i] = t.today.ShortName()
	}
	return strings.Join(parts, ".")
}
