package harness

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/sim/printable"
)

// maxMoments is the greatest number of events in the timeline of a story. If there are more, the middle is left out.
const maxMoments = 60

// eventsWidth is the number of columns for the events of a story, unless a terminal has another width.
const eventsWidth = 120

// minLabel is the least width of the column of labels.
const minLabel = 15

// WriteStory writes the story of the run for people: the faults and the leaders in order, the outcomes of the
// operations, and at last the verdict. For a failing run it adds the events that led to the violation, the report that
// a test would print, and [Report.WayPast]. It repeats such a run to find its [Report.Causes].
//
// If Report.Brief is set and a forced member list is to blame, the story has only a short timeline and one violation.
func (r *Report) WriteStory(w io.Writer) error {
	if r.Brief && r.hasKnownCause() {
		_, err := io.WriteString(w, r.storyOfKnownCause(r.Causes()))
		return err
	}

	causes := r.Causes().Within(r.Columns)
	failure := BriefOf(r, causes)
	if len(r.Violations) > 0 {
		failure.Command = r.replayCommand()
	}
	parts := storyParts{title: r.title(), happened: r.timeline(), after: failure.String(), causes: causes}
	if failure.Headline != "" { // the report stands near the end, where a terminal shows it
		parts.title += "\nfailure " + failure.Headline + "; the report follows the timeline"
	}
	if r.needsWayPast() {
		parts.wayPast = r.WayPast(r.repeatOriginal())
	}
	if causes != nil && (r.Scenario.System.Timeline == nil || !r.Brief) { // a short timeline consists of the causes
		parts.happened = strings.TrimPrefix(parts.happened+"\n"+r.events(causes), "\n")
	}
	parts.heading = r.shownName()
	_, err := io.WriteString(w, r.tell(parts))
	return err
}

// replayCommand returns the command that repeats the run, "" if none is known.
func (r *Report) replayCommand() string {
	if r.Replay != "" || !r.Seeded {
		return r.Replay
	}

	flags := r.Scenario.changes.CommandSuffix()
	if r.isPast {
		flags += " --past-violations"
	}
	return fmt.Sprintf("%s run %s --seed %d%s", cmp.Or(r.Command, "go run ./cmd/schism"), r.Scenario.Name, r.Seed,
		flags)
}

// events returns the causes of the violation under a heading. Only a shrunk run is known to need its faults.
func (r *Report) events(causes *Slice) string {
	fitted := *causes
	fitted.Width = cmp.Or(causes.Width, eventsWidth)
	causes = fitted.Within(r.Columns)
	if r.shrunkGuard() != nil {
		return "needed\n" + causes.String()
	}
	return "events   of a run that was not shrunk: the violation may not need all of them\n" + causes.String()
}

// Story returns the text that WriteStory writes, without the causes, the command and the ways past a violation.
func (r *Report) Story() string {
	return r.Tell(r.timeline())
}

// Tell returns the story of the run, with happened in the place of the timeline. It replaces unprintable characters,
// which the messages and reports of a hosted system may contain. Tell is exported for schism's own packages only.
func (r *Report) Tell(happened string) string {
	return r.tell(storyParts{before: r.Opening(nil), happened: happened})
}

// Explained returns the story of the run, with the causes of its violation in the place of the timeline.
func (r *Report) Explained(causes *Slice) string {
	return r.tell(storyParts{before: r.Opening(causes), happened: causes.String(), causes: causes})
}

// storyParts holds the parts in which the forms of a story differ. Each may be empty.
type storyParts struct {
	// happened is the timeline, or its substitute. The violations stand either before or after it.
	before, happened, after string
	// heading replaces the name of the run in the first line, and title the Doc of the scenario in the second.
	heading, title string
	// wayPast is the result of [Report.WayPast].
	wayPast string
	// causes gives the width of the text.
	causes *Slice
	// omitsGuide leaves out the notation and the advice.
	omitsGuide bool
}

