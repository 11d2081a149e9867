// Package truth is a small store whose true behaviour is set by switches. The tests of the whole verdict run it as a
// machine and as a whole program, and compare schism's verdict with the store's own log. The package imports nothing of
// schism, so it cannot share a mistake with the judges.
//
// Only the first server changes data. The others send it heartbeats, and refuse all requests. Those of the whole
// program can also hold copies, and forward updates.
package truth

import (
	"encoding/json"
	"slices"
	"strconv"
	"time"
)

// Mistake is the behaviour of the store after its [Trigger].
type Mistake string

// The mistakes. Each ends with the process.
const (
	Correct Mistake = "correct"
	// FlushesLate acknowledges updates at once, and saves them at the next tick.
	FlushesLate Mistake = "flushes-late"
	// ReadsStale answers reads from the empty state for three seconds.
	ReadsStale Mistake = "reads-stale"
	// Forgets drops all data, also on the disk.
	Forgets Mistake = "forgets"
	// DropsOne acknowledges the next update without doing it.
	DropsOne Mistake = "drops-one"
	// Damages replaces each value by Damaged, also on the disk.
	Damages Mistake = "damages"
	// Exits ends the process.
	Exits Mistake = "exits"
	// RecoversSlowly refuses all requests for a second, and NeverRecovers does so for ever.
	RecoversSlowly Mistake = "recovers-slowly"
	NeverRecovers  Mistake = "never-recovers"
)

// Damaged is the value that the mistake Damages leaves.
const Damaged = "\x00\x00\x00"

// The mistakes of the other servers, which need no trigger.
const (
	// Quotes puts each value that a server reads from its copy in quotes.
	Quotes Mistake = "quotes"
	// NeverRejoins stops the copying for good when the server is removed.
	NeverRejoins Mistake = "never-rejoins"
)

// Stop is the behaviour of the first server of the whole program after SIGTERM.
type Stop string

// The stops. Dies has no handler. Saves exits once its data is durable, and SavesSlowly first serves for SlowStop.
const (
	Dies        Stop = ""
	Saves       Stop = "saves"
	SavesSlowly Stop = "saves-slowly"
	Hangs       Stop = "hangs"
)

const (
	// SlowStop is longer than the time that a server gets by default.
	SlowStop = 15 * time.Second
	// Rivalry is the time for which the second server can claim to lead.
	Rivalry = 2 * time.Second
)

// Trigger is an observation after which the store makes its mistake. The store finds out about faults only by their
// effects, so a trigger proves a fault of at least its class, and a fault need not cause a trigger.
type Trigger string

// The triggers.
const (
	// Always is the tenth request of a process.
	Always Trigger = "always"
	// Provoked is a request to take a snapshot.
	Provoked Trigger = "provoked"
	// Network is a silence of another server, and Pause a tick that comes much too late.
	Network Trigger = "network"
	Pause   Trigger = "pause"
	// Crash is a start with saved data, and PowerLoss one at which an unsynced write is missing.
	Crash     Trigger = "crash"
	PowerLoss Trigger = "power-loss"
	// DiskError is a write or a sync that has failed.
	DiskError Trigger = "disk-error"
)

// The lines of the log.
const (
	LogStart   = "the store starts"
	LogStop    = "the store stops"
	LogMistake = "the store makes its mistake"
	// LogExit is the message of the mistake Exits.
	LogExit = "the store gives up"
	// LogDamaged follows each read of a damaged value.
	LogDamaged = "the store serves a damaged value"
	// LogQuoted follows each read with the mistake Quotes, and LogAdded each addition of a server.
	LogQuoted = "the copy quotes a value"
	LogAdded  = "the store adds a server"
)

const (
	// Tick is the time between two calls of [Store.Tick], and between two heartbeats.
	Tick = 500 * time.Millisecond
	// silence is so long that chance losses of heartbeats and the default delays of goroutines do not reach it.
	silence = 6 * Tick
)

// The replies of the whole program that a test does not declare. The first two come after the status of the errors.
const (
	NotLeader = "not the leader"
	TryLater  = "try later"
	// Noted is the body with which a server that rewords them acknowledges updates, once its mistake has begun.
	Noted = "noted"
)

// Switches select the behaviour of a store.
type Switches struct {
	// Model is kv, log, set, counter or queue.
	Model   string
	Mistake Mistake
	After   Trigger
	// GivesPositions makes the answer to each append and enqueue the number of the earlier ones for its key.
	GivesPositions bool
}

