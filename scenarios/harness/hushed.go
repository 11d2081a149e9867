package harness

// sources is the source code of the whole programs of a system.
type sources interface {
	// Record returns one line that identifies the source, and keeps a copy of the source in the user's cache.
	Record() string
	// Hush wraps a System.Setup, so that its runs hush the log statements that were added since Record has returned the
	// given line. That may be any text. Hush returns nil if it finds no such statements.
	Hush(recorded string, setUp func(*Run) System) func(*Run) System
}

// hushedSources replaces the sources of a hushed system. Its runs are those of the earlier source, which it identifies.
type hushedSources string

func (s hushedSources) Record() string { return string(s) }

func (hushedSources) Hush(string, func(*Run) System) func(*Run) System { return nil }

// recordSource makes c name the present source of its programs.
func (c *Case) recordSource() {
	if s := c.Scenario.System.Protocol.Deployment.Sources; s != nil {
		c.source = s.Record()
	}
}

// Hushed returns the case with which to show the saved run of c. If its programs have new log statements, that is a
// copy in whose runs these print, but leave the schedule alone. It is c itself if there are none, if the copy does not
// repeat the saved run, or if c is a regression case. Hushed is exported for schism's own packages only.
func Hushed(c *Case) *Case {
	y := c.Scenario.System
	if y.Protocol.Deployment.Sources == nil || c.source == "" || c.Regression() {
		return c
	}
	y.Setup = y.Protocol.Deployment.Sources.Hush(c.source, y.Setup)
	if y.Setup == nil {
		return c
	}

	y.Protocol.Deployment.Sources = hushedSources(c.source)
	scenario := *c.Scenario
	scenario.System = y
	hushed := *c
	hushed.Scenario = &scenario

	r, err := hushed.Run(Options{Repeats: true})
	if err != nil || len(hushed.Drift(r)) > 0 {
		return c
	}
	return &hushed
}

// maxHushedMoments replaces maxMoments if the timeline has the output of new log statements, which the user has come
// to read.
const maxHushedMoments = 1000

// momentLimit returns the greatest number of events in the timeline of r.
func (r *Report) momentLimit() int {
	if _, isHushed := r.Scenario.System.Protocol.Deployment.Sources.(hushedSources); isHushed {
		return maxHushedMoments
	}
	return maxMoments
}