// tell returns a story with the given parts.
func (r *Report) tell(parts storyParts) string {
	var b strings.Builder
	s := r.Scenario
	fmt.Fprintf(&b, "%s\n%s\n", r.firstLine(cmp.Or(parts.heading, r.heading())), cmp.Or(parts.title, s.Doc))
	b.WriteString(parts.before)
	opening := parts.before + parts.after
	happened := parts.happened
	for _, setting := range r.unusualSettings() {
		fmt.Fprintf(&b, "setting %s\n", setting)
		if opening != "" { // the notation explains the settings of a failure
			opening += "setting " + setting + "\n"
		}
	}
	for _, text := range r.Notices {
		fmt.Fprintf(&b, "notice  %s\n", text)
	}
	b.WriteByte('\n')
	if happened != "" {
		b.WriteString(happened + "\n")
	}
	short := s.System.Timeline != nil
	if guide := r.guide(opening+happened, parts); guide != "" && (!short || opening != "") {
		b.WriteString(guide + "\n")
	}
	r.writeResults(&b, short)
	if parts.wayPast != "" {
		b.WriteString("\n" + parts.wayPast)
	}
	b.WriteString("\n" + r.verdictLine() + "\n")
	return printable.Text(b.String())
}

// guide returns the notation of text, then parts.after, and then the advice for the first violation.
func (r *Report) guide(text string, parts storyParts) string {
	if parts.omitsGuide {
		return parts.after
	}

	legend := parts.causes.Wrap(r.Scenario.System.Protocol.Guide(text))
	if legend != "" && parts.after != "" {
		legend += "\n"
	}
	return legend + parts.after
}

// writeResults writes the outcomes of the operations, and the results of the checks. A short story has fewer of both.
func (r *Report) writeResults(b *strings.Builder, short bool) {
	width := minLabel
	for _, j := range r.Judgements {
		if !r.Brief || j.Verdict != checker.Valid || j.isOfLinearizability() {
			width = max(width, len(j.Name))
		}
	}
	if !short {
		r.writeOutcomes(b, width)
		r.writeObligations(b, width)
	} else if len(r.History) == 0 {
		fmt.Fprintf(b, "  %-*s none, so no answer was judged\n", width, "operations")
	}
	b.WriteString(ServiceLines(r, width))
	r.writeMissed(b, width)
	r.writeLeaderless(b, width)
	if r.survivors != nil && len(r.Violations) == 0 {
		fmt.Fprintf(b, "  %-*s %s\n", width, "declared state", r.survivors.Sentence())
	}
	if r.SplitBrain != "" {
		fmt.Fprintf(b, "  %-*s %s\n", width, "split-brain", r.SplitBrain)
	}
	r.writeRules(b, width)
	for _, off := range r.ChecksOff {
		// A user's system lacks many optional checks, which the summary of a hunt lists once.
		if off == insideOff || r.Scenario.System.Protocol.Deployment.IsBuiltIn {
			fmt.Fprintf(b, "  %-*s %s\n", width, "not checked", off)
		}
	}
	passed := 0
	for _, j := range r.Judgements {
		switch valid := j.Verdict == checker.Valid; {
		case valid && short && !j.isOfLinearizability():
		case valid && r.Brief && !j.isOfLinearizability():
			passed++
		case r.Brief && j.Verdict == checker.Invalid: // the line of the violation has the reason
			if j.Explanation != "" {
				fmt.Fprintf(b, "  %-*s %s:\n%s", width, j.Name, j.Verdict, Indent(j.Explanation))
			}
		default:
			fmt.Fprintf(b, "  %-*s %s\n", width, j.Name, r.resultText(&j))
			if !valid && j.Explanation != "" {
				b.WriteString(Indent(j.Explanation))
			}
		}
	}
	label := "checks"
	if passed > 0 {
		if passed < len(r.Judgements) || r.SplitBrain != "" {
			label = "other checks"
		}
		fmt.Fprintf(b, "  %-*s %d passed; --details lists them\n", width, label, passed)
	}
}

