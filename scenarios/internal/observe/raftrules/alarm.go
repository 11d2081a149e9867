package raftrules

import (
	"cmp"
	"fmt"
	"slices"

	"schism/sim"
)

// The subkinds of alarms. They are stable, like the IDs.
const (
	// AcrossRestart means that the server has restarted between the first and the last message of the evidence.
	AcrossRestart = "across-restart"
	// NoRestart is the subkind of all other alarms.
	NoRestart = "no-restart"
)

// Alarm is a broken rule.
type Alarm struct {
	Rule    Rule
	Subkind string
	// Server has sent the message that breaks the rule.
	Server sim.NodeID
	// Text is one sentence without a full stop: "n2 voted for both n1 and n3 in term 4".
	Text string
	// Messages lists the evidence in the order in which it was sent. The last message breaks the rule.
	Messages []*Message
	// Restarts lists the restarts of Server between the first and the last of these messages.
	Restarts []Moment
	// Later lists the further alarms for the same rule, subkind and server that have other texts.
	Later []Alarm
}

// Result is the result of [Transcript.Check].
type Result struct {
	// Alarms lists the first alarm for each rule, subkind and server, in the order of the run. Later alarms are often
	// consequences of the first.
	Alarms []Alarm
	// Judged is the number of messages to which any rule was applied.
	Judged int
	Gaps   []Gap
}

// raise records that the message m breaks a rule, unless that rule is off. Nil messages in evidence are left out.
func (c *checker) raise(id string, m *Message, evidence []*Message, format string, args ...any) {
	rule := Rules[slices.IndexFunc(Rules, func(r Rule) bool { return r.ID == id })]
	if rule.Needs&c.lost != 0 {
		return
	}

	all := slices.DeleteFunc(append(slices.Clone(evidence), m), func(e *Message) bool { return e == nil })
	slices.SortFunc(all, func(a, b *Message) int { return cmp.Compare(a.number, b.number) })
	alarm := Alarm{Rule: rule, Subkind: NoRestart, Server: m.From, Messages: slices.Compact(all)}
	restarts := c.transcript.restarts[m.From.Number()][:m.incarnation]
	if i := slices.IndexFunc(restarts, func(r Moment) bool { return r.Seq > all[0].Sent.Seq }); i >= 0 {
		alarm.Subkind = AcrossRestart
		alarm.Restarts = restarts[i:]
	}

	alarm.Text = fmt.Sprintf(format, args...)
	if f := (fact{alarm.Subkind, alarm.Text}); !c.raised[f] {
		c.raised[f] = true
		c.result.add(alarm)
	}
}

// fact identifies an alarm. Many messages can show the same fact, such as each heartbeat of a deposed leader.
type fact struct{ subkind, text string }

func (r *Result) add(alarm Alarm) {
	i := slices.IndexFunc(r.Alarms, func(a Alarm) bool {
		return a.Rule == alarm.Rule && a.Subkind == alarm.Subkind && a.Server == alarm.Server
	})
	if i < 0 {
		r.Alarms = append(r.Alarms, alarm)
		return
	}
	r.Alarms[i].Later = append(r.Alarms[i].Later, alarm)
}
