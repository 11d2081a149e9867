package nemesis

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

var (
	anyName    = NameList{More: true}
	fiveNames  = &Names{Servers: 5, Clients: 2, Marks: anyName, Messages: anyName, Provocations: anyName}
	suggestion = regexp.MustCompile(`did you mean (.*)\? \(a valid`)
)

// adviceFor returns the suggestions in the error of a line, or "".
func adviceFor(line string) string {
	_, err := fiveNames.ParseSchedule(line)
	if m := suggestion.FindStringSubmatch(fmt.Sprint(err)); m != nil {
		return m[1]
	}
	return ""
}

func TestAdviceForFirstGuesses(t *testing.T) {
	for _, test := range []struct{ line, want string }{
		{"2s put x 1", "call put"},
		{"2s read x at n2", "call get"},
		{"2s delete x", "call delete"},
		{"partition 2/3", "2s partition 2/3"},
		{"kill leader at 5s for 1s", "5s crash leader for 1s"},
		{"2s crash leader 3s", "for 3s"},
		{"2s crash 2 folowers", "2 followers"},
		{"2s crsh ledaer", "crash leader"},
		{"2s crash majorty", "majority"},
		{"2s unisolate n1", "mend"},
		{"2s uncrash n1", "restart"},
		{"2s jump n1 5s", "by 5s"},
		{"2s crash manority", ""},
		{"2s crash non-leader", ""},
		{"2s crash n1 for", ""},
		{"2s crash 2/3", ""},
		{"2s crash 2 clients", ""},
		{"2s crash 9", ""},
		{"2s disk n1 dishonest", ""},
		{"2s stall disk n1 nonblocking", ""},
	} {
		t.Run(test.line, func(t *testing.T) {
			if got := adviceFor(test.line); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestEachTopicShowsItsExample(t *testing.T) {
	for i, line := range []string{"every 2s isolate leader", "2s rolling restart", "3s pause random for 1s",
		"on leader elected crash leader", "2s power loss all", "2s disk full leader",
		"2s disk n1 read-error 5%", "2s disk n1 read error", "2s disk n1 write-error 100% count 1",
		"2s links all loss 100% count 1", "2s slow disk follower 100ms",
		"2s fail fsync n1", "2s drop heartbeats", "2s snapshot leader", "2s clock leader 2x"} {
		if _, err := fiveNames.ParseSchedule(line); !strings.Contains(fmt.Sprint(err), `"`+topics[i].example+`"`) {
			t.Errorf("%s: got %v, want %s", line, err, topics[i].example)
		}
	}
}

// mistake is a valid line in which one word is mistyped, or negated.
type mistake struct {
	meant, typed []string
	isNegated    bool
}

var mistakes = rapid.Custom(func(t *rapid.T) (m mistake) {
	lines := []string{"crash majority", "pause minority for 1s", "split minority | majority", "disk n1 honest"}
	for _, e := range Examples() {
		lines = append(lines, e.Text)
	}
	m.meant = strings.Fields("2s " + rapid.Permutation(lines).Draw(t, "lines")[len(lines)/2])
	m.typed = slices.Clone(m.meant)
	w := &m.typed[rapid.IntRange(1, len(m.typed)-1).Draw(t, "word")]
	at := rapid.IntRange(0, len(*w)-1).Draw(t, "place")
	letter := string(rune(rapid.IntRange('a', 'z').Draw(t, "letter")))

	switch rapid.IntRange(0, 3).Draw(t, "kind") {
	case 0:
		*w = (*w)[:at] + (*w)[at+1:]
	case 1:
		*w = (*w)[:at] + letter + (*w)[at:]
	case 2:
		*w = (*w)[:at] + letter + (*w)[at+1:]
	default:
		m.isNegated = len(*w) > 2 && !strings.ContainsAny((*w)[:1], "un0123456789-{")
		*w = rapid.SampledFrom([]string{"un", "non-"}).Draw(t, "prefix") + *w
	}
	return m
})

// follow returns the fault of a user who puts a suggestion in the place of some words, or nil if no place fits.
func (m mistake) follow(advice string) Fault {
	for length := 1; length < len(m.typed); length++ {
		for i := 1; i+length <= len(m.typed); i++ {
			replaced := strings.Join(m.typed[i:i+length], " ")
			for _, old := range append([]string{replaced}, regexp.MustCompile(`[{}|]|\.\.`).Split(replaced, -1)...) {
				words := slices.Replace(slices.Clone(m.typed), i, i+length, strings.Replace(replaced, old, advice, 1))
				if s, err := fiveNames.ParseSchedule(strings.Join(words, " ")); err == nil {
					return s[0].Do
				}
			}
		}
	}
	return nil
}

func TestSuggestedFaultsParseAndAreNoOpposites(t *testing.T) {
	advised := 0
	for seed := range 2000 {
		m := mistakes.Example(seed)
		all := adviceFor(strings.Join(m.typed, " "))
		if all == "" {
			continue
		}
		advised++

		meant, _ := ParseFault(strings.Join(m.meant[1:], " "))
		for advice := range strings.SplitSeq(all, ", ") {
			got := m.follow(advice)
			if got == nil {
				t.Errorf("%v: %q does not parse", m.typed, advice)
				continue
			}

			swapsSides := strings.Contains(got.String(), "majority") != strings.Contains(meant.String(), "majority")
			isOpposite := (got.Takes() == 0) != (meant.Takes() == 0) || swapsSides
			if m.isNegated {
				isOpposite = got.String() == meant.String()
			}
			if isOpposite {
				t.Errorf("%v, from %q: %q is the opposite", m.typed, meant, got)
			}
		}
	}
	if advised < 500 {
		t.Errorf("only %d lines have got a suggestion", advised)
	}
}
