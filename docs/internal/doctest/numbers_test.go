package doctest

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"schism/checker/reference"
	"schism/sim"
)

// statement is a phrase of a page that states limits or defaults. Each "{}" in the phrase stands for one of the values.
// The word after it selects the unit, so the phrase "up to {} s" with the value 2*time.Second requires "up to 2 s".
type statement struct {
	page, phrase string
	values       []any
}

func states(page, phrase string, values ...any) statement { return statement{page, phrase, values} }

// TestStatedNumbers compares the limits and defaults that the pages state with the source. It also looks for sentences
// that seem to state one, but are in neither statements nor otherNumbers.
func TestStatedNumbers(t *testing.T) {
	t.Chdir(manualDir)
	// unchecked holds the prose of each page. The numbers are removed from it once a table has accounted for them.
	unchecked := map[string]string{rulesText: rules()}
	for _, page := range slices.Concat(pages(t), modulePages, sourcePages) {
		if !strings.HasPrefix(page, "evidence/") && page != measurementsPage { // these figures are measurements
			unchecked[page] = prose(read(t, page))
		}
	}
	for _, s := range slices.Concat(statements(sourceReader{t}), otherNumbers) {
		pattern, want := s.pattern(t)
		if !pattern.MatchString(unchecked[s.page]) {
			t.Errorf("%s lacks %q; correct the page, or its row in numbers_table_test.go", s.page, want)
		}
		unchecked[s.page] = pattern.ReplaceAllStringFunc(unchecked[s.page], func(phrase string) string {
			return digitsOrWord.ReplaceAllString(phrase, "N")
		})
	}
	for page, text := range unchecked {
		for _, sentence := range sentenceEnd.Split(text, -1) {
			if seemsToStateLimit(sentence) {
				t.Errorf("%s may state a limit or a default; add a row to numbers_table_test.go:\n%s", page, sentence)
			}
		}
	}
}

// rulesText stands in a statement for the rules that the subcommand explain prints.
const rulesText = "the output of explain"

// rules returns those rules in the form of prose.
func rules() string {
	var all []string
	for _, g := range reference.Table {
		for _, e := range g.Entries {
			all = append(all, strings.ReplaceAll(e.Rule, "reign", "term"))
		}
	}
	return strings.Join(all, " | ")
}

var (
	// notProse matches the blocks of code, and the targets of links.
	notProse = regexp.MustCompile("(?s)```.*?```|\\]\\([^)]*\\)")
	// itemStart matches the end of a paragraph, or the start of an item of a list with its number.
	itemStart = regexp.MustCompile(`\n\n+(\d+\. )?|\n(- |\d+\. )`)
)

// prose returns the text of a page on one line, without its code blocks and with only the text of each link. A "|"
// separates the paragraphs and the items of lists, as it does the cells of tables.
func prose(page string) string {
	page = notProse.ReplaceAllString(page, "")
	page = itemStart.ReplaceAllString(page, " | ")
	return strings.Join(strings.Fields(strings.ReplaceAll(page, "[", "")), " ")
}

// numberWords holds the numbers that the pages may spell out.
var numberWords = map[string]string{
	"1": "one|a", "2": "two", "3": "three", "4": "four", "5": "five", "6": "six", "7": "seven", "8": "eight",
	"9": "nine", "10": "ten", "100": "a hundred",
}

// units maps the word after a number to the unit in which the source has that number.
var units = map[string]int64{
	"ms":          int64(time.Millisecond),
	"s":           int64(time.Second),
	"second":      int64(time.Second),
	"seconds":     int64(time.Second),
	"CPU seconds": int64(time.Second),
	"minute":      int64(time.Minute),
	"minutes":     int64(time.Minute),
	"days":        int64(24 * time.Hour),
	"KiB":         1 << 10,
	"MiB":         1 << 20,
	"GiB":         1 << 30,
	"%":           int64(sim.Percent),
}

// unitName matches the word that follows a number.
var unitName = regexp.MustCompile(`^ ?(CPU \w+|\w+|%)`)

// pattern returns a regular expression for the phrase with its values, and the same phrase for a message.
func (s statement) pattern(t *testing.T) (*regexp.Regexp, string) {
	t.Helper()
	parts := strings.Split(s.phrase, "{}")
	if len(parts) != len(s.values)+1 {
		t.Fatalf("%s: %q does not fit the values %v", s.page, s.phrase, s.values)
	}
	if parts[0] == "" || parts[len(parts)-1] == "" {
		t.Fatalf("%s: %q needs text around each number, or else 5 would match 15 and 50", s.page, s.phrase)
	}
	pattern, text := regexp.QuoteMeta(parts[0]), parts[0]
	for i, rest := range parts[1:] {
		number := format(s.values[i], rest)
		spellings := regexp.QuoteMeta(number)
		if word, ok := numberWords[number]; ok {
			spellings += "|(?i:" + word + ")"
		}
		if thousands, ok := strings.CutSuffix(number, "000"); ok {
			spellings += "|" + thousands + ",000"
		}
		pattern += "(?:" + spellings + ")" + regexp.QuoteMeta(rest)
		text += number + rest
	}
	return regexp.MustCompile(pattern), text
}

// format prints a value in the unit with which rest begins, if it begins with one.
func format(value any, rest string) string {
	if text, ok := value.(string); ok {
		return text
	}
	number, _ := strconv.ParseFloat(fmt.Sprintf("%d", value), 64) // the value may have any integer type
	if name := unitName.FindStringSubmatch(rest); name != nil && units[name[1]] != 0 {
		number /= float64(units[name[1]])
	}
	return strconv.FormatFloat(number, 'f', -1, 64)
}

var (
	sentenceEnd = regexp.MustCompile(`[.!?]\** | \| `)
	// inlineCode matches commands and Go code, whose numbers are examples.
	inlineCode = regexp.MustCompile("`[^`]*`")
	// digitsOrWord matches a number. "One" and "a" count only before a unit of time, since they are usually articles.
	digitsOrWord = regexp.MustCompile(`(?i)\b(\d+|two|three|four|five|six|seven|eight|nine|ten|twelve|\w+teen|twenty|` +
		`hundred|thousand|(one|an?) (second|minute|hour))\b`)
	// nameWithNumber matches the numbers that are parts of names.
	nameWithNumber = regexp.MustCompile(`(?i)\b(figure|exits with|exit code is) \d+`)
	// limitWord matches the words that make a number a limit or a default.
	limitWord = regexp.MustCompile(`(?i)\b(defaults?|limits?|at (most|least)|up to|(more|less|fewer|longer) than|` +
		`or more|within|exceeds?|maximum|minimum|one \w* ?in)\b`)
)

// seemsToStateLimit reports whether a sentence has both a number and a word such as "default" or "at most".
func seemsToStateLimit(sentence string) bool {
	sentence = inlineCode.ReplaceAllString(sentence, "")
	sentence = nameWithNumber.ReplaceAllString(sentence, "")
	return digitsOrWord.MatchString(sentence) && limitWord.MatchString(sentence)
}
