package record

// cache holds the results of a function of names or texts. The zero value is empty.
type cache[K comparable, V any] map[K]V

// maxCached bounds a cache, for files whose maps have data as keys.
const maxCached = 1000

// get returns compute(key).
func (c *cache[K, V]) get(key K, compute func(K) V) V {
	v, isCached := (*c)[key]
	if isCached {
		return v
	}
	if *c == nil {
		*c = make(cache[K, V])
	}
	v = compute(key)
	if len(*c) < maxCached {
		(*c)[key] = v
	}
	return v
}
