package command

import (
	"cmp"
	"slices"
	"strconv"
)

// This file names a hunt by its call. Pages, ci and shards keep that call, so each of them carries a new flag without
// an edit.

// outputFlags lists the flags of hunt and ci that change neither the runs nor the verdict.
var outputFlags = []string{"coverage", "coverprofile", "details", "json", "junit", "margins", "summary", "workers"}

// ownCall returns the call of the running hunt or ci, without the output flags and the given ones. It spells out the
// faults of a file, so that it can be read alone.
func (p *program) ownCall(verb string, omitted ...string) call {
	own := call{verb: verb, operands: p.call.operands}
	omitted = slices.Concat(omitted, outputFlags, []string{p.flag.name}) // p.start has that flag
	for _, f := range p.call.flags {
		for _, faults := range p.experiment.faults {
			if f.name == faultsFlag && f.value == faults.given {
				f.value = cmp.Or(faults.normal, *faults.text)
				break
			}
		}
		if !slices.Contains(omitted, f.name) {
			own.flags = append(own.flags, f)
		}
	}
	return own
}

// huntCall is ownCall for hunt. Unlike ci, that only writes into its folder of artifacts.
func (p *program) huntCall(omitted ...string) call {
	return p.ownCall("hunt", append(omitted, "artifacts", "shrink-time")...)
}

// typed returns c as people type it, with the operands first.
func (c call) typed() []string {
	words := append([]string{c.verb}, c.operands...)
	for _, f := range c.flags {
		switch {
		case f.isSwitch && f.isOn():
			words = append(words, "--"+f.name)
		case f.isSwitch || f.value == "":
			words = append(words, "--"+f.name+"="+f.value)
		default:
			words = append(words, "--"+f.name, f.value)
		}
	}
	return words
}

func (f givenFlag) isOn() bool {
	isOn, _ := strconv.ParseBool(f.value) // the subcommand refuses any other value
	return isOn
}

// valuesOf returns the sorted values of a flag. A switch has one value if it is on, and otherwise none.
func (c call) valuesOf(name string) (values []string) {
	for _, f := range c.flags {
		switch {
		case f.name != name:
		case !f.isSwitch:
			values = append(values, f.value)
		case f.isOn():
			values = []string{"true"}
		default:
			values = nil
		}
	}
	slices.Sort(values)
	return slices.Compact(values)
}

// differingFlag returns the name of a flag in which two calls differ, or "". It skips the given flags.
func differingFlag(a, b call, skipped ...string) string {
	for _, f := range slices.Concat(a.flags, b.flags) {
		if !slices.Contains(skipped, f.name) && !slices.Equal(a.valuesOf(f.name), b.valuesOf(f.name)) {
			return f.name
		}
	}
	return ""
}
