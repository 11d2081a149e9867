package promise

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"schism/checker/model"
	"schism/sim"
)

// at returns the event at a time in seconds. The number of an event is its time in milliseconds.
func at(seconds string) moment {
	d, err := time.ParseDuration(seconds + "s")
	if err != nil {
		panic(err)
	}
	return moment{uint64(d.Milliseconds()), sim.Time(d)}
}

// historyOf returns the operations of a text such as "1 write x a; 2-4 read x -> a". Each begins with the second of its
// call, and takes 0.1 s unless the second of its return follows. An answer is a value, a list such as "[a,b]", "no" for
// a refusal by the model, "failed", or "?" for an unknown outcome.
func historyOf(t *testing.T, text string) (history []sim.Op) {
	t.Helper()
	for line := range strings.SplitSeq(text, "; ") {
		times, rest, _ := strings.Cut(line, " ")
		request, answer, _ := strings.Cut(rest, " -> ")
		in, err := model.ParseRequest(request)
		if err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		first, second, hasReturn := strings.Cut(times, "-")
		call := at(first)
		end := moment{call.seq + 100, call.at.Add(100 * time.Millisecond)}
		if hasReturn {
			end = at(second)
		}
		op := sim.Op{Process: len(history), Input: in, Outcome: sim.OK, Call: call.at, CallSeq: call.seq,
			Return: end.at, ReturnSeq: end.seq}
		switch {
		case answer == "?":
			op.Outcome = sim.Unknown
			op.ReturnSeq = sim.StillOpen
		case answer == "failed":
			op.Outcome = sim.Failed
		case answer == "no":
			op.Output = model.Reply{No: true}
		case strings.HasPrefix(answer, "["):
			op.Output = model.Reply{Values: strings.Split(strings.Trim(answer, "[]"), ",")}
		default:
			op.Output = model.Reply{Value: answer}
		}
		history = append(history, op)
	}
	return history
}

// outagesOf returns the outages of a text such as "2-5 10": trouble from 2 s to 5 s, and a crash at 10 s. The word
// "alone" stands for a single server.
func outagesOf(text string) (o Outages) {
	for word := range strings.FieldsSeq(text) {
		begin, end, isSpan := strings.Cut(word, "-")
		switch {
		case word == "alone":
			o.isAlone = true
		case isSpan:
			o.troubles = append(o.troubles, span{at(begin).at, at(end).at})
			o.countdown.stops = o.troubles
		default:
			o.crashes = append(o.crashes, at(word))
		}
	}
	return o
}

// changes lists the operations of `after` that differ from those of `before`, and the ones that are gone, by the second
// of their calls: "1 -> ?; 2 gone".
func changes(before, after []sim.Op) string {
	var lines []string
	for _, old := range before {
		second := strconv.FormatFloat(time.Duration(old.Call).Seconds(), 'f', -1, 64)
		line := second + " gone"
		for _, op := range after {
			switch {
			case op.CallSeq != old.CallSeq:
			case op.Process != old.Process || answerOf(op) != answerOf(old):
				line = second + " -> " + answerOf(op)
			default:
				line = ""
			}
		}
		if line != "" {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "; ")
}

// answerOf returns the answer of op as historyOf reads it, or "empty".
func answerOf(op sim.Op) string {
	switch out := replyOf(&op); {
	case op.Outcome == sim.Unknown:
		return "?"
	case out.No:
		return "no"
	case len(out.Values) > 0:
		return fmt.Sprintf("[%s]", strings.Join(out.Values, ","))
	case out.Value != "":
		return out.Value
	}
	return "empty"
}
