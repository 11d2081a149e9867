package declared

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"schism/sim/printable"
)

// Entry is an entry of a log.
type Entry struct {
	Term int
	// Write is "key=value", or "" for an entry that changes nothing.
	Write string
}

// Log holds the entries from the index 1 on, also those that a snapshot has replaced.
type Log []Entry

// parseLog reads words such as "2", "2x30" and "2:x=1".
func parseLog(words []string) (log Log, _ error) {
	for _, word := range words {
		place, write, hasWrite := strings.Cut(word, ":")
		termText, countText, isRepeated := strings.Cut(place, "x")
		if !isRepeated {
			countText = "1"
		}
		term, badTerm := strconv.Atoi(termText)
		count, badCount := strconv.Atoi(countText)
		key, value, _ := strings.Cut(write, "=")

		switch {
		case badTerm != nil || badCount != nil || count < 1 || hasWrite && (key == "" || value == ""):
			return nil, fmt.Errorf("want the term of an entry, as in 2, or 2x30 for thirty entries, or 2:x=1 with a "+
				"write; not %s", printable.Excerpt(word))
		case term < 1 || term > MaxTerm:
			return nil, fmt.Errorf("want a term from 1 to %d, not %d", MaxTerm, term)
		case count > MaxEntries-len(log):
			return nil, fmt.Errorf("the log has more than the limit of %d entries", MaxEntries)
		case len(write) > MaxWriteBytes:
			return nil, fmt.Errorf("a write has more than the limit of %d bytes", MaxWriteBytes)
		}
		log = append(log, slices.Repeat(Log{{term, write}}, count)...)
	}
	return log, nil
}

// leastRepeated is the number of equal entries from which String prints them as one word.
const leastRepeated = 6

// String returns the entries as a line of a state has them.
func (l Log) String() string {
	var words []string
	for len(l) > 0 {
		count := 1
		for count < len(l) && l[count] == l[0] {
			count++
		}

		word := strconv.Itoa(l[0].Term)
		if count >= leastRepeated {
			word += "x" + strconv.Itoa(count)
		} else {
			count = 1
		}
		if l[0].Write != "" {
			word += ":" + l[0].Write
		}
		words = append(words, word)
		l = l[count:]
	}
	return strings.Join(words, " ")
}

// Terms returns the log without its writes, in brackets: "[1 2 4]".
func (l Log) Terms() string {
	terms := make(Log, len(l))
	for i, e := range l {
		terms[i].Term = e.Term
	}
	return "[" + terms.String() + "]"
}

// lastTerm returns the term of the last entry, or 0.
func (l Log) lastTerm() int {
	if len(l) == 0 {
		return 0
	}
	return l[len(l)-1].Term
}

// before returns the entries of the terms before t.
func (l Log) before(t int) Log {
	n, _ := slices.BinarySearchFunc(l, t, func(e Entry, t int) int { return cmp.Compare(e.Term, t) })
	return l[:n]
}

// Holds reports whether l begins with all of other. It compares one entry, so the logs must obey log matching.
func (l Log) Holds(other Log) bool {
	return len(l) >= len(other) && l[:len(other)].lastTerm() == other.lastTerm()
}

// compare orders two logs as an election does (Raft §5.4.1). It returns 0 only for equal logs, if they obey log
// matching.
func (l Log) compare(other Log) int {
	return cmp.Or(cmp.Compare(l.lastTerm(), other.lastTerm()), cmp.Compare(len(l), len(other)))
}
