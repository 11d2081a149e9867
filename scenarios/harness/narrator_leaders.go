package harness

import (
	"fmt"
	"slices"

	"schism/scenarios/internal/observe/changes"
	"schism/sim"
)

// campaign is an election that no server has won so far. Its moment has no text unless it deposes a leader.
type campaign struct {
	reign  sim.Reign
	moment int
}

// watchCampaign reserves a moment when a server is the first to vote for itself in a reign.
func (c *narrator) watchCampaign(s *sim.StepInfo) {
	r := c.ops.replica(s.Machine)
	if r == nil || s.Event.Kind == sim.Start {
		return
	}
	if reign, vote := r.Vote(); vote == s.Node && reign > c.campaign.reign {
		c.campaign = campaign{reign, len(c.moments)}
		c.noteOp(s, 0, MomentMark, "")
	}
}

// noteStepDown adds the moment at which a server ceases to lead the reign old, and is in the reign now. A mark of the
// same step becomes part of its sentence.
func (c *narrator) noteStepDown(s *sim.StepInfo, old, now sim.Reign) {
	if !c.telling {
		return
	}
	if p, ok := s.Machine.(interface{ HidesStepDown() bool }); ok && p.HidesStepDown() {
		c.note(s, MomentStepDown, "%s is assumed to have stopped leading %s %d, since it has a successor",
			s.Node, c.reign, old)
		return
	}

	subject, why := s.Node.String(), ""
	if c.marked == s.Seq {
		mark := &c.moments[len(c.moments)-1]
		subject, mark.Text = mark.Text+", and", ""
	}
	if s.Event.Kind == sim.Receive && now > old {
		why = fmt.Sprintf(", since it hears of %s %d from %s", c.reign, now, s.Event.From)
		hasLed := func(r changes.Role) bool { return r.Led == now }
		if c.campaign.reign == now && !slices.ContainsFunc(c.roles, hasLed) {
			m := &c.moments[c.campaign.moment]
			m.Text = fmt.Sprintf("%s starts an election for %s %d", m.Node, c.reign, now)
		}
	}
	c.note(s, MomentStepDown, "%s no longer leads %s %d%s", subject, c.reign, old, why)
}
