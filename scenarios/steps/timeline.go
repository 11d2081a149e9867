package steps

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/failure/explain"
	"schism/sim"
	"schism/sim/printable"
)

// maxMoments is the number of lines of a timeline. The last ones matter most.
const maxMoments = 200

// timeline returns the events of a closed run, up to its last step.
func timeline(r *run, report *scenarios.Report) (lines []string) {
	moments := slices.DeleteFunc(report.Moments, func(m harness.TimelineEvent) bool { return m.At > r.live.Now() })
	passages := passagesOf(moments)

	answers := ""
	shown := 0
	for _, p := range slices.Backward(passages) {
		own := p.lines()
		if len(lines)+len(own) > maxMoments {
			break
		}
		lines = append(own, lines...)
		shown += len(p.moments)
	}
	for _, m := range moments[len(moments)-shown:] {
		if m.Kind == harness.MomentAnswer {
			answers += m.Text + "\n"
		}
	}

	if omitted := len(moments) - shown; omitted > 0 {
		lines = slices.Insert(lines, 0, "  … "+printable.Count(omitted, "earlier moment")+" left out …")
	}
	if notation := report.Scenario.System.Protocol.Guide(answers); notation != "" {
		lines = append(lines, strings.TrimSuffix(notation, "\n"))
	}
	return lines
}

// passage is a part of a timeline whose texts repeat with a period, such as a request and its refusal. Most passages
// are a single moment.
type passage struct {
	moments []harness.TimelineEvent
	// period is 0 for a long series of deliveries, as from [Hold.Release], whose texts all differ.
	period int
}

const (
	maxPeriod = 6
	// minRounds is the number of rounds from which merging saves a line.
	minRounds = 3
	// maxDeliveries is the length of the longest series of deliveries that is shown in full.
	maxDeliveries = 10
)

// passagesOf divides a timeline into passages.
func passagesOf(moments []harness.TimelineEvent) (all []passage) {
	for len(moments) > 0 {
		best := passage{moments[:1], 1}
		if count := deliveriesAtStart(moments); count > maxDeliveries {
			best = passage{moments[:count], 0}
		}
		for period := 1; period <= maxPeriod; period++ {
			end := period
			for end < len(moments) && moments[end].Text == moments[end-period].Text {
				end++
			}
			if rounds := end / period; rounds >= minRounds && rounds*period > len(best.moments) {
				best = passage{moments[:rounds*period], period}
			}
		}
		all = append(all, best)
		moments = moments[len(best.moments):]
	}
	return all
}

// deliveriesAtStart counts the first moments that deliver a held message.
func deliveriesAtStart(moments []harness.TimelineEvent) (count int) {
	for count < len(moments) && strings.HasPrefix(moments[count].Text, "deliver ") {
		count++
	}
	return count
}

func lineOf(m harness.TimelineEvent) string { return fmt.Sprintf("  t=%-11s %s", m.At, m.Text) }

// lines returns the first round of p, and one line for the others.
func (p passage) lines() (lines []string) {
	if last := len(p.moments) - 1; p.period == 0 {
		return []string{lineOf(p.moments[0]), fmt.Sprintf("  … %d more deliveries …", last-1), lineOf(p.moments[last])}
	}

	for _, m := range p.moments[:p.period] {
		lines = append(lines, lineOf(m))
	}
	if len(p.moments) == p.period {
		return lines
	}

	subject := "the last line repeats"
	if p.period > 1 {
		subject = fmt.Sprintf("the last %d lines repeat", p.period)
	}
	return append(lines, fmt.Sprintf("  … %s %d times, until t=%s …", subject, len(p.moments)/p.period-1,
		p.moments[len(p.moments)-1].At))
}

// maxForms is the number of messages that are shown after a failed Until.
const maxForms = 12

// lastMessages observes the messages that arrive between two times, and keeps the last one of each form. A form is a
// text without its numbers, so all heartbeats and their answers take two lines, and leave room for a refusal.
type lastMessages struct {
	from, to sim.Time
	// seen is the last event so far. The observer may be shown a run twice.
	seen  uint64
	forms map[string]*messageForm
}

// messageForm holds the last message of a form, and the number of all.
type messageForm struct {
	event uint64
	line  string
	count int
}

var digits = regexp.MustCompile(`0x[[:xdigit:]]+|\d+`)

// Observe implements [sim.Observer].
func (l *lastMessages) Observe(v sim.View, s *sim.StepInfo) error {
	_, isCall := s.Event.Msg.(*calls.Order)
	if s.Event.Kind != sim.Receive || isCall || s.Seq <= l.seen || v.Now() < l.from || v.Now() >= l.to {
		return nil
	}
	l.seen = s.Seq

	text := explain.MessageText(s.Event.Msg)
	form := digits.ReplaceAllString(text, "")
	if l.forms == nil {
		l.forms = map[string]*messageForm{}
	}
	if l.forms[form] == nil {
		l.forms[form] = &messageForm{}
	}
	f := l.forms[form]
	f.event = s.Seq
	f.line = fmt.Sprintf("  t=%-11s %v receives from %v %s", v.Now(), s.Node, s.Event.From, text)
	f.count++
	return nil
}

// lines returns the latest messages in the order of their arrival, or nil if no wait has failed.
func (l *lastMessages) lines() []string {
	switch {
	case l.to == 0:
		return nil
	case len(l.forms) == 0:
		return []string{"no message has arrived during the failed wait"}
	}

	byArrival := func(a, b *messageForm) int { return cmp.Compare(a.event, b.event) }
	forms := slices.SortedFunc(maps.Values(l.forms), byArrival)
	lines := []string{"the last messages of the failed wait, without those that differ only in numbers:"}
	for _, f := range forms[max(0, len(forms)-maxForms):] {
		if f.count > 1 {
			f.line += fmt.Sprintf(" (%d of this form)", f.count)
		}
		lines = append(lines, f.line)
	}
	return lines
}
