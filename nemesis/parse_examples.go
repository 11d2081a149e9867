package nemesis

import (
	"slices"
	"sort"
	"strings"

	"schism/sim"
)

// exampleFor returns a valid line that resembles a wrong one, for its error. If names is not nil, the example is valid
// in that run.
func exampleFor(line string, names *Names) string {
	var typed []string
	words, _ := wordsOf(line[:min(len(line), MaxFaultBytes)]) // the error is that of the line
	for _, w := range words {
		typed = append(typed, strings.ToLower(w.text))
	}

	triggers := []string{"2s", "0s"} // a state has only the second
	if len(typed) > 1 && typed[1] == "after" {
		triggers = slices.Insert(triggers, 0, "30ms after leader-elected#2")
	} else if len(typed) > 1 && typed[1] == "when" {
		triggers = slices.Insert(triggers, 0, "0s when synced on n1")
	}

	for _, fault := range similarFaults(typed) {
		for _, trigger := range triggers {
			if example := trigger + " " + fault; isValid(example, names) {
				return example
			}
		}
	}
	return "0s heal"
}

// replaceServers replaces each server in the text of a documented example by name. A regular expression or a
// [strings.Replacer] would add much code to the engine of the teaching page.
func replaceServers(text, name string) string {
	for _, server := range []string{"n1", "n2", "n3", "n4", "n5"} {
		text = strings.ReplaceAll(text, server, name)
	}
	return text
}

// similarFaults returns the documented examples of the first fault among the typed words, the most similar first. Each
// is followed by variants for smaller clusters. The last fault is valid in any cluster.
func similarFaults(typed []string) (faults []string) {
	typed = slices.Clone(typed)
	if i := slices.Index(typed, "partition"); i >= 0 {
		typed[i] = "split"
	}
	for _, w := range typed { // these words come last, so they choose the fault only if the line has none
		if meant := faultsMeantBy(w); meant != nil {
			typed = append(typed, strings.Fields(meant[0])...)
		}
	}

	known := verbs()
	for _, w := range typed[:min(2, len(typed))] {
		switch w {
		case "put", "get":
			typed = append(typed, wordCall)
		case "after", "when":
		default:
			isFar := func(v string) bool { return !oneSlip(w, v) }
			typed = append(typed, slices.DeleteFunc(similar(w, known), isFar)...)
		}
	}
	at := slices.IndexFunc(typed, func(w string) bool { return w != wordBefore && slices.Contains(known, w) })
	for _, e := range Examples() {
		if verb, _, _ := strings.Cut(e.Text, " "); at >= 0 && verb == typed[at] {
			faults = append(faults, e.Text)
		}
	}

	shared := func(fault string) int {
		isForeign := func(w string) bool {
			namesServer := replaceServers(w, "") != w
			return namesServer || !slices.Contains(typed, w)
		}
		return len(slices.DeleteFunc(strings.Fields(fault), isForeign))
	}
	// The engine already has this function, whereas each generic sort adds its own copy.
	sort.SliceStable(faults, func(i, j int) bool { return shared(faults[i]) > shared(faults[j]) })

	var all []string
	first := sim.Server(1).String() // n0 under Maelstrom
	for _, fault := range faults {
		all = append(all, fault, strings.ReplaceAll(fault, "n3", "n2"), replaceServers(fault, first))
	}
	return append(all, "crash "+first)
}

// isValid reports whether a line of a schedule has no error.
func isValid(line string, names *Names) bool {
	p, err := newParser(line, names)
	if err == nil {
		p.isTrial = true
		_, err = p.entry(nil)
	}
	return err == nil
}
