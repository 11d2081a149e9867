package newlogs

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

// maxPairs bounds the table of [align], which takes four bytes for each pair.
const maxPairs = 1 << 25

// align pairs the elements of two sequences in order, so that the sum of their scores is greatest. It returns for each
// element of after the index of its partner in before, or -1. If the sequences are too long, none has a partner.
func align[T any](before, after []T, score func(a, b T) int32) []int {
	partners := slices.Repeat([]int{-1}, len(after))
	if len(before) > maxPairs/max(1, len(after)) {
		return partners
	}

	// best[i][j] is the greatest sum for before[i:] and after[j:].
	best := make([][]int32, len(before)+1)
	best[len(before)] = make([]int32, len(after)+1)
	for i, a := range slices.Backward(before) {
		best[i] = make([]int32, len(after)+1)
		for j, b := range slices.Backward(after) {
			best[i][j] = max(best[i+1][j], best[i][j+1], best[i+1][j+1]+score(a, b))
		}
	}

	for i, j := 0, 0; i < len(before) && j < len(after); {
		switch s := score(before[i], after[j]); {
		case s > 0 && best[i][j] == best[i+1][j+1]+s:
			partners[j] = i
			i++
			j++
		case best[i][j] == best[i+1][j]:
			i++
		default:
			j++
		}
	}
	return partners
}

// MovedLines describes how the lines of the files have moved. "example.org/kv:store.go:31:-2" means that from line 31
// up to the next entry, the earlier numbers were lower by 2. Commas separate the entries.
func MovedLines(earlier, now Files) string {
	score := func(a, b string) int32 {
		if strings.TrimSpace(a) == strings.TrimSpace(b) {
			return 1
		}
		return 0
	}

	var entries []string
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if earlier[name] == now[name] || strings.ContainsAny(name, ` ,:'"`) {
			continue
		}
		shift := 0
		for j, i := range align(strings.Split(earlier[name], "\n"), strings.Split(now[name], "\n"), score) {
			if i >= 0 && i-j != shift {
				shift = i - j
				entries = append(entries, fmt.Sprintf("%s:%s:%d:%d", path.Dir(name), path.Base(name), j+1, shift))
			}
		}
	}
	return strings.Join(entries, ",")
}
