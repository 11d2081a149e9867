package script

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/internal/cases/scheduletext"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/zab"
)

// ErrUnplayable is wrapped by the error for a correct script that asks for more than the recorder can do.
var ErrUnplayable = errors.New("the recorder cannot play this")

func unplayable(reason string) error { return fmt.Errorf("%w: %s", ErrUnplayable, reason) }

// RecoveryDelay is the time from the end of the last line to the recovery of all nodes, as under --faults.
const RecoveryDelay = 5 * time.Second

// Line is one line of a script.
type Line struct {
	At time.Duration
	// Do is the fault or the call without its duration. For is that duration, or 0.
	Do  nemesis.Fault
	For time.Duration
}

// IsCall reports whether l is a line "call" or "end".
func (l Line) IsCall() bool { return classify.CallOf(l.Do) != nil }

// ForcedMembers returns the member list of a restart, or "".
func (l Line) ForcedMembers() string {
	if f, ok := l.Do.(interface{ ForcedMembers() string }); ok {
		return f.ForcedMembers()
	}
	return ""
}

// ServerIDs lists the servers.
func (s Script) ServerIDs() (all []sim.NodeID) {
	for i := range s.Servers {
		all = append(all, sim.Server(i+1))
	}
	return all
}

// Members reads a member list. In the empty list, all servers vote.
func (s Script) Members(list string) (zab.Ensemble, error) {
	if list == "" {
		return zab.Ensemble{Voters: 1<<s.Servers - 1}, nil
	}
	return tuning.ParseMembers(list, s.ServerIDs())
}

// Lines returns the lines in the order of their times, or the reason why the recorder refuses the script.
func (s Script) Lines() ([]Line, error) {
	if err := s.checkSettings(); err != nil {
		return nil, err
	}
	schedule, err := scheduletext.Parse(s.Faults, nil)
	if err != nil {
		return nil, err
	}
	if len(schedule) == 0 {
		return nil, errors.New("the script has no faults")
	}
	schedule.Sort()

	var lines []Line
	for _, e := range schedule {
		if e.When.Waits() {
			return nil, fmt.Errorf("%q: %w", e, unplayable("real servers report no marks or states"))
		}
		l := Line{At: e.When.After, Do: e.Do}
		if t, ok := e.Do.(timed); ok {
			l.Do, l.For = t.Parts()
		}
		if err := errors.Join(s.checkKind(l), s.checkTargets(l, lines), checkTime(l, lines)); err != nil {
			return nil, fmt.Errorf("%q: %w", e, err)
		}
		lines = append(lines, l)
	}
	return lines, nil
}

// timed is a fault with a duration.
type timed interface {
	Parts() (nemesis.Fault, time.Duration)
}

func (s Script) checkSettings() error {
	if defaults[s.Scenario] == nil {
		return fmt.Errorf("want the scenario %s or %s, not %q", Etcd, ZooKeeper, s.Scenario)
	}
	for _, setting := range s.Settings {
		name, value, _ := strings.Cut(setting, "=")
		if _, isKnown := defaults[s.Scenario][name]; !isKnown {
			return unplayable("it has no setting " + name)
		}
		isValid := name == "members" || s.Duration(name) > 0
		if strings.HasSuffix(name, "-limit") {
			ticks, _ := strconv.Atoi(value)
			isValid = ticks > 0
		}
		if !isValid {
			return fmt.Errorf("the setting %s cannot be %q", name, value)
		}
	}

	if s.Scenario == Etcd && strings.Contains(s.Setting("members"), ":") {
		return unplayable("all first members of etcd vote")
	}
	_, err := s.Members(s.Setting("members"))
	return err
}

func (s Script) checkKind(l Line) error {
	if call := classify.CallOf(l.Do); call != nil {
		operation, _, _ := call.Call()
		return s.checkOperation(operation)
	}
	if list := l.ForcedMembers(); list != "" {
		if s.Scenario == Etcd && l.Do.String() != "restart "+list+" with members="+list {
			return unplayable("--force-new-cluster leaves only the restarted member")
		}
		_, err := s.Members(list)
		return err
	}

	switch l.Do.(type) {
	case nemesis.Crash, nemesis.CrashForever:
		if l.Do.Takes() != nemesis.TakesProcesses {
			return unplayable("a killed process loses no written data")
		}
	case nemesis.Split, nemesis.SplitRest, nemesis.SplitLeader, nemesis.Isolate, nemesis.Deafen, nemesis.Mute,
		nemesis.Bridge, nemesis.Ring, nemesis.Cut, nemesis.Mend, nemesis.Heal, nemesis.Recover,
		nemesis.Restart, nemesis.Pause, nemesis.Resume, nemesis.Wipe, nemesis.Replace:
	default:
		return unplayable("it only cuts links, and stops, starts and wipes servers")
	}
	return nil
}

// These patterns match the printed form of a fault, since package nemesis does not export all of its roles.
var (
	namedNode     = regexp.MustCompile(`\b([ncd])(\d+)\b`)
	seededRole    = regexp.MustCompile(`minority|majority|\d servers?|^split.*\b\d+( ?\||}| [nc]\d|$)`)
	rememberedOne = regexp.MustCompile(`^(restart|resume|mend|wipe|replace) .*(leader|follower)`)
	someFollowers = regexp.MustCompile(`\bfollower\b|\d followers|leader\+`)
	clientProcess = regexp.MustCompile(`^(crash|restart|pause|resume|wipe|replace) .*(\bc\d|clients|\*)`)
)

// checkTargets refuses the targets that could mean other servers to the recorder than to the simulator.
func (s Script) checkTargets(l Line, earlier []Line) error {
	text := l.Do.String()
	for _, m := range namedNode.FindAllStringSubmatch(text, -1) {
		number, _ := strconv.Atoi(m[2])
		if number > map[string]int{"n": s.Servers, "c": Clients}[m[1]] {
			return fmt.Errorf("there is no %s", m[0])
		}
	}

	_, splitsAtLeader := l.Do.(nemesis.SplitLeader)
	areAlike := s.Setting("members") == "" && !slices.ContainsFunc(earlier, func(l Line) bool { return !l.IsCall() })
	switch {
	case seededRole.MatchString(text) && !splitsAtLeader:
		return unplayable("the simulator chooses these servers; name them")
	case rememberedOne.MatchString(text):
		return unplayable("this role depends on earlier faults; name the server, or give that fault a duration")
	case someFollowers.MatchString(text) && !areAlike:
		return unplayable("the choice among followers depends on earlier faults and on votes; name the servers")
	case clientProcess.MatchString(text):
		return unplayable("its clients are no processes")
	}
	return nil
}

func checkTime(l Line, earlier []Line) error {
	text := l.Do.String()
	keepsDown := strings.HasPrefix(text, "crash ") && namedNode.MatchString(text)
	overlaps := slices.ContainsFunc(earlier, func(e Line) bool { return e.At+e.For > l.At })
	switch {
	case l.At == 0 && !keepsDown:
		return unplayable("the real cluster forms before 0s, so such a line can only keep named servers down")
	case overlaps && !l.IsCall():
		return unplayable("it falls into the duration of another fault; end that one with a line of its own")
	}
	return nil
}
