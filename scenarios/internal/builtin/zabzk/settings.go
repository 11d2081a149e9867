package zabzk

import (
	"cmp"
	"fmt"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/internal/cases/quorums"
)

// drawSettings draws the switches and the ensemble of a varied scenario, and offers all other settings to the user.
func (k *ZabZK) drawSettings() {
	// A planted bug replaces the rules, and half-is-enough counts all servers as voters.
	s := k.Setup
	mayBreak := s.Mutate == nil && !s.anyLeader && !s.varied && s.ensemble.Voters == 0

	k.settings.Reset()
	for i := range tuning.ZAB {
		switch row := &tuning.ZAB[i]; {
		case s.varied && row.OneIn > 0:
			k.settings.AddDrawn(row, harness.Vary(k.run, row.Name, false, row.Draws()...), harness.RequestsOf(k.run))
		case s.hasZooKeeperDefaults && row.Name == tuning.Tick:
			k.settings.OfferTimeout(row, zooKeeperTick, harness.RequestsOf(k.run))
		case mayBreak || !row.Breaks:
			k.settings.Offer(row, harness.RequestsOf(k.run))
		}
	}
	harness.RequestsOf(k.run).Decline(quorums.Settings, "ZAB has one quorum for elections and commits; "+
		"change it by weights and groups, as in members=n1:g1:w2,n2:g1:w1,n3:g1:w1")
	k.chooseStandalone()
	k.expiryFailsCall = s.hasZooKeeperDefaults && harness.RequestsOf(k.run).NewDefault("expiry-fails-call")
	k.initLimit = initLimit.request(k.run)
	k.syncLimit = syncLimit.request(k.run)
	k.drawMembers()
}

// drawSessionTimeout sets the timeout that the clients ask for. Only a scenario with short sessions draws it.
func (k *ZabZK) drawSessionTimeout() {
	const name, usual, least = "session-timeout", zabAskedSession, 600 * time.Millisecond
	if !k.Setup.shortSessions {
		own, _ := k.run.ClientTimeouts(tuning.Stretch(k.tick, suitedTick)*usual, 0)
		if k.Setup.hasZooKeeperDefaults {
			own = zkCliSession
		}
		k.sessionTimeout, _ = harness.RequestsOf(k.run).Timeout(name, own, least, max(own, time.Minute))
		return
	}
	k.sessionTimeout = harness.Pick(k.run, name, usual, 1500*time.Millisecond, time.Second, least)
	if (k.sessionTimeout < least || k.sessionTimeout > usual) && harness.RequestsOf(k.run).Any() {
		harness.Refuse(fmt.Errorf("setting %s: want %v to %v, not %v", name, least, usual, k.sessionTimeout))
	}
	if !harness.RequestsOf(k.run).HasChosen(name) {
		k.sessionTimeout, _ = k.run.ClientTimeouts(k.sessionTimeout, 0)
	}
}

// followSettings fits the deadlines and the checks of the run to its settings.
func (k *ZabZK) followSettings() {
	k.tick = k.Setup.tick
	if k.settings.HasRequests() || k.initLimit > 0 || k.syncLimit > 0 {
		c := k.config(k.run.Servers[0], k.run.Servers)
		k.settings.RejectIgnored(c, k.Setup.Mutate, harness.RequestsOf(k.run))
		k.tick = max(k.tick, c.Zab.Tick) // a shorter tick does not shorten the waits of an election
		k.tick = max(k.tick, initLimit.equivalentTick(k.initLimit, &c.Zab))
		k.tick = max(k.tick, syncLimit.equivalentTick(k.syncLimit, &c.Zab))
	}
	k.followTick()

	k.parts.HarmOnly = k.settings.Breaks()
	k.parts.Bounds = k.bounds()
	k.parts.Availability = k.availability()
}

// suitedTick is the longest tick that the waits of the clients and the lengths of the scenarios suit.
const suitedTick = 300 * time.Millisecond

// followTick fits the waits of the clients and of the harness to the tick, and to the sites.
func (k *ZabZK) followTick() {
	stretch := tuning.Stretch(k.tick, suitedTick)
	patience, giveUp := k.run.ClientTimeouts(stretch*zabConnect, stretch*cmp.Or(k.Setup.GiveUp, zabTimeout))
	k.giveUp = giveUp
	if patience != k.patience {
		k.patience = patience
		k.parts.Service = k.clients()
	}

	if k.Setup.hasZooKeeperDefaults { // its long pauses between votes need a longer run at any tick
		harness.RequestsOf(k.run).AllowLongTimeouts(max(stretch, 2))
	} else if k.tick > k.Setup.tick {
		harness.RequestsOf(k.run).AllowLongTimeouts(stretch)
	}
}

// DescribeTimeouts returns the timeouts of the run, for the result of an experiment.
func (k *ZabZK) DescribeTimeouts() string {
	c := k.config(k.run.Servers[0], k.run.Servers)
	ticks := func(n int) time.Duration { return time.Duration(n) * c.Zab.Tick }
	granted := min(max(k.sessionTimeout, ticks(c.MinTicks)), ticks(c.MaxTicks))
	return fmt.Sprintf("tick %v, sync limit %v, session timeout %v", c.Zab.Tick, ticks(c.Zab.SyncLimit), granted)
}