// timeline returns the events of the story, one a line.
func (r *Report) timeline() string {
	m := r.Moments
	limit := r.momentLimit()
	if len(m) <= limit || r.of.isShortAndHandwritten() && len(m) <= maxShownMoments {
		return momentLines(m)
	}

	half := limit / 2
	middle := m[half : len(m)-half]
	gap := leftOut(middle)
	if i := r.largeCallIn(middle); i >= 0 {
		gap = leftOut(middle[:i]) + momentLines(middle[i:i+1]) + leftOut(middle[i+1:])
	}
	return momentLines(m[:half]) + gap + momentLines(m[len(m)-half:])
}

// leftOut returns the line of a timeline that stands for the given moments, or "" if there are none.
func leftOut(moments []TimelineEvent) string {
	if len(moments) == 0 {
		return ""
	}
	return fmt.Sprintf("  … %s left out …\n", printable.Count(len(moments), "moment"))
}

// momentLines returns a line of a timeline for each moment.
func momentLines(moments []TimelineEvent) string {
	var b strings.Builder
	for _, m := range moments {
		fmt.Fprintf(&b, "  t=%-11s %s\n", m.At, m.Text)
	}
	return b.String()
}

// writeOutcomes writes the number of operations by outcome.
func (r *Report) writeOutcomes(b *strings.Builder, width int) {
	ok, failed, unknown := r.Outcomes()
	calls := ok + failed + unknown
	fmt.Fprintf(b, "  %-*s %d: %d ok, %d failed, %d unknown", width, "operations", calls, ok, failed, unknown)
	if len(r.History) > calls {
		fmt.Fprintf(b, "; the history has %d, with the retries after unknown outcomes", len(r.History))
	}
	b.WriteString("\n")
	if r.NotJudged {
		fmt.Fprintf(b, "  %-*s not judged: the system has no Judge\n", width, "answers")
	}
	label := "staleness"
	if text := r.allowedStaleness(); text != "" {
		fmt.Fprintf(b, "  %-*s %s\n", width, label, text)
		label = "by versions"
	}
	if s := checker.StalenessOf(checker.VersionedOps(outputs(r.History))); s.Stale > 0 && !r.Brief {
		fmt.Fprintf(b, "  %-*s %s\n", width, label, s)
	}
}

// writeObligations writes the sum of the obligations, and the first miss of each kind that is not the violation.
func (r *Report) writeObligations(b *strings.Builder, width int) {
	if len(r.Obligations) == 0 {
		return
	}
	var sum checker.Obligations
	for _, o := range r.Obligations {
		sum.Add(o)
	}
	if !r.Brief {
		fmt.Fprintf(b, "  %-*s %s\n", width, "obligations", sum)
	}
	for _, o := range r.Obligations {
		if o.FirstMiss != "" && o.ID != r.ID() {
			fmt.Fprintf(b, "  %-*s %s: %s\n", width, "missed", o.ID, o.FirstMiss)
		}
	}
}

// maxMissed is the number of faults that a story lists as missed, in each of two lists.
const maxMissed = 5

// writeMissed lists the faults of a case that waited for a mark or a state in vain, and those that had no effect. The
// run of a seed has many of both, since its schedule was drawn without any knowledge of the run. Of these, it lists
// only the scripted faults that waited in vain, and the stalls at a named line that no goroutine reached.
func (r *Report) writeMissed(b *strings.Builder, width int) {
	missed := r.inVain()
	if r.Seeded {
		missed = append(r.scripted(missed), r.unreachedLines()...)
	}
	for i, line := range missed {
		missed[i] += r.unchecked(line)
	}
	r.writeAtMost(b, width, "did not happen", missed)
	if r.Seeded {
		return
	}
	missed = nil
	for _, h := range r.Hits {
		if h.Missed != "" {
			missed = append(missed, h.entry+": "+h.Missed+r.unchecked(h.entry))
		}
	}
	r.writeAtMost(b, width, "had no effect", missed)
}

