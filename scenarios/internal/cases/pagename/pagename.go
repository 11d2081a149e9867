// Package pagename prints and parses the names of the scenarios of the teaching page.
//
// No table lists these scenarios, since there is one for each combination of the page's controls. A case has the
// servers, the seed, the faults and the operations of an experiment, and the name of its scenario has the rest:
//
//	page/raft/3-clients/8s
//	page/zab/v1/2-clients/11s/half-is-enough
//
// Saved cases contain these names, so their form must not change.
package pagename

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Name holds the parts of an experiment that a case has no field for. lesson.Experiment describes them.
type Name struct {
	Protocol         string
	Classroom        bool
	Clients, Seconds int
	Switches         []string
}

// String returns the name of the scenario.
func (n Name) String() string {
	parts := []string{"page", n.Protocol}
	if !n.Classroom {
		parts = append(parts, "v1")
	}
	parts = append(parts, fmt.Sprintf("%d-clients", n.Clients), fmt.Sprintf("%ds", n.Seconds))
	return strings.Join(append(parts, n.Switches...), "/")
}

var form = regexp.MustCompile(`^page/(raft|zab)(/v1)?/(\d{1,3})-clients/(\d{1,3})s((?:/[a-z-]+(?:=\w+)?)*)$`)

// Parse reads a result of String. It checks neither the range of the numbers nor the names of the switches.
func Parse(text string) (n Name, ok bool) {
	parts := form.FindStringSubmatch(text)
	if parts == nil {
		return Name{}, false
	}

	n = Name{Protocol: parts[1], Classroom: parts[2] == "", Switches: strings.Split(parts[5], "/")[1:]}
	n.Clients, _ = strconv.Atoi(parts[3]) // three digits cannot overflow
	n.Seconds, _ = strconv.Atoi(parts[4])
	return n, true
}
