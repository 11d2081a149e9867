package reference

import (
	"fmt"
	"slices"
	"strings"
)

// Headline returns a plain sentence without a final period that says what has happened in a violation, such as "A
// server voted twice in one reign". The sentence holds for every violation with this ID and subkind, so it names no
// cause. The subkind may be "".
func Headline(id, subkind string) string {
	if text, found := subkindHeadlines[subkind]; found && isAboutHistory(id) {
		return text
	}
	if id == "state-divergence" && subkind == "restore" { // it may have only one server
		return "A state machine had a wrong state after it had restored a snapshot"
	}

	switch e, _ := Find(id); {
	case e.Headline == "" || !strings.HasPrefix(id, e.ID): // Find takes "panic" for the family "panic:"
		return fmt.Sprintf("The check %q failed", id)
	case strings.HasSuffix(e.ID, ":"):
		return fmt.Sprintf(e.Headline, id[len(e.ID):])
	default:
		return e.Headline
	}
}

// isAboutHistory reports whether id is that of a check of the clients' history.
func isAboutHistory(id string) bool {
	entry, _ := Find(id)
	return slices.Contains(histories.Entries, entry)
}

// subkindHeadlines maps the subkinds of the checks of histories to their headlines.
var subkindHeadlines = map[string]string{
	"unwritten": "An answer showed a value that no successful operation had written",
	"duplicate": "An answer showed more than the clients had written",
	"malformed": "An operation got an answer that it can never have",
	"total":     "A read showed balances that do not add up",
	"lost":      "An acknowledged update was lost",
	"diverged":  "The servers ended with different data",
	"retry":     "A request was applied more than once",
}

// Headlines that several checks share.
const (
	twoLeaders       = "Two servers led the same reign"
	twoCommits       = "Two servers committed different entries at one position"
	incompleteLeader = "A new leader lacked a committed entry"
	staleAnswer      = "An answer missed an acknowledged write"
	noOrder          = "Clients got answers that fit no order of their operations"
)
