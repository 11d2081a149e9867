package command_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"

	"schism/cmd/schism/command/testdata/truth"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/services"
)

// subject is a store together with a test of it. A new feature that affects a verdict gets a field here.
type subject struct {
	truth.Switches
	Workload services.Workload
	// Judge is "own", "wrapped", or "borrowed" from a linearizable workload.
	Judge string
	// Known is a key of knownFindings.
	Known      string
	Assumes    nemesis.Takes
	SafetyOnly bool
	// Provokes gives a machine the provocation snapshot, and a whole program an operator's request of that name.
	Provokes  bool
	TimeScale int
	Sizes     []int
	// Startup is the time for the cluster to form, or for its dependency to start.
	Startup time.Duration
	// UsesRedis is only for whole programs. So is ChangesMembers, which lets the operator remove and add servers.
	UsesRedis, ChangesMembers bool
	// ErrorStatus is that of the errors of a whole program whose test declares no replies, or 0 if the test declares
	// them. Rewords is the flag of that program, and HasAnswered is set if the test has Replies.Successes.
	ErrorStatus          int
	Rewords, HasAnswered bool
	// Absent is the reply of a whole program for a key without a value, or "" for an empty body.
	Absent string
	// declaresReplies keeps withDefaults from setting ErrorStatus.
	declaresReplies bool
	// Copies, ReadsCopy, Forwards and CopyMistake are the flags of its other servers. With copies, the test has
	// Cluster.LocalRead.
	Copies, ReadsCopy, Forwards bool
	CopyMistake                 truth.Mistake
	// Stop and HasRival are flags of a whole program. StopsWithin and LeaderOverlap are those of its test.
	// Without StopsWithin, the test has MayIgnoreSIGTERM.
	Stop                       truth.Stop
	HasRival                   bool
	StopsWithin, LeaderOverlap time.Duration
	// Script is a schedule of faults. If it is "", Pick selects one of the default scenarios.
	Script string
	Pick   int
	Seeds  scenarios.Seeds
}

// levels lists the levels of each model, from the strongest to the weakest.
var levels = map[string][]string{
	"kv":      {"linearizable", "local-reads", "eventual", "convergent"},
	"log":     {"linearizable", "local-reads", "eventual", "convergent"},
	"set":     {"linearizable", "local-reads", "eventual", "convergent"},
	"counter": {"linearizable", "local-reads", "eventual", "convergent"},
	"queue":   {"linearizable", "total-queue"},
}

// chance draws the values of a subject. Rapid's own generators prefer the ends of a range so strongly that the values
// in between would seldom meet each other, and the meetings are what this test is for.
type chance struct{ *rapid.T }

// below returns a number from 0 to n-1. Shrinking leads to 0.
func (c chance) below(n int, label string) int {
	return rapid.Custom(func(t *rapid.T) (number int) {
		for range 10 {
			number *= 2
			if rapid.Bool().Draw(t, "") {
				number++
			}
		}
		return number * n / 1024
	}).Draw(c.T, label)
}

func oneOf[T any](c chance, label string, values ...T) T { return values[c.below(len(values), label)] }

