package printable

import (
	"fmt"
	"slices"
	"strings"
)

// maxSuggested is the number of names that Suggest returns if there are many.
const maxSuggested = 8

// Suggest returns the end of an error that refuses an unknown name: "; did you mean raft/kv/calm, zab/zk/calm?" with
// the known names that come nearest to it, or "" if none is near. Names that contain the given one are nearest. Upper
// and lower case do not matter. Of a name with parts, such as raft/kv/calm, the last ones are enough.
func Suggest(given string, known []string) string {
	near, further := Nearest(given, known)
	if len(near) == 0 {
		return ""
	}
	more := ""
	if further > 0 {
		more = fmt.Sprintf(" or one of %d more", further)
	}
	return "; did you mean " + strings.Join(near, ", ") + more + "?"
}

// Nearest returns the names that [Suggest] lists, in the order of known, and the number of those that it only counts.
func Nearest(given string, known []string) (near []string, further int) {
	if given == "" || len(given) > MaxExcerpt {
		return nil, 0
	}
	least := 1 << 30
	for _, name := range known {
		c, ok := cost(strings.ToLower(given), strings.ToLower(name))
		if !ok || c > least {
			continue
		}
		if c < least {
			least, near = c, nil
		}
		near = append(near, name)
	}
	if len(near) > maxSuggested+1 { // a single further name is no longer than its count
		return near[:maxSuggested], len(near) - maxSuggested
	}
	return near, 0
}

// Misspelled returns the known name that has the fewest typing errors against the given one, or "" if none is near. It
// is stricter than [Suggest], for names that may be right although they are unknown: it allows one error in each four
// letters, and at most four. Upper and lower case do not matter.
func Misspelled(given string, known []string) (meant string) {
	least := 5
	for _, name := range known {
		typos, _ := distance([]rune(strings.ToLower(given)), []rune(strings.ToLower(name)))
		if typos < least && typos <= (len(name)+1)/4 {
			least, meant = typos, name
		}
	}
	return meant
}

// cost returns how far name is from the given one, and whether that is near: up to one typing error in each three
// letters. It is less if name as a whole is near than if only its beginning is.
func cost(given, name string) (c int, near bool) {
	if strings.Contains(name, given) {
		return 0, true
	}
	if parts := strings.Split(name, "/"); len(parts) > strings.Count(given, "/") {
		name = strings.Join(parts[len(parts)-1-strings.Count(given, "/"):], "/")
	}
	for { // parts that are equal excuse no errors in the others
		a, restA, ok := strings.Cut(given, "/")
		b, restB, also := strings.Cut(name, "/")
		if !ok || !also || a != b {
			break
		}
		given, name = restA, restB
	}
	if slices.Equal(sortedWords(given), sortedWords(name)) { // as in split-3-2 for split-2-3
		return 1, true
	}
	whole, beginning := distance([]rune(given), []rune(name))
	c = min(2*whole, 2*beginning+1)
	return c, c <= 2*((len(given)+1)/3)+1
}

// sortedWords returns the parts of a name between its hyphens, in alphabetical order.
func sortedWords(name string) []string { return slices.Sorted(strings.SplitSeq(name, "-")) }

// distance returns the least number of typing errors that make a of b: a letter too many or too few, a wrong one, or
// two that changed places. beginning is that for the beginning of b which comes nearest to a.
func distance(a, b []rune) (whole, beginning int) {
	errors := make([][]int, len(a)+1) // errors[i][j] is the distance of a[:i] and b[:j]
	for i := range errors {
		errors[i] = make([]int, len(b)+1)
		for j := range errors[i] {
			if i == 0 || j == 0 {
				errors[i][j] = i + j
				continue
			}
			wrong := 1
			if a[i-1] == b[j-1] {
				wrong = 0
			}
			least := min(errors[i-1][j]+1, errors[i][j-1]+1, errors[i-1][j-1]+wrong)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				least = min(least, errors[i-2][j-2]+1)
			}
			errors[i][j] = least
		}
	}
	last := errors[len(a)]
	return last[len(b)], slices.Min(last)
}
