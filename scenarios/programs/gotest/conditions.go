package gotest

import (
	"slices"
	"strings"
)

// A failure may show only under certain flags, which its case therefore lists. The variants of the case run with those
// of broughtFlags whatever the call has, so that no flag of a call can switch a regression case off. Those of
// requiredFlags need another build, or a value that may be a secret, so a call without them leaves the case out.
var (
	broughtFlags  = strings.Fields("parallel delay timeout leaks together pointtime")
	requiredFlags = strings.Fields("tags race env childpkg")
)

// splitFlags sorts the flags of a case. The flags of the tested package come last there.
func splitFlags(flags []string) (brought, required, own []string) {
	for i, flag := range flags {
		name, _, _ := strings.Cut(strings.TrimPrefix(flag, "-"), "=")
		switch {
		case strings.HasPrefix(flag, "-") && slices.Contains(broughtFlags, name):
			brought = append(brought, flag)
		case strings.HasPrefix(flag, "-") && slices.Contains(requiredFlags, name):
			required = append(required, flag)
		default:
			return brought, required, flags[i:]
		}
	}
	return brought, required, nil
}

func splitTags(list string) []string { return strings.Fields(strings.ReplaceAll(list, ",", " ")) }

// missingFlags returns those flags of a case that the call lacks, and that the case cannot bring.
func (o *options) missingFlags(flags []string) []string {
	_, required, _ := splitFlags(flags)
	lacksTag := func(tag string) bool { return !slices.Contains(splitTags(o.tags), tag) }
	return slices.DeleteFunc(required, func(flag string) bool {
		if tags, ok := strings.CutPrefix(flag, "-tags="); ok {
			return !slices.ContainsFunc(splitTags(tags), lacksTag)
		}
		return slices.Contains(o.caseFlags, flag)
	})
}

// withFlags returns the options for the variants of a case with the given flags.
//
// A flag that the case does not list had its default value. Only the call's -timeout applies then, since the user must
// be able to raise it for a test that has grown.
func (o *options) withFlags(flags []string) (*options, error) {
	brought, _, own := splitFlags(flags)
	ofCall, required, _ := splitFlags(o.caseFlags)
	isNoTimeout := func(flag string) bool { return !strings.HasPrefix(flag, "-timeout=") }
	brought = slices.Concat(slices.DeleteFunc(ofCall, isNoTimeout), brought)
	saved, err := Command{}.parseFlags(brought)
	if err != nil {
		return nil, err
	}
	variant := *o
	variant.runRules = saved.runRules
	if slices.ContainsFunc(own, func(word string) bool { return !slices.Contains(o.own, word) }) {
		variant.own = slices.Concat(own, o.own)
	}
	variant.caseFlags = slices.Concat(required, brought, variant.own)
	return &variant, nil
}

// optionsOf returns the options for the runs of t.
func (s *suite) optionsOf(t *test) *options {
	if t.options != nil {
		return t.options
	}
	return s.options
}
