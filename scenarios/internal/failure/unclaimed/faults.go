package unclaimed

import (
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/sim/printable"
)

// Remove removes the faults from c that violate one of the given assumptions, and returns their names. A fault
// with a milder form takes that instead, so a power loss becomes a plain crash if that is enough.
func Remove(c *harness.Case, assumed nemesis.Takes) (excluded []string) {
	isClaimed := func(f nemesis.Fault) bool { return f.Takes()&assumed == 0 }
	var rest nemesis.Schedule
	for _, e := range c.Schedule {
		if isClaimed(e.Do) {
			rest = append(rest, e)
			continue
		}

		excluded = append(excluded, NameOf(e.Do))
		milder := slices.Concat(InputsOf(classify.PowerLoss.RemoveFrom(nemesis.Schedule{e})), PlainerForms(e.Do))
		if at := slices.IndexFunc(milder, func(f nemesis.Fault) bool { return isClaimed(f) && isInput(f) }); at >= 0 {
			e.Do = milder[at]
			rest = append(rest, e)
		}
	}
	c.Schedule = rest
	return excluded
}

// isInput reports whether f is a fault or a call. The other entries of a schedule only end a fault.
func isInput(f nemesis.Fault) bool { return f.Takes() != 0 || OperationOf(f) != "" }

// OperationOf returns the name of the operation that f calls, or "".
func OperationOf(f nemesis.Fault) string {
	call := classify.CallOf(f)
	if call == nil {
		return ""
	}
	operation, _, _ := call.Call()
	name, _, _ := strings.Cut(operation, " ")
	return strings.ToLower(name)
}

// InputsOf returns the faults and the calls of a schedule.
func InputsOf(s nemesis.Schedule) (inputs []nemesis.Fault) {
	for _, e := range s {
		if isInput(e.Do) {
			inputs = append(inputs, e.Do)
		}
	}
	return inputs
}

// PlainerForms returns f, and the first few hundred faults into which the shrinker can turn it.
func PlainerForms(f nemesis.Fault) []nemesis.Fault {
	const most = 300
	forms := []nemesis.Fault{f}
	isSeen := map[string]bool{f.String(): true}
	for i := 0; i < len(forms) && len(forms) < most; i++ {
		for _, plainer := range forms[i].Plainer() {
			if text := plainer.String(); !isSeen[text] {
				isSeen[text] = true
				forms = append(forms, plainer)
			}
		}
	}
	return forms
}

// NameOf names a fault or a call in a sentence about its case: `its fault "crash n1"`.
func NameOf(f nemesis.Fault) string {
	if OperationOf(f) != "" {
		return "its line " + printable.Excerpt(f.String())
	}
	return "its fault " + printable.Excerpt(f.String())
}
