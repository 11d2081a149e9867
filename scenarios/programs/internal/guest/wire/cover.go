package wire

// The records of a binary that was built for coverage. A frame with a Counts record has no other, and is no step.
const (
	// Counts asks for the counters, and for Blocks if A is 1. In the answer, Data has a uvarint for each block.
	Counts Op = 255 - iota
	// Block is the next block: A statements, B and C its start and end as line<<32|column, S file, Data function.
	Block
)
