package scenarios

// Hosting returns a copy of s with the system y. Without a Plan there are no faults. Everything that schism does with
// its own scenarios works with the result: [Hunt], [Shrink], explanations, cases and coverage.
//
// It panics if y lacks a required part: Server or Setup, and those of its Service. With a Service, s needs at least
// one client.
func Hosting(s Scenario, y System) *Scenario {
	hosting := s.WithSystem(y)
	hosting.Equip(allTools, false)
	return hosting
}
