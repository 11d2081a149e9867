package gotest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"schism/scenarios/programs/internal/solo"
	"schism/sim/lazyregexp"
)

// gist is the part of a failure's message that stays the same from run to run: its words, separated by single spaces,
// without numbers, addresses, times and paths. So "lost 3 of 10 rows after 1.5s" becomes "lost of rows after".
//
// In the gist of several messages, anyWords stands for the parts in which they differ.
type gist string

const anyWords = "*"

// maxWords bounds a gist, since a message may be a long diff.
const maxWords = 50

var (
	// volatileText matches temporary paths, places in the source, and stacks. Some versions of testify end their
	// traces with a place in the assembly of the runtime, whose file also depends on the processor.
	volatileText = lazyregexp.New(solo.TempDir + `/\S*|\S+\.(go|s):\d+|(?s:goroutine \d+ \[.*)`)
	// volatileWord matches a word that may be a part of a number, an identifier in hexadecimal, or a date.
	volatileWord = lazyregexp.New(`\d|^(?i:[a-f]{4,})$|^(Mon|Tue|Wed|Thu|Fri|Sat|Sun)$|^[A-Z][a-z]{2,5}day$|` +
		`^(Jan(uary)?|Feb(ruary)?|Mar(ch)?|Apr(il)?|May|June?|July?|Aug(ust)?|Sep(tember)?|Oct(ober)?)$|` +
		`^(Nov|Dec)(ember)?$`)
)

// gistOf returns the gist of a message of the test with the given name. Libraries such as testify print that name.
func gistOf(message, test string) gist {
	message = volatileText.ReplaceAllString(strings.ReplaceAll(message, test, " "), " ")
	var words []string
	for word := range strings.FieldsFuncSeq(message, isSeparator) {
		if len(words) == maxWords {
			words = append(words, anyWords)
			break
		}
		if !volatileWord.MatchString(word) {
			words = append(words, word)
		}
	}
	return gist(strings.Join(words, " "))
}

func isSeparator(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' }

func (g gist) words() []string { return strings.Fields(string(g)) }

// hasWords reports whether g tells any messages apart by their words.
func (g gist) hasWords() bool { return strings.Trim(string(g), anyWords+" ") != "" }

// covers reports whether each message with the gist other has the gist g too.
func (g gist) covers(other gist) bool {
	words := other.words()
	// matched[i] is set if the part of g so far can stand for the first i words.
	matched := make([]bool, len(words)+1)
	matched[0] = true
	for _, want := range g.words() {
		next := make([]bool, len(matched))
		for i := range next {
			if want == anyWords {
				next[i] = matched[i] || i > 0 && next[i-1]
			} else {
				next[i] = i > 0 && matched[i-1] && words[i-1] == want
			}
		}
		matched = next
	}
	return matched[len(words)]
}

// commonWords returns a table whose element [i][j] is the length of the longest common subsequence of a[i:] and b[j:].
func commonWords(a, b []string) [][]int {
	table := make([][]int, len(a)+1)
	for i := range table {
		table[i] = make([]int, len(b)+1)
	}
	for i := len(a) - 1; i >= 0; i-- {
		for j := len(b) - 1; j >= 0; j-- {
			if a[i] == b[j] {
				table[i][j] = table[i+1][j+1] + 1
			} else {
				table[i][j] = max(table[i+1][j], table[i][j+1])
			}
		}
	}
	return table
}

// similarity returns the share of the words in the longer of two texts that the other has too, in the same order.
func similarity(a, b []string) float64 {
	if slices.Equal(a, b) {
		return 1
	}
	return float64(commonWords(a, b)[0][0]) / float64(max(len(a), len(b)))
}

// resembles reports whether two messages may be those of one failure, as are "got red" and "got blue".
func (g gist) resembles(other gist) bool {
	return g == other || similarity(g.words(), other.words()) >= 0.5
}

// sharedWith returns a gist that covers g and other, and has the words that they share.
func (g gist) sharedWith(other gist) gist {
	if g == other {
		return g
	}
	a, b := g.words(), other.words()
	table := commonWords(a, b)
	var shared []string
	for i, j := 0, 0; i < len(a) || j < len(b); {
		word := anyWords
		switch {
		case i < len(a) && j < len(b) && a[i] == b[j]:
			word = a[i]
			i++
			j++
		case j == len(b) || i < len(a) && table[i+1][j] >= table[i][j+1]:
			i++
		default:
			j++
		}
		if word != anyWords || len(shared) == 0 || shared[len(shared)-1] != anyWords {
			shared = append(shared, word)
		}
	}
	return gist(strings.Join(shared, " "))
}

// maxWordings is the number of different failures that one line is taken to have. If it has more messages that do not
// resemble each other, these are probably random text.
const maxWordings = 3

// wording is a group of messages at one line that resemble each other. Each gets its own case.
type wording struct {
	// example has the first of the messages, and shared covers all.
	example *finding
	shared  gist
	// takesAll is set once the line has had too many wordings. This is then the only one.
	takesAll bool
}

// wordings holds the messages of the failures at one line.
type wordings []wording

// add adds messages with the given gist, of which f is an example.
func (all *wordings) add(f *finding, message gist) {
	for i, w := range *all {
		if w.takesAll || w.example.message.resembles(f.message) {
			(*all)[i].shared = w.shared.sharedWith(message)
			return
		}
	}
	*all = append(*all, wording{example: f, shared: message})
	if len(*all) > maxWordings {
		for _, w := range *all {
			message = message.sharedWith(w.shared)
		}
		*all = wordings{{example: (*all)[0].example, shared: message, takesAll: true}}
	}
}

// messageOfCheck returns the message of a failed check in a run with the given output.
//
// A direct call of Fail or FailNow has none, unless its own line or the one before has logged something. An earlier
// message would make the failure a new one whenever the user adds a call of Log.
func messageOfCheck(e *solo.Event, output string) string {
	if e.Message != "" {
		return e.Message
	}
	const reach = 16 << 10
	recent := output[max(0, e.Offset-reach):e.Offset]
	file, line := splitPlace(e.Text)
	hasLogged := func(line int) bool { return strings.Contains(recent, fmt.Sprint(file, ":", line, ": ")) }
	if e.IsBare && !hasLogged(line) && !hasLogged(line-1) {
		return ""
	}
	return e.Logged
}

// splitPlace returns the parts of a place such as "a.go:7".
func splitPlace(place string) (file string, line int) {
	file, number, _ := strings.Cut(place, ":")
	line, _ = strconv.Atoi(number)
	return file, line
}

// lastWords returns the line that a process has printed just before its exit, as log.Fatal does. It is "" if that line
// is one of the package testing.
func lastWords(output string) string {
	output = strings.TrimRight(output, "\n")
	line := output[strings.LastIndexByte(output, '\n')+1:]
	if strings.Contains(line, marker) || strings.HasPrefix(line, indent) {
		return ""
	}
	return line
}
