package systemtest

import (
	"fmt"
	"slices"
	"time"

	"schism/scenarios/steps"
	"schism/sim"
)

// This file draws the state that clients hold during the procedures of a runbook: watches, leases and ephemeral znodes.

// holders are the clients that hold state. The first client is the operator.
var holders = []string{"c2", "c3", "c4"}

// drawState lets up to three clients begin to hold something. The cluster is healthy then.
func (b *runbook) drawState() {
	for range b.below(4) {
		by := " by " + oneOf(b, holders...)
		pin := oneOf(b, "", "", " at leader", " at "+oneOf(b, b.voters...), " at "+oneOf(b, b.voters...))

		switch isWatch := b.oneIn(2); {
		case isWatch && b.isZab:
			watch := oneOf(b, "get /x watch", "exists /x watch", "children / watch", "add-watch /x persistent",
				"add-watch / persistent-recursive")
			b.call(idleTime, "%s%s%s", watch, pin, by)
		case isWatch:
			keys := oneOf(b, "x", "y", "a on", "a on rev 1")
			option := oneOf(b, "", "", " prev-kv", " progress-notify", " fragment")
			b.call(idleTime, "watch %s%s%s%s", keys, option, pin, by)
		case b.isZab:
			mode := oneOf(b, "ephemeral", "ephemeral-sequential")
			b.call(idleTime, "create /e%[1]d %[1]d %s%s", len(b.lines), mode, pin+by)
			b.canExpire = true
		case b.isEtcd: // otherwise a follower may refuse a write
			b.drawLease(pin + by)
		default:
			b.drawLease(by)
		}
	}
}

// drawLease grants a lease with a key. It may expire at any point of the later procedures, or outlast them.
func (b *runbook) drawLease(by string) {
	lease := len(b.lines)
	b.call(idleTime, "lease-grant lease %d ttl %d%s", lease, 10+b.below(oneOf(b, 30, 200, 3000)), by)
	b.call(idleTime, "put l%[1]d %[1]d lease %[1]d%s", lease, by)
	if b.oneIn(3) {
		b.disturb(2*time.Second, fmt.Sprintf("call lease-keep-alive lease %d%s", lease, by))
		b.then(b.settle, "call lease-ttl lease %d keys%s", lease, by)
	}
	b.canExpire = true
}

// suspendHolder keeps a client away for a moment, or for longer than a session lasts. It then goes on as if it still
// had its state.
func (b *runbook) suspendHolder() {
	holder := oneOf(b, holders...)
	length := oneOf[time.Duration](b, 1, 5, 29, 32, 45) * time.Second
	b.then(idleTime, "%s %s for %v", oneOf(b, "pause", "isolate", "crash", "deafen"), holder, length)
	b.then(length/2, "call put x %d by c1", len(b.lines))
	b.then(length/2+oneOf(b, time.Millisecond, idleTime), "call put y %d by %s", len(b.lines), holder)
}

// demote takes the vote of a server.
func (b *runbook) demote() {
	n := b.take(&b.voters)
	operation := "member-demote node " + n
	if b.isZab {
		operation = "reconfig joining " + n + ":observer"
	}
	b.insist(idleTime, operation, nil)
	b.learners = append(b.learners, n)
}

// restore gives a server the disk of a complete backup. A backup of a running server is complete only if the log does
// not grow meanwhile, as it does when something expires, or when a lost message causes an election.
func (b *runbook) restore() {
	n := oneOf(b, slices.Concat(b.voters, b.learners)...)
	isLive := !b.canExpire && !b.isLossy && !b.isZab && b.oneIn(2)
	if b.isInSteps {
		b.then(idleTime, "Restore of %s, from a backup while it runs: %t", n, isLive)
		b.lines[len(b.lines)-1].step = func(c *steps.Cluster) { restoreInSteps(c, n, isLive) }
		return
	}

	b.then(idleTime, "crash %s%s", n, oneOf(b, "", " losing 100%"))
	backup := b.length() + 200*time.Millisecond
	if isLive {
		backup -= 400 * time.Millisecond
	}
	b.then(time.Second, "restore %s disk as of %v", n, backup)
	b.then(oneOf(b, 0, time.Second), "restart %s", n)
}

func restoreInSteps(c *steps.Cluster, name string, isLive bool) {
	n, _ := sim.ParseNodeID(name)
	c.CatchUp(n)
	if !isLive {
		c.Fault("crash %v", n)
	}

	c.Sleep(200 * time.Millisecond)
	backup := c.Now()
	c.Sleep(200 * time.Millisecond)
	if isLive {
		c.Fault("crash %v", n)
	}
	c.Fault("restore %v disk as of %v", n, backup)
	c.Fault("restart %v", n)
}

// length returns the time of the last line.
func (b *runbook) length() (at time.Duration) {
	for _, l := range b.lines {
		at += l.pause
	}
	return at
}
