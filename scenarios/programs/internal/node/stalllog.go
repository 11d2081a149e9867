package node

import (
	"fmt"
	"time"

	"schism/sim"
	"schism/sim/lazyregexp"
)

// This file says what a server keeps logging while its cluster makes no progress. That needs no knowledge of the
// protocol, and often names the cause, such as "skip change view".

// loggedLine is a line of a log, with the time of the world.
type loggedLine struct {
	text string
	at   sim.Time
}

// A process keeps its last recentLines lines, and a run the first calmLines of its servers before any fault.
const recentLines, calmLines = 64, 512

// remember keeps a line for [process.LogDuring].
func (p *process) remember(text string) {
	v := p.host.View()
	line := loggedLine{text, v.Now()}
	if len(p.recent) == 2*recentLines {
		p.recent = append(p.recent[:0], p.recent[recentLines:]...)
	}
	p.recent = append(p.recent, line)
	if len(v.Applied()) == 0 && len(p.run.calmLog) < calmLines && !p.id.IsClient() {
		p.run.calmLog = append(p.run.calmLog, line)
	}
}

// wordWithDigit matches a number, a time or an ID in a line of a log.
var wordWithDigit = lazyregexp.New(`\w*\d[\w.:]*`)

// statementOf returns the part of a line that does not change between the calls of its statement.
func statementOf(line string) string { return wordWithDigit.ReplaceAllString(line, "#") }

// LogDuring implements [programio.StallLogger]. It leaves out a statement that was about as frequent before the faults.
func (p *process) LogDuring(since sim.Time) string {
	if p.child == nil || len(p.recent) == 0 {
		return ""
	}
	from := max(since, p.recent[0].at)
	usual := p.run.calmPeriods(since)
	counts := map[string]int{}
	for _, line := range p.recent {
		if line.at >= from {
			counts[statementOf(line.text)]++
		}
	}

	const leastRepeats = 3
	last := p.recent[len(p.recent)-1]
	text := fmt.Sprintf("%s has logged last, at %s: %s", p.id, last.at, readable(last.text))
	most := leastRepeats
	for _, line := range p.recent {
		count := counts[statementOf(line.text)]
		period := usual[statementOf(line.text)]
		isUsual := period > 0 && period <= 2*p.host.View().Now().Sub(from)/time.Duration(max(1, count))
		if count >= most && !isUsual {
			most = count
			text = fmt.Sprintf("%s keeps logging, last at %s: %s", p.id, line.at, readable(line.text))
		}
	}
	return text
}

// calmPeriods returns, for each statement that the servers have repeated before the first fault and before a stall, the
// mean time between its lines on one server.
func (r *Run) calmPeriods(stall sim.Time) map[string]time.Duration {
	counts := map[string]int{}
	var end sim.Time
	for _, line := range r.calmLog {
		if line.at < stall {
			counts[statementOf(line.text)]++
			end = line.at
		}
	}

	periods := map[string]time.Duration{}
	for statement, count := range counts { // order: each has its own entry
		if perServer := count / len(r.Servers); perServer >= 2 {
			periods[statement] = end.Sub(0) / time.Duration(perServer)
		}
	}
	return periods
}
