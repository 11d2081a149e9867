package testconfig

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"schism/sim/printable"
)

// variables lists the variables for users, without the prefix SCHISM_.
var variables = strings.Fields(`ARTIFACTS CACHE CASE CONTAINER COVERPROFILE CPUTIME EMULATOR EXPENSIVE GUARDS HANG
	IMAGE LOG MOUNT REBUILD REUSE RUNS SAVE SEED SEEDS SHARD SHARDS STRICT TIME WATCH`)

// suggested matches the names in a suggestion.
var suggested = regexp.MustCompile(`[A-Z]+`)

// Warnings returns a line for each entry of environ that probably does not do what its author meant. These are no
// errors, and a name that resembles none of ours gets no line: scripts have variables of their own, and Kubernetes sets
// SCHISM_PORT for a service named schism.
func Warnings(environ []string) []string {
	var lines []string
	for _, entry := range environ {
		variable, value, _ := strings.Cut(entry, "=")
		name, ok := strings.CutPrefix(variable, "SCHISM_")
		if !ok {
			continue
		}
		if n, err := strconv.ParseUint(value, 10, 64); name == "SEEDS" && err == nil && n > 1 {
			lines = append(lines, fmt.Sprintf("SCHISM_SEEDS=%d is one seed; for %[1]d seeds, set SCHISM_RUNS=%[1]d", n))
		}
		if hint := printable.Suggest(name, variables); hint != "" && !slices.Contains(variables, name) {
			lines = append(lines, printable.Text(variable)+" is ignored"+
				suggested.ReplaceAllString(hint, "SCHISM_$0"))
		}
	}
	return lines
}
