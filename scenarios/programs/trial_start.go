package programs

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// startProblem describes a server that has ended before any operation succeeded, or a cluster that has not formed.
func (t *trial) startProblem() string {
	ok, _, _ := t.report.Outcomes()
	v := t.report.Violation
	switch {
	case v == nil:
	case v.ID == node.NotReady && v.Node.IsDependency():
		return v.Detail
	case v.ID == node.NotReady:
		return v.Detail + "\nCheck Cluster.Formation. The servers have logged:" + t.logs(t.servers...)
	case (ok == 0 || v.At < sim.Time(time.Second)) && (!v.Node.IsClient() || v.Node.IsDependency()) &&
		(strings.HasPrefix(v.ID, "exit:") || strings.HasPrefix(v.ID, "panic:") && len(t.Attempts) == 0):
		return t.describeViolation(v) +
			"\nIf it lacks flags, variables or files, give them in Program.Args, Env and Files."
	}
	return ""
}

// withViolation puts the violation that has ended the run before its problems, unless startProblem describes it. If
// no server has ever replied, the violation replaces the problems, which are only its consequences.
func (t *trial) withViolation(problems []string) []string {
	if t.report.Violation == nil || t.startProblem() != "" {
		return problems
	}
	if !slices.ContainsFunc(t.Attempts, func(a node.Attempt) bool { return a.Reply != "" || a.Outcome == sim.OK }) {
		problems = nil
	}
	return t.afterViolation(problems...)
}

// laterHang describes the hang of a run with all checks, unless that is the trial shown, which has its own.
func (t *trial) laterHang(shown *trial) []string {
	for _, v := range t.report.Violations {
		if t != shown && v.Place != "" && programio.MayComeFromHang(v.ID, v.Subkind) {
			return []string{t.describeViolation(v)}
		}
	}
	return nil
}

// afterViolation returns the problems of the run, after the violation that has ended it, if there is one. For example,
// a leader that panics early has not replicated anything yet, which is no fault of the formation.
func (t *trial) afterViolation(problems ...string) []string {
	v := t.report.Violation
	switch {
	case v == nil:
		return problems
	case len(problems) == 0:
		return []string{t.describeViolation(v)}
	}
	return append([]string{t.describeViolation(v), "That has ended the run, which may be the cause of what follows."},
		problems...)
}

// logExcerpt matches a line of the log in the detail of a violation.
var logExcerpt = regexp.MustCompile(`\n +log: .*`)

// describeViolation returns a violation with its stack, and the log of its node.
func (t *trial) describeViolation(v *sim.Violation) string {
	detail := withoutMarkers(logExcerpt.ReplaceAllString(v.Detail, "")) // the whole log follows
	reason, stack, hasStack := strings.Cut(detail, "\n")
	text := fmt.Sprintf("VIOLATION %s: %s, at %v", v.ID, reason, time.Duration(v.At).Round(time.Millisecond))
	if hasStack {
		text += "\n" + stack
	}
	if v.Node == 0 {
		return text
	}
	return text + "\nIt has logged:" + t.logs(v.Node)
}

// logs returns the first and the last lines of the output of servers.
func (t *trial) logs(servers ...sim.NodeID) (text string) {
	shown := max(4, 16/len(servers))
	for _, id := range servers {
		var lines []string
		if log := t.report.Attachments[id.String()+".log"]; log != nil {
			lines = outputLines(log.String())
		}
		if len(lines) > shown+1 {
			lines = slices.Concat(lines[:shown/2], []string{"..."}, lines[len(lines)-shown/2:])
		} else if len(lines) == 0 {
			lines = []string{"(nothing)"}
		}
		for _, line := range lines {
			text += "\n    " + id.String() + ": " + excerpt(line)
		}
	}
	return text
}

// outputLines returns the lines that a program has written to a log before its first end, without their times.
//
// The runtime's last words are one entry of many lines, of which only the first has a time. They are cut at their
// first stack, since the violation shows the relevant one.
func outputLines(log string) (lines []string) {
	stamp := regexp.MustCompile(`^\d+\.\d{6}s +`)
	stack := regexp.MustCompile(`(?m)^(\S+ +)?(goroutine \d+ .*|runtime stack):\n\D`)
	if at := stack.FindStringIndex(log); at != nil {
		log = log[:at[0]]
	}

	for line := range strings.Lines(log) {
		line = strings.TrimSpace(stamp.ReplaceAllString(line, ""))
		if strings.HasPrefix(line, "--- ends") {
			break
		}
		if line != "" && !strings.HasPrefix(line, "--- ") {
			lines = append(lines, line)
		}
	}
	return lines
}
