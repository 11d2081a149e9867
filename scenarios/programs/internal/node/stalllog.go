package node

import (
	"slices"
	"strings"
	"time"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
	"schism/sim/lazyregexp"
)

// This file says what a server keeps logging while its cluster makes no progress. That needs no knowledge of the
// protocol, and often names the cause, such as "skip change view".

// loggedLine is a line of a log, with the time of the world.
type loggedLine struct {
	text string
	at   sim.Time
	// count is 1, plus the number of earlier lines of the same statement that this one stands for.
	count int
}

// A process keeps its last recentLines lines, and one line for each of as many older statements. A run keeps the first
// calmLines of its servers before any fault.
const recentLines, calmLines = 64, 512

// remember keeps a line for [process.LogDuring].
func (p *process) remember(text string) {
	v := p.host.View()
	line := loggedLine{text, v.Now(), 1}
	p.keepLine(line)
	if len(v.Applied()) == 0 && len(p.run.calmLog) < calmLines && !p.id.IsClient() {
		p.run.calmLog = append(p.run.calmLog, line)
	}
}

// keepLine adds a line to p.recent, and condenses the lines that this displaces into p.older.
func (p *process) keepLine(line loggedLine) {
	if len(p.recent) == 2*recentLines {
		p.older = condensed(append(p.older, p.recent[:recentLines]...), withoutDigits)
		p.older = p.older[max(0, len(p.older)-recentLines):]
		p.recent = append(p.recent[:0], p.recent[recentLines:]...)
	}
	p.recent = append(p.recent, line)
}

// wordWithDigit matches a number, a time or an ID in a line of a log.
var wordWithDigit = lazyregexp.New(`\w*\d[\w.:]*`)

// statementOf returns the part of a line that does not change between the calls of its statement.
func statementOf(line string) string { return wordWithDigit.ReplaceAllString(line, "#") }

// withoutDigits is a cheap substitute for statementOf, since each line of each run passes through it.
func withoutDigits(line string) string {
	return strings.Map(func(r rune) rune {
		if '0' <= r && r <= '9' {
			return -1
		}
		return r
	}, line)
}

// condensed returns the last line with each key, in order, with the sum of the counts.
func condensed(lines []loggedLine, key func(string) string) (last []loggedLine) {
	index := map[string]int{}
	for _, line := range slices.Backward(lines) {
		k := key(line.text)
		if i, found := index[k]; found {
			last[i].count += line.count
		} else {
			index[k] = len(last)
			last = append(last, line)
		}
	}
	slices.Reverse(last)
	return last
}

// LogDuring implements [programio.StallLogger].
func (p *process) LogDuring(since sim.Time) []programio.Quote {
	if p.child == nil || len(p.recent) == 0 {
		return nil
	}
	line := p.repeatedLine(since)
	if line.count == 0 {
		return []programio.Quote{p.quote(programio.LastLine, p.recent[len(p.recent)-1])}
	}

	quotes := []programio.Quote{p.quote(programio.RepeatedLine, line)}
	known := slices.DeleteFunc(slices.Clone(p.run.calmLog), func(calm loggedLine) bool { return calm.at >= since })
	if rare := rarestLine(slices.Concat(p.older, p.recent), append(known, line)); rare.count > 0 {
		quotes = append(quotes, p.quote(programio.RareLine, rare))
	}
	return quotes
}

func (p *process) quote(kind programio.QuoteKind, line loggedLine) programio.Quote {
	return programio.Quote{Kind: kind, Server: p.id, At: line.at, Text: readable(line.text),
		Statement: statementOf(line.text), Count: line.count}
}

// repeatedLine returns the last line of the most frequent recent statement in a stall, or the zero value. It leaves out
// a statement that was about as frequent before the faults.
func (p *process) repeatedLine(since sim.Time) (most loggedLine) {
	const leastRepeats = 3
	from := max(since, p.recent[0].at)
	usual := p.run.calmPeriods(since)
	during := slices.DeleteFunc(slices.Clone(p.recent), func(line loggedLine) bool { return line.at < from })
	for _, line := range condensed(during, statementOf) {
		period := usual[statementOf(line.text)]
		isUsual := period > 0 && period <= 2*p.host.View().Now().Sub(from)/time.Duration(line.count)
		if line.count >= max(most.count, leastRepeats) && !isUsual {
			most = line
		}
	}
	return most
}

// rarestLine returns the last line of the rarest statement that no known line has, or the zero value. A server often
// logs the reason for a stall once, such as "no known peers", and then a consequence for each request.
func rarestLine(lines, known []loggedLine) (rarest loggedLine) {
	isKnown := map[string]bool{}
	for _, line := range known {
		isKnown[statementOf(line.text)] = true
	}
	for _, line := range condensed(lines, statementOf) {
		isNew := !isKnown[statementOf(line.text)] && strings.TrimSpace(line.text) != ""
		if isNew && (rarest.count == 0 || line.count <= rarest.count) {
			rarest = line
		}
	}
	return rarest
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
