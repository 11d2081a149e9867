package harness

import "slices"

// renewal is a setting of a case that its run has replaced. reason, if not "", explains why the run may differ.
type renewal struct {
	name, value, reason string
}

// Renew updates a setting that describes the system under test, such as the wording of its replies, and so must not
// outlast a change of that system. If the case of the run r has the setting, its value becomes the result of update.
// isOfOtherBuild is set if the case names another System.Build. [Case.Settle] then stores the new value, and
// [Case.Drift] gives the reason.
//
// Renew must be called before the setting is picked. It returns the value, or "" if r has no case with the setting. It
// is exported for schism's own packages only.
func Renew(r *Run, name, reason string, update func(recorded string, isOfOtherBuild bool) string) string {
	i := slices.IndexFunc(r.given, func(s Setting) bool { return s.Name == name })
	if i < 0 {
		return ""
	}

	value := update(r.given[i].Value, r.isOfOtherBuild)
	if value != r.given[i].Value {
		r.given[i].Value = value
		r.renewals = append(r.renewals, renewal{name, value, reason})
	}
	return value
}

// renewSettings gives c the values with which r, its run, has replaced those of c.
func (c *Case) renewSettings(r *Report) {
	for _, renewed := range r.renewals {
		c.Settings = slices.Clone(c.Settings) // copies of a case share them
		i := slices.IndexFunc(c.Settings, func(s Setting) bool { return s.Name == renewed.name })
		c.Settings[i].Value = renewed.value
		c.Settings[i].usual = renewed.value
	}
}

// renewalReasons returns the reasons of the settings that the run has replaced.
func (r *Report) renewalReasons() (reasons []string) {
	for _, renewed := range r.renewals {
		if renewed.reason != "" {
			reasons = append(reasons, renewed.reason)
		}
	}
	return reasons
}