// Store is the state of the first server in one process. Its times come from the monotonic clock of that process.
type Store struct {
	Switches
	log func(line string)
	// data holds the values of each key, the oldest first. isDirty is set if Snapshot has not returned all of them.
	data    map[string][]string
	isDirty bool
	// isTriggered is set from the time triggeredAt on.
	isTriggered bool
	triggeredAt time.Duration
	hasDropped  bool
	requests    int
	lastTick    time.Duration
	// lastHeard holds the time of the last heartbeat of each other server.
	lastHeard map[string]time.Duration
}

// Start returns the store of a new process. saved is the last result of Snapshot that is on the disk, or empty. The
// caller must save a snapshot before the first answer, since the disk may not have synced that one.
func Start(switches Switches, now time.Duration, saved []byte, log func(line string)) *Store {
	s := &Store{Switches: switches, log: log, data: map[string][]string{}, isDirty: true, lastTick: now,
		lastHeard: map[string]time.Duration{}}
	log(LogStart)
	if len(saved) > 0 {
		if err := json.Unmarshal(saved, &s.data); err != nil {
			panic("the saved data is damaged: " + err.Error())
		}
		s.Notice(Crash, now)
	}
	return s
}

// Notice reports an observation to the store.
func (s *Store) Notice(t Trigger, now time.Duration) {
	if t != s.After || s.isTriggered || s.Mistake == Correct {
		return
	}
	s.isTriggered = true
	s.triggeredAt = now
	s.log(LogMistake)
	if s.Mistake == Forgets {
		clear(s.data)
		s.isDirty = true
	}
	if s.Mistake == Damages {
		for key := range s.data {
			s.data[key] = []string{Damaged}
		}
		s.isDirty = true
	}
}

// Makes reports whether the store has begun to make the mistake m.
func (s *Store) Makes(m Mistake) bool { return s.isTriggered && s.Mistake == m }

// Hear records a heartbeat.
func (s *Store) Hear(server string, now time.Duration) { s.lastHeard[server] = now }

// Tick looks for pauses and silences.
func (s *Store) Tick(now time.Duration) {
	if now-s.lastTick >= silence {
		s.Notice(Pause, now)
	}
	s.lastTick = now
	for _, at := range s.lastHeard {
		if now-at >= silence {
			s.Notice(Network, now)
		}
	}
}

// Snapshot returns the data to save, or nil if it has not changed since the last call.
func (s *Store) Snapshot() []byte {
	if !s.isDirty {
		return nil
	}
	s.isDirty = false
	data, _ := json.Marshal(s.data)
	return data
}

// Answer is the answer to a request.
type Answer struct {
	IsRefused bool
	Value     string
	Values    []string
}

// Do performs an operation. Unless the store flushes late, the caller must save a snapshot before it answers.
func (s *Store) Do(do, key, value string, now time.Duration) Answer {
	s.requests++
	if s.requests == 10 {
		s.Notice(Always, now)
	}
	since := now - s.triggeredAt
	if s.Makes(NeverRecovers) || s.Makes(RecoversSlowly) && since < time.Second {
		return Answer{IsRefused: true}
	}
	values := s.data[key]
	if s.Makes(ReadsStale) && since < 3*time.Second {
		values = nil
	}
	switch {
	case do == "read":
		return s.read(values)
	case do == "dequeue" && len(values) == 0:
		return Answer{}
	case do == "dequeue":
		s.data[key] = values[1:]
		s.isDirty = true
		return Answer{Value: values[0]}
	case s.Makes(DropsOne) && !s.hasDropped:
		s.hasDropped = true
	case do == "write":
		s.data[key] = []string{value}
	case do == "delete":
		delete(s.data, key)
	default:
		s.data[key] = append(s.data[key], value)
	}
	s.isDirty = true
	if !s.GivesPositions {
		return Answer{}
	}
	all := "all of " + key // a dequeue removes nothing from this list
	s.data[all] = append(s.data[all], "")
	return Answer{Value: strconv.Itoa(len(s.data[all]) - 1)}
}

// read returns the answer to a read of a key with the given values.
func (s *Store) read(values []string) Answer {
	switch {
	case s.Model == "counter":
		sum := 0
		for _, value := range values {
			n, _ := strconv.Atoi(value)
			sum += n
		}
		return Answer{Value: strconv.Itoa(sum)}
	case s.Model != "kv":
		return Answer{Values: slices.Clone(values)}
	case len(values) == 0:
		return Answer{}
	case values[0] == Damaged:
		s.log(LogDamaged)
	}
	return Answer{Value: values[0]}
}
