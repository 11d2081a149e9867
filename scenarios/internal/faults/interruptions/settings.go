package interruptions

import "slices"

// Settings names the settings of a system that only select its interleavings. A race shows with many of their values,
// and the shrinker often keeps one only because the run would otherwise take another course.
type Settings struct {
	// Goroutines names the settings that can interrupt a goroutine, and Network those that split or join messages.
	Goroutines, Network []string
}

// Has reports whether the setting with the given name is one of s.
func (s Settings) Has(name string) bool {
	return slices.Contains(s.Goroutines, name) || slices.Contains(s.Network, name)
}
