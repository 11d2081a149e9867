// Package waypast writes the end of a report: the ways in which a hunt gets past the violation, and can find the next
// one. The way that keeps the most checks comes first. For a wrong answer that is a weaker promise, and for a panic the
// assumption or the settings that leave out what it needs. A known finding is offered only if it cannot hide the judge
// of the answers.
package waypast

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/faults/extreme"
	"schism/scenarios/tool/inflight"
)

// Text returns the lines for the failing run r. If r is the result of shrinking, shrunk is the guard of its case, and
// original is the run from which it was shrunk. Otherwise shrunk is nil, and original is r. The first way past the
// violation is apart from the others, since a summary shows only that one. Both are "" if there is no way.
func Text(r, original *harness.Report, shrunk *harness.Guard) (first, others string) {
	var needs needs
	if shrunk != nil {
		needs = needsOf(r, original, shrunk.Aborted)
	}
	findings := findingsOf(r, original, needs)
	var ways []way
	switch {
	case findings == nil, r.Scenario.System.Protocol.Deployment.FromFlags:
		return "", ""
	case harness.BrokenRuleOf(r) != nil:
		ways = append([]way{listingOfRules(findings, shrunk)}, avoiding(r, needs)...)
	case slices.ContainsFunc(findings, isWrongAnswer):
		ways = pastWrongAnswer(r, original, needs)
	case slices.ContainsFunc(findings, isWide):
		ways = append([]way{listing(findings, shrunk)}, avoiding(r, needs)...)
	default:
		ways = append(avoiding(r, needs), listing(findings, shrunk))
	}
	ways = append(pastExtremes(r, needs), ways...)
	// The final reads of whole programs have already waited for as long as any bound could make them.
	hasWaited := r.Scenario.System.Protocol.Goroutines
	if r.Scenario.System.Bounds.Converge == 0 && !hasWaited && slices.ContainsFunc(findings, isDivergence) {
		ways = slices.Insert(ways, 0, way{"if the servers may need more than a minute to converge:",
			"  system.Bounds.Converge = 3 * time.Minute"})
	}
	// The harness refuses SafetyOnly for a system whose final states it must compare.
	if strings.HasPrefix(r.ID(), "liveness-") && r.ID() != "liveness-write" && r.Scenario.System.Eventual.State == nil {
		ways = append(ways, way{"if the system need not recover, turn off that check and the final reads:",
			"  " + promise.SafetyOnlyLine})
	}
	const margin = "\n         "
	for i, w := range ways {
		if i == 0 {
			first = "past it  " + strings.Join(w, margin) + "\n"
		} else {
			others += margin[1:] + "or " + strings.Join(w, margin) + "\n"
		}
	}
	return first, others
}

// A way is one way past a violation. Its first line is a sentence, which "or" may precede.
type way []string

// pastExtremes returns the ways past an extreme condition for which the system documents a limit. They give no line to
// paste, since only that documentation has its value.
func pastExtremes(r *harness.Report, n needs) (ways []way) {
	if !harness.DrawsExtremes(r.Scenario) {
		return nil
	}
	if size := harness.LargeWriteOf(r); size > 0 {
		ways = append(ways, way{fmt.Sprintf("if its documentation rules out a value of %d bytes, state the limit in "+
			"Workload.MaxValueSize", size)})
	}
	survivesExits := r.Scenario.System.Assumes&nemesis.TakesProcesses == 0
	if strings.HasPrefix(r.ID(), "exit:") && mayBeWatchdog(r.Schedule, n) && survivesExits {
		ways = append(ways, way{"if a documented watchdog ends a slow server, match its message with Log.Exits"})
	}
	return ways
}

// mayBeWatchdog reports whether slowness alone can explain an exit under a schedule. After a crash or a disk fault, a
// start may as well fail on a file that the slowness has left half written.
func mayBeWatchdog(s nemesis.Schedule, n needs) bool {
	const damaging = nemesis.TakesProcesses | nemesis.TakesUnsynced | nemesis.TakesDurable | nemesis.TakesDiskSuccess
	return n.takes&extreme.Takes != 0 && s.Takes()&damaging == 0
}

// isWrongAnswer reports whether k is about the judge of the answers. Such a finding would hide every lost update,
// unless it names the line of a hang.
func isWrongAnswer(k harness.KnownFinding) bool { return promise.IsWrongAnswer(k.ID) && k.Source == "" }

