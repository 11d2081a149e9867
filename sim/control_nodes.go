package sim

import (
	"strings"
	"time"
)

// downForever is the state of a node after CrashForever; see Act.Missed.
const downForever = "was down forever"

// Crash implements [Faults].
func (c Control) Crash(id NodeID, loss PowerLoss) {
	// The crash of a node that is down still has an effect if it changes the time of the restart.
	isClaimed := len(c.w.claims[Property{propertyDown, Touch{From: id}}]) > 0
	isStarting := c.w.node(id) != nil && c.w.node(id).starting
	misses := !c.Up(id) && !isClaimed && !isStarting

	if n := c.nodeUnless(id, misses, "was down"); n != nil {
		if !misses {
			c.change(propertyDown, id, 0)
		}
		c.w.crash(n, loss)
	}
}

// CrashForever implements [Faults].
func (c Control) CrashForever(id NodeID, loss PowerLoss) {
	if n := c.nodeUnless(id, c.Dead(id), downForever); n != nil {
		c.change(propertyDown, id, 0)
		n.dead, n.doomed = true, false
		c.w.crash(n, loss)
	}
}

// Dead implements [Faults].
func (c Control) Dead(id NodeID) bool { return c.w.View().Dead(id) }

// CrashMidway implements [Faults].
func (c Control) CrashMidway(id NodeID, loss PowerLoss) {
	isStarting := c.w.node(id) != nil && c.w.node(id).starting
	misses := !c.Up(id) && !isStarting
	if n := c.nodeUnless(id, misses, "was down"); n != nil && !misses {
		c.change(propertyDown, id, 0)
		n.doomed, n.doom = true, loss
	}
}

// Restart implements [Faults].
func (c Control) Restart(id NodeID) {
	state := "was running"
	if c.Dead(id) {
		state = downForever
	}
	runs := c.Up(id) && !c.canUndo(Touch{From: id}) // calling off a crash is an effect too
	if n := c.nodeUnless(id, c.Dead(id) || runs, state); n != nil {
		down := c.w.holderOf(Property{propertyDown, Touch{From: id}})
		former := *down
		c.change(propertyDown, id, 0)
		if n.dead { // it stays down
			*down = former
		}
		n.doomed = false
		c.w.restart(n)
	}
}

// Wipe implements [Faults].
func (c Control) Wipe(id NodeID) {
	if n := c.stopped(id); n != nil && !n.isUp() {
		c.w.files(n).Wipe()
		n.storage.settled(&n.disk)
		if n.config != nil {
			n.put(n.config)
		}
		if c.w.cfg.ServerFile != nil {
			n.wipes++
		}
	}
}

// Replace implements [Faults].
func (c Control) Replace(id NodeID) {
	if n := c.stopped(id); n != nil && !n.isUp() {
		n.config = nil
		c.Wipe(id)
		n.replaced++
		n.dead = false
	}
}

// RestoreDisk implements [Faults].
func (c Control) RestoreDisk(id NodeID, asOf Time) {
	n, b := c.stopped(id), c.w.backup(asOf)
	if n != nil && !n.isUp() && b != nil && b.disks != nil {
		b.restore(n, c.w.at(id))
		n.storage.settled(&n.disk)
	}
}

// LoseFile implements [Faults].
func (c Control) LoseFile(id NodeID, file string) {
	if n := c.stopped(id); n != nil && !n.isUp() {
		files := c.w.files(n)
		files.LoseFile(file)
		c.noteFile(id, files, file)
		n.storage.settled(&n.disk)
	}
}

// CutFile implements [Faults].
func (c Control) CutFile(id NodeID, file string, bytes int) {
	if n := c.stopped(id); n != nil && !n.isUp() {
		files := c.w.files(n)
		files.CutFile(file, bytes)
		c.noteFile(id, files, file)
		n.storage.settled(&n.disk)
	}
}

// Pause implements [Faults].
func (c Control) Pause(id NodeID) {
	if n := c.running(id); n != nil && n.isUp() {
		c.change(propertyPause, id, 0)
		n.paused = true
	}
}

// Resume implements [Faults].
func (c Control) Resume(id NodeID) {
	if n := c.node(id); n != nil {
		c.change(propertyPause, id, 0)
		c.w.resume(n)
	}
}

// SetTaskDelay implements [Faults].
func (c Control) SetTaskDelay(id NodeID, min, max time.Duration) {
	if n := c.node(id); n != nil {
		c.change(propertyTasks, id, 0)
		n.taskMin, n.taskMax = min, max
	}
}