// drawSubject draws a subject for a machine, or for a whole program.
func drawSubject(c chance, isProgram bool) *subject {
	s := new(subject)
	s.Model = oneOf(c, "model", "kv", "kv", "log", "set", "counter", "queue")
	s.Mistake = oneOf(c, "mistake", truth.Correct, truth.FlushesLate, truth.FlushesLate, truth.ReadsStale,
		truth.ReadsStale, truth.Forgets, truth.Forgets, truth.Exits, truth.RecoversSlowly, truth.DropsOne,
		truth.Damages)
	if s.Mistake == truth.Damages {
		s.Model = "kv"
	}
	if c.below(25, "never recovers") == 24 { // seldom, since its clients retry for minutes
		s.Mistake = truth.NeverRecovers
	}
	s.After = oneOf(c, "after", truth.Always, truth.Always, truth.Provoked, truth.Network, truth.Pause, truth.Crash,
		truth.PowerLoss, truth.DiskError)
	s.Provokes = s.After == truth.Provoked || oneOf(c, "provokes", false, true)
	s.Judge = oneOf(c, "judge", "own", "own", "own", "wrapped", "borrowed")
	s.Known = oneOf(c, "known", "none", "none", "none", "none", "unrelated", "exit", "exit", "all", "all by detail",
		"all by condition", "power losses")
	s.Assumes = oneOf(c, "assumes", 0, 0, 0, 0, nemesis.TakesProcesses, nemesis.TakesUnsynced, nemesis.TakesDiskSuccess,
		nemesis.TakesRunning|nemesis.TakesRate, nemesis.TakesDelivery, nemesis.TakesCause)
	s.SafetyOnly = c.below(12, "safety only") == 11
	s.Sizes = oneOf(c, "sizes", []int{1}, []int{3}, []int{3}, []int{2, 5})
	s.Startup = oneOf(c, "startup", 0, 0, 0, time.Second, 5*time.Second, 30*time.Second)
	if c.below(40, "longest startup") == 39 {
		s.Startup = 30 * time.Minute
	}
	s.TimeScale = oneOf(c, "time scale", 0, 0, 0, 0, 0, 1, 2, 8)
	s.UsesRedis = isProgram && oneOf(c, "redis", false, true)
	if s.Mistake == truth.RecoversSlowly && s.After == truth.Always {
		s.After = truth.Crash // the tenth request can come long after the last fault, and an outage then is a bug
	}
	if s.Mistake == truth.FlushesLate && oneOf(c, "from the start", true, false) {
		s.After = truth.Always
	}
	s.drawWorkload(c)
	if oneOf(c, "fitted", false, true) {
		s.fitPromises(c)
	}
	if oneOf(c, "scripted", false, true) {
		s.Script = s.drawScript(c)
	}
	s.Pick = c.below(1024, "scenario")
	s.Seeds.First = uint64(1 + c.below(1000, "seed"))
	s.Seeds.Last = s.Seeds.First + 1
	if isProgram {
		s.drawWording(c)
	}
	s.drawDeclarations(c, isProgram)
	if isProgram && slices.Max(s.Sizes) > 1 {
		s.drawFollowers(c)
	}
	if isProgram {
		s.drawStops(c)
		s.drawLeaders(c)
	}
	return s
}

// rejoining is the script in which the operator removes a server, and adds it again.
const rejoining = "1s provoke n2 remove\n3s provoke n2 add\n"

// drawFollowers draws the behaviour of the servers of a whole program other than the first.
func (s *subject) drawFollowers(c chance) {
	s.Forwards = oneOf(c, "forwards", false, true)
	s.Copies = oneOf(c, "copies", false, true)
	s.ReadsCopy = s.Copies && s.Model == "kv" && s.Workload.Level != "linearizable" && s.Judge != "borrowed"

	switch {
	case s.ReadsCopy:
		s.CopyMistake = oneOf(c, "copy mistake", "", truth.Quotes)
	case s.Copies && s.ChangesMembers && s.Sizes[0] == 3 && oneOf(c, "rejoins", true, false):
		s.CopyMistake = oneOf(c, "copy mistake", "", truth.NeverRejoins)
		s.Script = rejoining
	}
}

// drawDeclarations draws the positions and the redelivery that a workload may declare, and the membership changes.
func (s *subject) drawDeclarations(c chance, isProgram bool) {
	w := &s.Workload
	if !isProgram && (s.Model == "log" || s.Model == "queue") {
		s.GivesPositions = oneOf(c, "positions", false, true)
		w.UniquePositions = s.GivesPositions
	}
	if w.Level == "total-queue" { // the store never redelivers, so an unanswered dequeue may break this claim
		w.Redelivers = oneOf(c, "redelivers", false, true)
	}
	// A removed server stops its heartbeats, which the store would take for a fault of the network.
	if isProgram && slices.Max(s.Sizes) >= 3 && s.After != truth.Network {
		s.ChangesMembers = oneOf(c, "changes members", false, true)
	}
}

