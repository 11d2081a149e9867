package programs

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// A refused trial shows its problems with plain evidence, and then the diagnoses that apply.

// diagnosis names a likely cause of a refused trial, with its remedy. Add one only if a reader would miss that cause
// despite the evidence: the failed requests, their replies, the logs, the failed connections and the waits.
type diagnosis struct {
	name string
	// advice returns "" if the trial has no sign of the cause.
	advice func(*trial) string
}

// diagnoses returns the table. Each comment says why the evidence is not enough.
func diagnoses() []diagnosis {
	return []diagnosis{
		// On a real machine, the same addresses work.
		{"loopback", (*trial).loopbackAdvice},
		{"unknown-host", (*trial).lookupAdvice},
		// The clients' port is as often right, and the servers have not got far enough to open it.
		{"other-port", (*trial).portAdvice},
		// The reply looks like a success.
		{"open-outcome", (*trial).outcomeAdvice},
		{"reply-path", (*trial).pathAdvice},
		// The exit is no mistake.
		{"may-exit", (*trial).exitAdvice},
		// Only an experiment shows it.
		{"clock-offsets", (*trial).offsetAdvice},
	}
}

// refuse returns the error of a trial with the given problems.
func (t *trial) refuse(problems ...string) error {
	// Servers that cannot reach each other explain failed updates. In a cluster that serves, such a contact is mostly
	// harmless, like that of a telemetry service.
	place := len(problems)
	if len(t.acknowledged()) == 0 && t.report.Violation == nil {
		place = 0
	}
	problems = append(slices.Insert(problems, place, t.failedContacts()), t.stall())
	for _, d := range diagnoses() {
		problems = append(problems, d.advice(t))
	}
	return trialError(slices.DeleteFunc(problems, func(p string) bool { return p == "" }))
}

// failedContacts lists the dials and look-ups of the servers that have failed and not succeeded since, or returns "".
func (t *trial) failedContacts() (text string) {
	const maxContacts = 5
	for _, id := range t.servers {
		var contacts []string
		for _, c := range t.Failures(id) {
			contacts = append(contacts, c.String())
		}
		if contacts != nil {
			text += "\n    " + id.String() + ": " + strings.Join(firstOf(contacts, maxContacts), ", ")
		}
	}
	if text == "" {
		return ""
	}
	return "These connections and look-ups of the servers have failed:" + text
}

// failures returns the contacts of all servers that have had an outcome.
func (t *trial) failures(outcome programio.Outcome) (addresses []string) {
	for _, id := range t.servers {
		for _, c := range t.Failures(id) {
			if c.Outcome == outcome && !slices.Contains(addresses, c.Address) {
				addresses = append(addresses, c.Address)
			}
		}
	}
	return addresses
}

// stall describes the hangs at the end of a run without a violation, which has its own description. If none has a
// place, and the servers have left some request without a reply or have accepted no update, their waits follow. Without
// a comparison, idle loops are among those lines, so they are left out if failed connections explain the stall.
func (t *trial) stall() string {
	const maxWaits = 2 * programio.MaxPlaces
	if t.report.Violation != nil {
		return ""
	}
	hangs, waits := t.Stall(t.servers)
	text, first := programio.DescribeHangs(hangs)
	if first.Place != "" {
		return "The run has ended with a hang at " + first.Place + ":" + text
	}

	isUnanswered := func(a node.Attempt) bool { return !a.IsAnswered && a.Outcome != sim.OK }
	isStalled := len(t.acknowledged()) == 0 || isUnanswered(t.Attempts[len(t.Attempts)-1])
	if isStalled && t.failedContacts() == "" {
		text += programio.DescribeWaits(waits, maxWaits)
	}
	if text == "" {
		return ""
	}
	return "The servers have waited at these lines:" + text
}

// lookupAdvice explains look-ups that have failed.
func (t *trial) lookupAdvice() string {
	switch {
	case t.failures(programio.NoSuchHost) == nil:
		return ""
	case len(t.dependencies) > 0:
		return "There is no DNS. Give the servers the Host of a dependency, such as " + t.dependencies[0].Host +
			", or change that field."
	}
	return "There is no DNS, and the nodes are named n1, n2 and so on.\n" +
		"Use these names in Program.Args, or add the others to a file /etc/hosts in Program.Files."
}

// portAdvice offers the ports that the servers do not use among themselves, if the clients' port is closed and nothing
// else has failed. Many servers open the clients' port only once they have reached their peers.
func (t *trial) portAdvice() (text string) {
	ports, _ := t.Ports()
	if !t.isPortClosed() || t.report.Violation != nil || t.failedContacts() != "" {
		return ""
	}
	for _, p := range slices.DeleteFunc(ports, t.IsForPeers) {
		text += fmt.Sprintf("\n    Port: %d,", p)
	}
	if text == "" {
		return ""
	}
	return "If the servers are meant to serve clients on another port, set:" + text
}

// lostUpdate returns the first update that satisfies a condition, if no update has succeeded.
func (t *trial) lostUpdate(condition func(node.Attempt) bool) (_ node.Attempt, found bool) {
	i := slices.IndexFunc(t.Attempts, func(a node.Attempt) bool { return isUpdate(a) && condition(a) })
	if i < 0 || len(t.acknowledged()) > 0 {
		return node.Attempt{}, false
	}
	return t.Attempts[i], true
}

// outcomeAdvice explains updates whose status leaves their outcome open.
func (t *trial) outcomeAdvice() string {
	a, found := t.lostUpdate(func(a node.Attempt) bool { return a.Noncommittal })
	if !found {
		return ""
	}
	return t.noncommittalAdvice(a.Reply)
}

// pathAdvice explains updates that have the status of success, but not the expected body.
func (t *trial) pathAdvice() string {
	a, found := t.lostUpdate(func(a node.Attempt) bool { return t.missesPath(a) && !a.Noncommittal })
	if !found {
		return ""
	}
	text := "The status is that of success, but " + excerpt(a.Problem) + "."
	templates := t.templates()
	if strings.Contains(templates.templates[templates.nameOf(requestOf(a.Op, ""))], pathArrow) {
		return text + " Correct the path in the request."
	}
	return text + " If that is no failure, set:\n    " + t.doneField(a.Reply, replyPattern(a.Reply))
}
