package raftrules

import (
	"strconv"
	"strings"

	"schism/sim"
)

// play returns the transcript of a script for three servers. Lines, or parts between semicolons, have these forms:
//
//	1>2 vote 4 7^3 yes           a request of term 4 for the log that ends with entry 7 of term 3, and its reply
//	1>2 append 4 7^3 +4 +4b c7   two entries of term 4, of which the second has the content b, and the commit index 7
//	... lost                     the last message of the line does not arrive
//	... yes=8                    the reply states a match index
//	... held; answer yes         the request arrives, and is answered by a later line
//	1 wins 4 7^3                 both other servers grant their votes
//	... yes@5                    the reply names term 5
//	unclear; limited             the premise Verdicts or Acknowledgements is refuted
//	1 crashes; 1 restarts; 1 fails; gap; joins; wipe; mixed
func play(script string) *Transcript {
	p := &player{Transcript: NewTranscript(3)}
	for line := range strings.FieldsFuncSeq(script, func(r rune) bool { return r == ';' || r == '\n' }) {
		if words := strings.Fields(line); len(words) > 0 {
			p.line(words)
		}
	}
	return p.Transcript
}

type player struct {
	*Transcript
	now  Moment
	held *Message
}

func number(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		panic("script: " + err.Error())
	}
	return n
}

func (p *player) line(words []string) {
	premise := map[string]Premise{"gap": AllMessages, "joins": AllVote, "wipe": FaultModel, "mixed": Contents}[words[0]]
	switch {
	case premise != 0:
		p.Lose(premise, words[0])
	case words[0] == "unclear":
		p.Refute(Verdicts, words[0])
	case words[0] == "limited":
		p.Refute(Acknowledgements, words[0])
	case words[0] == "answer":
		p.reply(p.held, words[1:])
	case words[1] == "crashes":
		p.Crash(sim.Server(number(words[0])), p.now)
	case words[1] == "restarts":
		p.now.Seq++
		p.Restart(sim.Server(number(words[0])), p.now)
	case words[1] == "fails":
		p.FailDisk(sim.Server(number(words[0])))
	case words[1] == "wins":
		for _, voter := range []string{"1", "2", "3"} {
			p.request([]string{words[0] + ">" + voter, "vote", words[2], words[3], "yes"})
		}
	default:
		p.request(words)
	}
}

func (p *player) request(words []string) {
	from, to, _ := strings.Cut(words[0], ">")
	index, term, _ := strings.Cut(words[3], "^")
	m := &Message{
		Kind: map[string]Kind{"vote": Vote, "prevote": PreVote, "append": Append, "snapshot": Snapshot}[words[1]],
		From: sim.Server(number(from)), To: sim.Server(number(to)), Term: Term(number(words[2])),
		Log: Position{Term(number(term)), Index(number(index))},
	}
	var rest []string
	for _, word := range words[4:] {
		switch word[0] {
		case '+':
			term := number(strings.TrimSuffix(word, "b"))
			m.Entries = append(m.Entries, Entry{Term(term), sim.Digest(len(word))})
		case 'c':
			m.Commit = Index(number(word[1:]))
		default:
			rest = append(rest, word)
		}
	}

	p.send(m, rest)
	switch {
	case len(rest) == 0 || rest[0] == "lost":
	case rest[0] == "held":
		p.held = m
	default:
		p.reply(m, rest)
	}
}

func (p *player) reply(q *Message, words []string) {
	answer, term, hasTerm := strings.Cut(words[0], "@")
	answer, match, hasMatch := strings.Cut(answer, "=")
	m := &Message{Kind: Reply, From: q.To, To: q.From, Term: q.Term, Request: q,
		OK: answer == "yes", HasMatch: hasMatch}
	if hasMatch {
		m.Match = Index(number(match))
	}
	if hasTerm {
		m.Term = Term(number(term))
	}
	p.send(m, words[1:])
}

func (p *player) send(m *Message, rest []string) {
	p.now.Seq++
	p.now.At++
	p.Send(m, p.now)
	if len(rest) == 0 || rest[0] != "lost" {
		p.Arrive(m)
	}
}