// drawWording draws the replies of a whole program whose clients learn them.
func (s *subject) drawWording(c chance) {
	s.ErrorStatus = oneOf(c, "error status", 0, 500, 500, 200, 200)
	if s.Model == "kv" {
		s.Absent = oneOf(c, "absent", "", "404 not found", "500 not found", "500")
	}
	s.Rewords = oneOf(c, "rewords", false, true)
	s.HasAnswered = oneOf(c, "has answered", false, false, true)
	if s.ErrorStatus == 200 && !s.HasAnswered { // without the answer, no run of several servers has a verdict
		s.HasAnswered = oneOf(c, "answers after all", true, false)
	}
}

// drawWorkload draws a level, or promises that weaken from one class to the next.
func (s *subject) drawWorkload(c chance) {
	ladder := levels[s.Model]
	rank := min(len(ladder)-1, oneOf(c, "level", 0, 0, 0, 0, 1, 2, 3))
	w := &s.Workload
	w.Model = s.Model
	w.Level = ladder[rank]
	w.PerClient = oneOf(c, "per client", []int{12}, []int{12}, []int{12}, nil)
	w.Keys = oneOf(c, "keys", nil, nil, []int{1}, []int{3, 20})
	if s.Model == "kv" {
		w.Operations = oneOf(c, "operations", nil, nil, []string{"read", "write", "write", "delete"})
	}
	var p services.Promise
	for promises := oneOf(c, "promises", 0, 1, 2, 2, 2); promises > 0 && p.UpTo < services.DiskErrors; promises-- {
		p.UpTo += services.Class(1 + c.below(int(services.DiskErrors-p.UpTo), "class"))
		if promises == 1 && oneOf(c, "covers all", true, false) {
			p.UpTo = services.DiskErrors
		}
		p.Level = ladder[rank]
		switch {
		case p.Level == "convergent":
			p.MayLose = 0
			p.DirtyReads = false
		case p.UpTo >= services.Crashes && s.Model != "queue":
			p.MayLose = max(p.MayLose, oneOf(c, "may lose", 0, 0, 0, time.Microsecond, lateFlush, lateFlush, lateFlush,
				10*time.Minute))
			p.DirtyReads = p.DirtyReads || c.below(6, "dirty reads") == 5
		}
		w.Promises = append(w.Promises, p)
		rank = min(len(ladder)-1, rank+oneOf(c, "weaker", 0, 1, 1, 2))
	}
}

// fitPromises replaces the promises by two that meet next to the store's trigger. The second allows the mistake, and
// the first does not. Verdicts go wrong at such borders, which independent draws seldom hit.
func (s *subject) fitPromises(c chance) {
	ladder := levels[s.Model]
	weak := services.Promise{UpTo: services.DiskErrors, Level: ladder[len(ladder)-1]}
	border := triggerClasses[s.After]
	switch {
	case s.Mistake == truth.ReadsStale:
		weak.Level = ladder[1]
	case s.Mistake == truth.FlushesLate && s.Model != "queue":
		weak.Level = ladder[0]
		weak.MayLose = lateFlush
		border = max(border, services.Crashes)
	}
	border -= services.Class(oneOf(c, "allowed", 1, 0))
	s.Workload.Level = ladder[0]
	s.Workload.Promises = nil
	if border >= services.NoFaults {
		s.Workload.Promises = []services.Promise{{UpTo: border}}
	}
	if border < services.DiskErrors {
		s.Workload.Promises = append(s.Workload.Promises, weak)
	}
}

// lateFlush is a MayLose that suffices for the mistake FlushesLate.
const lateFlush = 6 * truth.Tick

// episodes holds for each trigger the faults that can cause it, each with the fault that ends it.
var episodes = map[truth.Trigger][][2]string{
	truth.Provoked: {{"provoke n1 snapshot"}},
	truth.Network: {{"isolate n1", "heal"}, {"cut n1 -> all", "heal"}, {"cut n1", "heal"},
		{"rule drop * from n1 to * for 5s"}},
	truth.Pause:     {{"pause n1", "resume all"}, {"pause all", "resume all"}},
	truth.Crash:     {{"crash n1", "restart n1"}},
	truth.PowerLoss: {{"crash all losing 100%", "recover"}, {"crash n1 losing 50% tearing 10%", "recover"}},
	truth.DiskError: {{"disk n1 sync-error 100%", "recover"}, {"disk n1 write-error 50%", "recover"}},
}

