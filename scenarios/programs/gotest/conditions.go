package gotest

import (
	"slices"
	"strings"

	"schism/scenarios/tool/gotool"
)

// A failure may show only under certain flags, which its case therefore lists. The variants of the case run with those
// of broughtFlags whatever the call has, so that no flag of a call can switch a regression case off. Those of
// requiredFlags need another build, or a value that may be a secret; see [suite.prepareCase].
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

func isTags(flag string) bool { return strings.HasPrefix(flag, "-tags=") }

func isChildPackage(flag string) bool { return strings.HasPrefix(flag, "-childpkg=") }

// missingFlags returns the required flags of a case that the call lacks: those for a build, and the names of variables.
func (o *options) missingFlags(flags []string) (forBuild, variables []string) {
	_, required, _ := splitFlags(flags)
	lacksTag := func(tag string) bool { return !slices.Contains(gotool.SplitTags(o.tags), tag) }
	for i, flag := range required {
		name, value, _ := strings.Cut(flag, "=")
		program, _, _ := strings.Cut(value, "=")
		switch {
		case slices.Contains(o.caseFlags, flag):
		case name == "-env":
			variables = append(variables, value)
		case isChildPackage(flag) && o.childPackages[program] != "":
		case isTags(flag) && slices.ContainsFunc(required[i+1:], isTags): // the last one overrides it
		case isTags(flag) && !slices.ContainsFunc(gotool.SplitTags(value), lacksTag):
		default:
			forBuild = append(forBuild, flag)
		}
	}
	return forBuild, variables
}

// envFlags returns a text such as "-env REGION=VALUE" for each name of a variable.
func envFlags(variables []string) (flags []string) {
	for _, name := range variables {
		flags = append(flags, "-env "+name+"=VALUE")
	}
	return flags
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
