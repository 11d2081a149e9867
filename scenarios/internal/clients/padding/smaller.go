package padding

// Smaller returns a large value with the sizes that the shrinker tries, in ascending order. They are powers of two, as
// most limits are.
func Smaller(value string) (values []string) {
	const least = 4096
	for size := least; size < Size(value); size *= 2 {
		values = append(values, Short(Remove(value), size))
	}
	return values
}
