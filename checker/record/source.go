package record

// Bounds of what is read. A history within them has millions of operations.
const (
	// maxEntry is the largest size of one value at the top level of a file, in bytes of UTF-8.
	maxEntry = 16 << 20
	// maxValues is the largest number of values in it.
	maxValues = 1 << 20
	// maxDepth is the deepest nesting of lists and maps.
	maxDepth = 100
	// window is the size of the buffers.
	window = 64 << 10
)
