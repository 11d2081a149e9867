package testconfig

// Brake ends a call of rapid.Check without a failure. Rapid has no way to do that, and to pass each of the remaining
// checks at once would still take seconds for each million.
//
// Rapid recovers every panic of a property, and takes it for a failure. Before it reports that or writes a file, it
// asks its test for the name. A panic at that point reaches the caller of rapid.Check. So the property calls Pull, the
// test's method Name calls Hold, and the caller defers Release.
type Brake struct{ isPulled bool }

// braked is the value of these panics.
type braked struct{}

// Pull ends the property. Later calls return, so that rapid cannot repeat the failure, and does not shrink it.
func (b *Brake) Pull() {
	if !b.isPulled {
		b.isPulled = true
		panic(braked{})
	}
}

// IsPulled reports whether Pull has been called.
func (b *Brake) IsPulled() bool { return b.isPulled }

// Hold ends rapid.Check if the brake is pulled.
func (b *Brake) Hold() {
	if b.isPulled {
		panic(braked{})
	}
}

// Release recovers the panic of Hold.
func (b *Brake) Release() {
	if !b.isPulled {
		return
	}
	if value := recover(); value != nil && value != (braked{}) {
		panic(value)
	}
}
