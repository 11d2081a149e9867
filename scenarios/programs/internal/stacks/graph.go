package stacks

import "schism/scenarios/programs/internal/guest/wire"

// Graph maps the number of a goroutine to the goroutines for which it waits.
type Graph map[int64][]wire.Holder

// Find follows the holders from a goroutine, and returns the first path to one that satisfies isEnd. The path leaves
// out the start, and is therefore empty if the start itself is the end. closesCycle is set if the path has reached a
// goroutine for the second time.
func (g Graph) Find(start int64, isEnd func(number int64, closesCycle bool) bool) (path []wire.Holder, found bool) {
	isOnPath := map[int64]bool{}
	var visit func(number int64) bool
	visit = func(number int64) bool {
		closesCycle, wasVisited := isOnPath[number]
		if isEnd(number, closesCycle) {
			return true
		}
		if wasVisited {
			return false
		}

		isOnPath[number] = true
		for _, h := range g[number] {
			path = append(path, h)
			if visit(h.Goroutine) {
				return true
			}
			path = path[:len(path)-1]
		}
		isOnPath[number] = false
		return false
	}
	found = visit(start)
	return path, found
}
