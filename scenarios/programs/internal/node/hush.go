package node

import (
	"bytes"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
)

// hush returns p with the binary for this run.
func (r *Run) hush(p *Program) *Program {
	if r.Hush == nil {
		return p
	}

	hushed := *p
	hushed.Binary = r.Hush.BinaryFor(p.Binary)
	return &hushed
}

// newLog is the subject of the output of hushed statements in a story.
const newLog = "new log"

// outputHushed handles bytes from a hushed statement.
func (p *process) outputHushed(b []byte, isForFile bool) {
	if isForFile {
		harness.Notify(p.run.Run, remark.HushedWrite,
			"a new log statement writes to a file; in this run, its output goes to the timeline instead")
	}
	for part := range bytes.Lines(b) {
		p.partialHushed = append(p.partialHushed, part...)
		if bytes.HasSuffix(part, []byte("\n")) {
			p.endHushedLine()
		}
	}
}

// endHushedLine shows the pending output of hushed statements. The checks read it too, since a new line such as
// "became follower" can be the fix for a violation that the logs have shown.
func (p *process) endHushedLine() {
	if len(p.partialHushed) == 0 {
		return
	}

	line := strings.TrimSuffix(string(p.partialHushed), "\n")
	p.partialHushed = p.partialHushed[:0]
	p.save(line)
	p.narrate(newLog, readable(line))
	p.watchLine(line)
	p.checkLine(line)
}
