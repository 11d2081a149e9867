package harness

import "schism/scenarios/internal/faults/classify"

// Without returns s, or a copy of it, whose runs lack exactly the given kinds of fault. A seed draws the same other
// faults as before. Without is exported for schism's own packages only.
func Without(s *Scenario, kinds classify.Kinds) *Scenario {
	if kinds == s.changes.Without {
		return s
	}
	c := s.clone()
	c.changes.Without = kinds
	return c
}

// ParseWithout is [Without] for a value of the flag --without. It is exported for schism's own packages only.
func ParseWithout(s *Scenario, words string) (*Scenario, error) {
	kinds, err := classify.ParseKinds(words)
	if err != nil {
		return nil, err
	}
	return Without(s, kinds), nil
}

// MayOmitFaults reports whether a correct system passes s with any part of its faults. A user's own scenario or
// property may rely on each of them. MayOmitFaults is exported for schism's own packages only.
func MayOmitFaults(s *Scenario) bool {
	return s.tools.IsDefault && s.changes.Script == nil && len(s.properties) == 0
}