// pastWrongAnswer returns the ways past a wrong answer. A ready workload needs no assumption, since its promises keep
// the faults in the hunt, and only ask less of the system under them.
func pastWrongAnswer(r, original *harness.Report, n needs) []way {
	if r.Scenario.System.Protocol.Deployment.IsReplicated { // it takes no workload
		return avoiding(r, n)
	}
	if harness.ReadyRunOf(r) == nil {
		return append(avoiding(r, n), way{"if the system promises less, give it a services.Workload, whose levels " +
			"the subcommand survey measures"})
	}
	if w := harness.ReadyRunOf(r).Workload; w.ShowsRefusedUpdate(r.History) {
		return []way{promise.RefusalAdvice()}
	}
	survey := way{"only if its documentation promises less, state that in Workload.Promises; a survey shows the gap"}
	if start := cmp.Or(r.Command, original.Command, inflight.Schism()); start != "" {
		survey = append(survey, "  "+start+" survey "+path.Dir(r.Scenario.Name))
	}
	return append([]way{survey}, n.withoutSettings(&r.Scenario.System.Protocol, n.takes == 0)...)
}

// listing returns the way that lists the findings as known.
func listing(findings []harness.KnownFinding, shrunk *harness.Guard) way {
	lines := way{"to hunt on until the bug is fixed, list it in your table of scenarios:"}
	var literals []string
	for _, k := range findings {
		literals = append(literals, literal(k))
	}
	for _, line := range promise.KnownLines(literals) {
		lines = append(lines, "  "+line)
	}
	if i := slices.IndexFunc(findings, isWide); i >= 0 {
		lines = append(lines, warning(findings[i], shrunk))
	}
	return lines
}

// listingOfRules is like listing for a run that breaks rules of Raft. It leaves out the wrong answers of the run.
func listingOfRules(findings []harness.KnownFinding, shrunk *harness.Guard) way {
	lines := listing(slices.DeleteFunc(slices.Clone(findings), isWrongAnswer), shrunk)
	return append(lines, "a run still fails if the bug breaks another rule in it, or gives a client a wrong answer")
}

// avoiding returns the ways that leave out the faults or the settings that the violation of r needs.
func avoiding(r *harness.Report, n needs) []way {
	if promised := r.Scenario.System.Availability.MayBeDown; r.ID() == "liveness-write" && promised > 0 {
		// The promise takes servers down by any fault that the system allows, so no single assumption avoids that.
		return []way{{"promise less, before the call of scenarios.Usual:",
			fmt.Sprintf("  system.Availability.MayBeDown = %d", promised-1)}}
	}
	for _, e := range n.faults { // no assumption leaves out an operator's request
		if request, ok := r.Scenario.System.Protocol.Deployment.Operator.Of(e.Do); ok {
			return []way{{fmt.Sprintf("leave the request %q out of Cluster.Operator", request.Name),
				"writes lost only after that request then go unnoticed"}}
		}
	}
	ways := n.withoutFaults()
	if n.mayNeedOnlyRestart(r) {
		ways[0] = append(ways[0], "other faults restart servers too; if the system need not survive any restart:",
			"  "+promise.AssumeLine(nemesis.TakesProcesses))
	}
	return append(ways, n.withoutSettings(&r.Scenario.System.Protocol, ways == nil)...)
}

// isDivergence reports whether k is about final reads that still differed when their time was over, without a
// hang.
func isDivergence(k harness.KnownFinding) bool {
	return strings.HasPrefix(k.ID, "level:") && k.Subkind == "diverged" && k.Source == ""
}

// warning returns the sentence about a finding that hides other bugs.
func warning(k harness.KnownFinding, shrunk *harness.Guard) string {
	if k.Source != "" {
		return "this hides every other hang at that line"
	}
	text := "this hides every other " + k.ID
	if k.Subkind != "" {
		text += " of this subkind"
	}
	switch {
	case k.Takes != 0 || k.Settings != nil:
		return text + " in such runs; Marks can narrow it"
	case shrunk == nil:
		return text + "; the report of the shrunk run can narrow it"
	case shrunk.Aborted:
		return text + "; shrinking the case further can narrow it"
	}
	return text + "; Marks can narrow it"
}

// needs holds the faults and the settings of a shrunk run.
type needs struct {
	// takes is what the faults take in both the shrunk run and the original one.
	takes nemesis.Takes
	// faults is the schedule of the shrunk run, without the entries that only end a fault.
	faults nemesis.Schedule
	// settings lists those that the shrinker could not reset, apart from the ones in timing.
	settings, timing []harness.Setting
	// isGuess is set if the shrinker had no time to remove most of the faults, so that any of them may be needless.
	isGuess bool
}

// SettingsLeft returns the settings that the shrunk run r may need: those of its original which differ from their
// defaults, and which shrinking has left. It omits those that the shrinker has set itself.
func SettingsLeft(r, original *harness.Report) []harness.Setting {
	return slices.DeleteFunc(slices.Clone(r.Settings), func(s harness.Setting) bool {
		return s == s.Usual() || !slices.Contains(original.Settings, s) || steersSearch(s)
	})
}

