package kafka

// Consumer holds the keys that a client polls, and its position in each. The zero value has no keys.
//
// A position is 0, or follows an offset that the consumer has got. So a node is never asked for an offset beyond its
// log, whichever operations the shrinker removes.
type Consumer struct {
	keys []string
	// last maps each of the keys to its highest polled entry, or to nil.
	last map[string]*fact
}

// Assign replaces the keys. A key that stays keeps its position. A new one starts at 0 and not at its committed offset,
// as it does in Maelstrom's client.
func (c *Consumer) Assign(keys []string) {
	last := make(map[string]*fact, len(keys))
	for _, key := range keys {
		last[key] = c.last[key]
	}
	c.keys = keys
	c.last = last
}

// Keys returns the assigned keys. The caller must not change them.
func (c *Consumer) Keys() []string { return c.keys }

// Offsets returns the offset from which to poll each key.
func (c *Consumer) Offsets() map[string]int64 {
	offsets := make(map[string]int64, len(c.keys))
	for _, key := range c.keys {
		offsets[key] = c.position(key)
	}
	return offsets
}

func (c *Consumer) position(key string) int64 {
	if last := c.last[key]; last != nil {
		return last.Offset + 1
	}
	return 0
}

// advance moves the position in an assigned key past an entry. It never moves it back.
func (c *Consumer) advance(key string, to fact) {
	if _, isAssigned := c.last[key]; isAssigned && to.Offset >= c.position(key) {
		c.last[key] = &to
	}
}
