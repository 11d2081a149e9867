package oracle

import (
	"fmt"
	"hash/crc32"
	"regexp"
	"strconv"
	"strings"

	"schism/sim"
)

// List is a list of steps, mostly operations as workloads write them. <3*ab> in a step stands for ababab, and each # in
// such a text for the number of its repetition.
type List []string

var repetition = regexp.MustCompile(`<(\d{1,7})\*([^>]{1,40})>`)

// expand returns a step with its repetitions written out.
func expand(step string) string {
	return repetition.ReplaceAllStringFunc(step, func(match string) string {
		parts := repetition.FindStringSubmatch(match)
		times, _ := strconv.Atoi(parts[1]) // up to 7 digits
		var b strings.Builder
		for i := range times {
			b.WriteString(strings.ReplaceAll(parts[2], "#", strconv.Itoa(i)))
		}
		return b.String()
	})
}

// brief returns text, or, if it is long, its beginning and its checksum.
func brief(text string) string {
	if len(text) <= 1000 {
		return text
	}
	return fmt.Sprintf("%.60s… (%d bytes, crc %08x)", text, len(text), crc32.ChecksumIEEE([]byte(text)))
}

// indent returns text with a tab before each line, and a newline behind it.
func indent(text string) string { return "\t" + strings.ReplaceAll(text, "\n", "\n\t") + "\n" }

// Answered returns a script with the answers that play gives. In a script, an empty line separates two lists, the first
// line of each is its title, and the lines with a tab before them are the answers to the step above.
func Answered(script string, play func(List) (Transcript, error)) (string, error) {
	var blocks []string
	for block := range strings.SplitSeq(strings.TrimSpace(script), "\n\n") {
		title, rest, _ := strings.Cut(block, "\n")
		var l List
		for line := range strings.SplitSeq(rest, "\n") {
			if !strings.HasPrefix(line, "\t") {
				l = append(l, line)
			}
		}
		t, err := play(l)
		if err != nil {
			return "", fmt.Errorf("%s: %w", title, err)
		}
		text := title + "\n"
		for i, step := range l {
			text += step + "\n" + indent(t.Answers[i].String())
		}
		blocks = append(blocks, text)
	}
	return strings.Join(blocks, "\n"), nil
}

// sequential returns the i-th operation of a history in which each one returns before the next is called.
func sequential[In, Out any](i int, client sim.NodeID, in *In, out *Out) sim.Op {
	call := uint64(3*i + 1) // the events of watches have the number after the return
	return sim.Op{Client: client, Process: client.Number() - 1, Input: in, Output: out, Outcome: sim.OK,
		CallSeq: call, ReturnSeq: call + 1, Call: sim.Time(call), Return: sim.Time(call + 1)}
}