// steersSearch reports whether a setting belongs to the workload or to the aim of the faults. A bug of the system does
// not depend on those, and a user who left them out would only weaken the hunt.
func steersSearch(s harness.Setting) bool {
	group, _, isGrouped := strings.Cut(s.Name, ".")
	return isGrouped && slices.Contains([]string{"workload", "clients", "leader"}, group)
}

// fewFaults is the greatest number of faults of a shrunk run that all count as needed. A run with more has mostly kept
// some for their effect on its timing, and a finding that required all of them would match hardly any other run.
const fewFaults = 3

func needsOf(r, original *harness.Report, isAborted bool) needs {
	n := needs{takes: r.Schedule.Takes() & original.Schedule.Takes()}
	n.faults = slices.DeleteFunc(slices.Clone(r.Schedule), func(e nemesis.Entry) bool { return e.Do.Takes() == 0 })
	if len(n.faults) > fewFaults {
		n.takes = rarest(n.takes)
		n.isGuess = isAborted
	}
	if isAborted { // the shrinker may not have tried to reset any setting
		return n
	}
	for _, s := range SettingsLeft(r, original) {
		switch {
		case r.Scenario.System.Protocol.Deployment.Timing.Has(s.Name):
			n.timing = append(n.timing, s)
		default:
			n.settings = append(n.settings, s)
		}
	}
	return n
}

// byRarity orders the assumptions, so that the first one that a run violates leaves out the fewest other faults. For
// example, a power loss takes both TakesUnsynced and TakesProcesses, and the former keeps plain crashes in the hunt.
var byRarity = []nemesis.Takes{
	nemesis.TakesDurable, nemesis.TakesDiskSuccess, nemesis.TakesSteps, nemesis.TakesRunning, nemesis.TakesRate,
	nemesis.TakesWall, nemesis.TakesOnce, nemesis.TakesCause, nemesis.TakesUnsynced, nemesis.TakesDiskSpeed,
	nemesis.TakesOrder, nemesis.TakesStreams, nemesis.TakesSpeed, nemesis.TakesLatency, nemesis.TakesProcesses,
	nemesis.TakesDelivery,
}

// rarest returns the first element of byRarity that t has, or 0.
func rarest(t nemesis.Takes) nemesis.Takes {
	for _, takes := range byRarity {
		if t&takes != 0 {
			return takes
		}
	}
	return 0
}

// withoutFaults returns the way with the assumption that leaves out the needed faults, or nil if there are none.
func (n needs) withoutFaults() []way {
	takes := rarest(n.takes)
	if takes == 0 {
		return nil
	}
	fault := n.faults[slices.IndexFunc(n.faults, func(e nemesis.Entry) bool { return e.Do.Takes()&takes != 0 })]
	lines := way{fmt.Sprintf("leave out faults like %q, before the call of scenarios.Usual:", fault.Do),
		"  " + promise.AssumeLine(takes)}
	if n.isGuess {
		lines = append(lines, "but shrinking has ended too early to show that the violation needs such a fault")
	}
	return []way{lines}
}

// withoutSettings returns the ways that leave out the needed settings. Those of the timing count only if the violation
// needs nothing else.
func (n needs) withoutSettings(p *harness.Protocol, needsNoFault bool) (ways []way) {
	settings := n.settings
	if needsNoFault && settings == nil {
		settings = n.timing
	}
	var names, values []string
	for _, s := range settings {
		advice := fmt.Sprintf("leave the value %s out of the scenarios.Pick of %q", s.Value, s.Name)
		if p.Deployment.IsReplicated { // the Pick is ours
			advice = fmt.Sprintf("use the scenario's WithSetting(%q, %q)", s.Name, s.Usual().Value)
		}
		ways = append(ways, way{advice})
		names = append(names, s.Name)
		values = append(values, s.Usual().Value)
	}
	if !p.Goroutines || settings == nil {
		return ways
	}
	return []way{{"leave out the settings that it may need, in the programs.Cluster:",
		"  " + promise.SettingsLine(names, values)}}
}

// mayNeedOnlyRestart reports whether the fault that withoutFaults leaves out may matter only because it has restarted a
// program, as disk errors and signals do. A hunt without that fault would then fail alike after a plain crash.
func (n needs) mayNeedOnlyRestart(r *harness.Report) bool {
	const restarting = nemesis.TakesDiskSuccess | nemesis.TakesCause
	return r.Scenario.System.Protocol.Goroutines && r.Restarts > 0 && rarest(n.takes)&restarting != 0
}
