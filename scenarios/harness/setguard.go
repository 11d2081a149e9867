package harness

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker/reference"
	"schism/scenarios/internal/clients/checklist"
	"schism/sim"
	"schism/sim/printable"
)

// SetGuard makes c guard against the violation with the given ID. It returns the checks that c no longer needs, since
// they have found another violation. It is exported for schism's own packages only.
//
// The IDs of a user's own checks cannot be listed. So SetGuard accepts an unknown ID, unless it resembles a known one.
// Even then, it accepts an ID with which the run of c fails today.
func SetGuard(c *Case, id string) (dropped []checklist.Check, _ error) {
	known := idsOf(c)
	if !isID(id) || strings.EqualFold(id, Clean) || strings.EqualFold(id, UnknownID) && !slices.Contains(known, id) {
		return nil, fmt.Errorf("want the ID of a violation, not %s", printable.Excerpt(id))
	}
	if meant := meantID(id, known); meant != "" && !failsWith(c, id) {
		return nil, fmt.Errorf(`%s is no known violation; did you mean %s? If it is one of your own, write it into `+
			`the line "guards" of the case`, printable.Excerpt(id), meant)
	}

	var g Guard
	if c.Guard != nil {
		g = *c.Guard
	} else if c.Expect == id { // a failure of schema 1 has no guard yet, and the next save replaces its story
		g.Story = c.Story
	}
	if g.Violation != id {
		dropped = g.Checks
		g.Checks = nil
	}
	g.Violation = id
	c.Guard = &g
	return dropped, nil
}

// idsOf returns the IDs that c or its scenario name, and then those of schism's checks, apart from their families.
func idsOf(c *Case) []string {
	ids := slices.Concat([]string{c.Expect}, c.Scenario.Finds)
	if c.Guard != nil {
		ids = append(ids, c.Guard.Violation)
	}
	for _, k := range c.Scenario.Known {
		ids = append(ids, k.ID)
	}
	for _, p := range c.Scenario.properties {
		ids = append(ids, p.id)
	}
	return slices.DeleteFunc(append(ids, reference.IDs()...), isFamily)
}

// isFamily reports whether id stands for all IDs that begin with it, as "panic:" does.
func isFamily(id string) bool { return strings.HasSuffix(id, ":") }

// meantID returns the ID of which id is a misspelling, or "". Any name may follow a family, as in panic:main.serve.
func meantID(id string, known []string) string {
	if slices.Contains(known, id) {
		return ""
	}
	if meant := printable.Misspelled(id, known); meant != "" && meant != Clean {
		return meant
	}

	families := slices.DeleteFunc(reference.IDs(), func(id string) bool { return !isFamily(id) })
	family, name, _ := strings.Cut(id, ":")
	switch meant := printable.Misspelled(family+":", families); {
	case meant == family+":" && name == "":
		return meant + "NAME"
	case meant != family+":" && meant != "" && name != "":
		return meant + name
	}
	return ""
}

// failsWith reports whether the run of c has a violation with the given ID.
func failsWith(c *Case, id string) bool {
	r, err := c.Run(Options{})
	return err == nil && slices.ContainsFunc(r.Violations, func(v *sim.Violation) bool { return v.ID == id })
}