// dependencyEpisodes holds the faults that keep the first server from saving its data in Redis.
var dependencyEpisodes = [][2]string{{"cut n1 -> d1", "heal"}, {"cut d1", "heal"}, {"pause d1", "resume d1"},
	{"blackhole n1 -> d1", "blackhole n1 -> d1 off"}, {"rule drop * from n1 to d1 for 5s"}}

// idleFault never fails a call, and so must excuse nothing. The scripts that begin late have it.
const idleFault = "disk n1 capacity 1000000000"

// scriptLength is the time at which every script has ended.
const scriptLength = 24 * time.Second

// drawScript draws one or two episodes, mostly with the store's trigger among them. The default scenarios mix so many
// faults that few of their runs stay within a mild class.
func (s *subject) drawScript(c chance) string {
	triggers := []truth.Trigger{truth.Network, truth.Network, truth.Network, truth.Pause, truth.Crash, truth.PowerLoss,
		truth.DiskError}
	if s.Provokes {
		triggers = append(triggers, truth.Provoked)
	}
	chosen := []truth.Trigger{s.After}
	if s.After == truth.Always {
		chosen[0] = oneOf(c, "first episode", triggers...)
	}
	if s.Mistake == truth.FlushesLate { // which only a crash reveals
		chosen = append(chosen, oneOf(c, "second episode", truth.Crash, truth.PowerLoss))
	} else if oneOf(c, "two episodes", false, false, true) {
		chosen = append(chosen, oneOf(c, "second episode", triggers...))
	}
	var script strings.Builder
	at := oneOf(c, "begin", 5*time.Second, time.Second, 8*time.Second)
	if at > 5*time.Second {
		fmt.Fprintln(&script, at, idleFault)
	}
	for i, trigger := range chosen {
		episode := oneOf(c, "episode", episodes[trigger]...)
		if s.UsesRedis && i == 0 && s.After == truth.Always && oneOf(c, "hits the dependency", false, true) {
			episode = oneOf(c, "episode", dependencyEpisodes...)
		}
		fmt.Fprintln(&script, at, episode[0])
		at += oneOf(c, "length", 5*time.Second, 5*time.Second, 200*time.Millisecond)
		if episode[1] != "" && (i == len(chosen)-1 || oneOf(c, "ends", true, false)) {
			fmt.Fprintln(&script, at, episode[1])
		}
		at += oneOf(c, "gap", 2*time.Second, 10*time.Millisecond)
	}
	fmt.Fprintln(&script, at, "recover")
	return script.String()
}

// knownFindings returns the findings that s.Known names. exitID is the ID of the store's exit.
func (s *subject) knownFindings(exitID string) (known []scenarios.KnownFinding) {
	var wide scenarios.KnownFinding
	switch s.Known {
	case "none":
		return nil
	case "exit":
		return []scenarios.KnownFinding{{ID: exitID, Detail: truth.LogExit, Reason: "the exit"}}
	case "unrelated":
		wide.Detail = "words of another bug"
	case "all by detail":
		wide.Detail = " "
	case "all by condition":
		wide.If = func(*scenarios.Report, *violation) bool { return true }
	case "power losses":
		wide.Takes = nemesis.TakesUnsynced
	}
	wide.Reason = "wrong answers"
	wide.ID = "linearizability"
	known = append(known, wide)
	for _, level := range levels[s.Model][1:] {
		wide.ID = "level:" + level
		known = append(known, wide)
	}
	return known
}

// claim returns the promise for a class of faults. It returns false if the test promises nothing for that class.
func (s *subject) claim(class services.Class) (services.Promise, bool) {
	w := &s.Workload
	if s.Judge == "borrowed" {
		return services.Promise{Level: "linearizable"}, true
	}
	if len(w.Promises) == 0 {
		return services.Promise{Level: w.Level}, true
	}
	at := slices.IndexFunc(w.Promises, func(p services.Promise) bool { return p.UpTo >= class })
	if at < 0 {
		return services.Promise{}, false
	}
	p := w.Promises[at]
	p.Level = cmp.Or(p.Level, w.Level)
	return p, true
}
