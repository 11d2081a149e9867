package harness

// sources is the source code of the whole programs of a system.
type sources interface {
	// Record returns one line that identifies the source, and keeps a copy of the source in the user's cache.
	Record() string
}

// recordSource makes c name the present source of its programs.
func (c *Case) recordSource() {
	if s := c.Scenario.System.Protocol.Deployment.Sources; s != nil {
		c.source = s.Record()
	}
}
