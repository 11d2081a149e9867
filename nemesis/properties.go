package nemesis

// A property is a part of the profile P of a link or a disk that a fault sets as a whole, such as the two bounds of a
// latency. In a list of properties, the one with the index i has the bit 1<<i of [LinkFields] or [DiskFields].
//
// The function copies that part.
type property[P comparable] func(to *P, from P)

// nonZero returns the set of the properties that are not zero in profile.
func nonZero[P comparable](properties []property[P], profile P) (set uint8) {
	for i, copyTo := range properties {
		var part, zero P
		copyTo(&part, profile)
		if part != zero {
			set |= 1 << i
		}
	}
	return set
}

// overlay returns base with a set of its properties taken from changed.
func overlay[P comparable](properties []property[P], set uint8, base, changed P) P {
	for i, copyTo := range properties {
		if set&(1<<i) != 0 {
			copyTo(&base, changed)
		}
	}
	return base
}