// SetStepDelay implements [Faults].
func (c Control) SetStepDelay(id NodeID, min, max time.Duration) {
	if n := c.node(id); n != nil {
		c.change(propertySteps, id, 0)
		n.stepMin, n.stepMax = min, max
	}
}

// DefaultTaskDelay implements [Faults].
func (c Control) DefaultTaskDelay() (min, max time.Duration) { return c.w.cfg.TaskMin, c.w.cfg.TaskMax }

// SetDisk implements [Faults].
func (c Control) SetDisk(id NodeID, p DiskProfile) {
	if n := c.node(id); n != nil {
		c.change(propertyDisk, id, 0)
		c.w.setDisk(n, p)
	}
}

// DefaultDisk implements [Faults].
func (c Control) DefaultDisk() DiskProfile { return c.w.cfg.Disk }

// InFile returns a Control whose Rot, BreakSectors and Misdirect hit only one file, which is named as for LoseFile. ""
// is all files. A [Volume] needs a method InFile(string) Volume for it, or else all its files are hit.
func (c Control) InFile(file string) Control {
	c.file = file
	return c
}

// damage calls hit on those files of the node id that Rot, BreakSectors and Misdirect hit.
func (c Control) damage(id NodeID, hit func(files Volume, count int), count int) {
	n := c.node(id)
	if n == nil {
		return
	}
	c.change(propertyDamage, n.id, 0)
	n.isDamaged = true
	files := c.w.files(n)
	if v, ok := files.(interface{ InFile(string) Volume }); ok && c.file != "" {
		files = v.InFile(c.file)
	}
	hit(files, count)
	c.noteFile(id, files, c.file)
}

// noteFile records the file that the latest act has hit on the node id, or that it had no effect for lack of one. file
// is the name in the fault, which may end with "*", or "" for all files.
func (c Control) noteFile(id NodeID, files Volume, file string) {
	v, ok := files.(interface{ Found() string })
	switch {
	case !ok || file == "":
	case v.Found() == "" && c.records:
		c.w.acts[len(c.w.acts)-1].Missed = "had no file " + file
	case v.Found() != "" && strings.HasSuffix(file, "*"):
		c.w.hitFiles = append(c.w.hitFiles, hitFile{id, v.Found()})
	}
}

// Rot implements [Faults].
func (c Control) Rot(id NodeID, count int) { c.damage(id, Volume.Rot, count) }

// BreakSectors implements [Faults].
func (c Control) BreakSectors(id NodeID, count int) { c.damage(id, Volume.BreakSectors, count) }

// Misdirect implements [Faults].
func (c Control) Misdirect(id NodeID, count int) { c.damage(id, Volume.Misdirect, count) }

// Repair implements [Faults].
func (c Control) Repair(id NodeID) {
	if n := c.node(id); n != nil {
		c.change(propertyDamage, id, 0)
		n.endedByFault = n.endedByFault || n.isDamaged // only a restart could show that it still refuses its files
		n.isDamaged = false
		c.w.files(n).Repair()
	}
}

// JumpWall implements [Faults].
func (c Control) JumpWall(id NodeID, by time.Duration) {
	if n := c.node(id); n != nil {
		if c.timed != nil {
			c.timed.jumps = append(c.timed.jumps, wallJump{id, by})
		}
		n.clock.jumpWall(by)
	}
}

// SlewWall implements [Faults].
func (c Control) SlewWall(id NodeID, by, over time.Duration) {
	if n := c.node(id); n != nil {
		n.clock.slewWall(by, over, c.w.now)
	}
}

// CoarsenWall implements [Faults].
func (c Control) CoarsenWall(id NodeID, step time.Duration) {
	if n := c.node(id); n != nil {
		c.change(propertyCoarse, id, 0)
		n.clock.step = step
	}
}

// Drift implements [Faults].
func (c Control) Drift(id NodeID, ppm int32) {
	if n := c.node(id); n != nil {
		c.change(propertyDrift, id, 0)
		n.clock.setDrift(ppm, c.w.now)
		c.w.requeueTimers(n)
	}
}

// DefaultClock implements [Faults].
func (c Control) DefaultClock(id NodeID) ClockProfile {
	if n := c.w.node(id); n != nil {
		return n.clockAtStart
	}
	return ClockProfile{}
}

// Freeze implements [Faults].
func (c Control) Freeze(id NodeID, on bool) {
	if n := c.node(id); n != nil {
		c.change(propertyFreeze, id, 0)
		n.clock.setFrozen(on, c.w.now)
		c.w.requeueTimers(n)
	}
}
