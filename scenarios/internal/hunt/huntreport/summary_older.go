package huntreport

import (
	"strconv"
	"strings"

	"schism/scenarios/internal/cases/remark"
	"schism/sim/lazyregexp"
)

// This file reads the shards of earlier releases, which have only sentences. The patterns are the words of those
// releases, so they do not follow today's.

var (
	olderUnmatched = lazyregexp.New(`^correct (Log\.\w+), which has matched no line$`)
	olderUnclaimed = lazyregexp.New(`^(set|implement|give) `)
	olderScale     = lazyregexp.New(`^time scale (\d):`)
	olderKinds     = map[string]remark.Kind{
		"lower Lease.Overlap, since no holder has acted for that long":   remark.NoOverlap,
		"no run has had a second holder; check Sizes and Lease.Duration": remark.NoHandover,
	}
)

// off returns s.ChecksOff as values.
func (s *HuntSummary) off() (all []remark.Remark) {
	if s.Off != nil {
		return s.Off
	}
	for _, text := range s.ChecksOff {
		check := remark.Plain(text)
		check.Kind = olderKinds[check.Remedy]
		if match := olderUnmatched.FindStringSubmatch(check.Remedy); match != nil {
			check.Kind = remark.Unmatched
			check.Field = match[1]
		} else if olderUnclaimed.MatchString(check.Remedy) {
			check.Kind = remark.Unclaimed
		}
		all = append(all, check)
	}
	return all
}

// scale returns s.Scale, or reads it from s.TimeScale.
func (s *HuntSummary) scale() scaleFacts {
	if s.Scale.Factor > 0 || s.TimeScale == "" {
		return s.Scale
	}
	match := olderScale.FindStringSubmatch(s.TimeScale)
	if match == nil {
		return s.Scale
	}
	factor, _ := strconv.Atoi(match[1]) // it is one digit
	return scaleFacts{factor, strings.Contains(s.TimeScale, "no failover")}
}