// unreachedLines returns the stalls at a named line that did not happen. It returns none if a violation has cut the run
// short.
func (r *Report) unreachedLines() (lines []string) {
	for _, h := range r.Hits {
		if h.Missed == "" || h.index >= len(r.Schedule) || r.Violation != nil {
			continue
		}
		do, _ := classify.Fault(r.Schedule[h.index].Do)
		if stall, ok := do.(nemesis.StallGoroutine); ok && stall.Stall.At != "" {
			lines = append(lines, h.entry+": "+h.Missed)
		}
	}
	return lines
}

// otherSeeds is the number of further seeds whose schedules must have a fault if it is to count as scripted.
const otherSeeds = 8

// scripted returns those lines of the schedule that the plan has for other seeds, too. A plan is a function, so there
// is no other way to tell its scripted faults from the drawn ones. It returns none if a violation has cut the run
// short, and leaves out the faults that wait for a suspicion, which a correct system never raises.
func (r *Report) scripted(lines []string) []string {
	if len(lines) == 0 || r.Violation != nil {
		return nil
	}
	runner := NewRunner(r.Scenario)
	for i := uint64(1); i <= otherSeeds && len(lines) > 0; i++ {
		schedule := r.Scenario.DrawSchedule(sim.NewSeeded(r.Seed+i), runner.servers, runner.clients)
		lines = slices.DeleteFunc(lines, func(line string) bool {
			return !slices.ContainsFunc(schedule, func(e nemesis.Entry) bool {
				return e.When.Mark != nemesis.MarkFewCopies && e.String() == line
			})
		})
	}
	return lines
}

// writeLeaderless lists the faults that aimed at the leader while there was none.
func (r *Report) writeLeaderless(b *strings.Builder, width int) {
	var lines []string
	standIn := "the first running server"
	if r.drawsLeaders {
		standIn = "a drawn or inferred server"
	}
	for _, h := range r.Hits {
		if h.leaderless {
			lines = append(lines, h.entry+": "+standIn+" stood in for the leader")
		}
	}

	// A program may have a leader that its log does not show, and a machine may show no roles at all.
	label := "no leader"
	if len(lines) > 0 && (r.Leaderless || r.Scenario.System.isWholeProgram()) {
		label = "no leader seen"
	}
	r.writeAtMost(b, width, label, lines)
}

// unchecked returns a remark for the story if a fault in vain has a name that may be wrong: the system does not list
// all names of its kind.
func (r *Report) unchecked(line string) string {
	names := NewRunner(r.Scenario).names(&Case{Scenario: r.Scenario}).Unlisted(line)
	if len(names) == 0 {
		return ""
	}
	return "; not checked: " + strings.Join(names, " and ") + ", since the system does not list all such names"
}

// writeAtMost writes up to maxMissed lines with a label, and the number of the others.
func (r *Report) writeAtMost(b *strings.Builder, width int, label string, lines []string) {
	for _, line := range lines[:min(len(lines), maxMissed)] {
		fmt.Fprintf(b, "  %-*s %s\n", width, label, line)
	}
	if more := len(lines) - maxMissed; more > 0 {
		fmt.Fprintf(b, "  %-*s %s\n", width, label, printable.Count(more, "more fault"))
	}
}

// inVain returns the faults that waited for a mark or a state in vain.
func (r *Report) inVain() []string {
	type fault struct {
		when sim.Trigger
		what string
	}
	applied := make(map[fault]int)
	for _, f := range r.Applied {
		applied[fault{f.When, f.What.String()}]++
	}
	var missed []string
	for _, e := range r.Schedule {
		f := fault{e.When, e.Do.String()}
		if !e.When.Waits() || applied[f] > 0 {
			applied[f]--
			continue
		}
		if do, _ := classify.Fault(e.Do); r.board != nil && r.board.HasCalled(do) {
			continue
		}
		missed = append(missed, e.String())
	}
	return missed
}

// Indent returns s with four spaces before every line. It is exported for schism's own packages only.
func Indent(s string) string {
	return "    " + strings.ReplaceAll(strings.TrimRight(s, "\n"), "\n", "\n    ") + "\n"
}

// String returns the time and the text of the event on one line.
func (m TimelineEvent) String() string { return fmt.Sprintf("%s %s", m.At, m.Text) }

var _ sim.Observer = (*narrator)(nil)
