package files

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/internal/direct"
	"schism/checker/model"
	"schism/checker/record"
	"schism/sim"
	"schism/sim/printable"
)

// object describes how a model of package model is judged.
type object struct {
	// initial is set if it takes an initial state, and staleness if verdicts measure stale reads.
	initial, staleness bool
	// decide judges a history; nil is byModel.
	decide decider
}

// decider judges a history by the options of a job.
type decider func(*job, *record.History) (decision, error)

// decision is the result of a decider.
type decision struct {
	checker.Report
	// by names the check if it is no search of package checker. Reason is then a clause about the blocked operation, if
	// there is one.
	by string
	// also is a further finding, or "".
	also string
}

// named returns the model with a name.
func (o object) named(name string) Model {
	if o.decide == nil {
		o.decide = byModel
	}
	m, _ := model.Find(name)
	return Model{Name: name, Levels: m.Levels(), initial: o.initial, decide: o.decide, judge: o.judge}
}

// judge is Model.judge.
func (o object) judge(j *job, r io.Reader) (*Result, error) {
	m, _ := model.Find(j.Model)
	h, err := withInitialValues(j.fields, j.Initial).ReadModel(r, m)
	if err != nil {
		return nil, atLine(j.source, err)
	}
	j.Level = cmp.Or(j.Level, checker.Linearizable.String())
	j.details = h.Details
	f := j.resultOf(h)
	d, err := o.decideInOrder(j, h)
	if err != nil {
		return nil, err
	}
	if d.Verdict == checker.Invalid {
		if err := o.confirm(j, h, &d); err != nil {
			return nil, err
		}
	}
	f.addDecision(h, &d, j.describe)
	_, isOrdering := checker.OrderingNamed(j.Level)
	if isOrdering && d.Verdict != checker.Valid && f.Counts.OK > 0 && !j.stopped() {
		f.Weaker = o.weakerLevel(j, h, m.Levels())
	}
	f.withhold(h.Unread.String())
	f.withhold(j.vacuity(h))
	allowsStale := j.Level != checker.Linearizable.String()
	if o.staleness && (allowsStale || d.Verdict != checker.Valid) && !j.stopped() {
		f.addStaleness(versionsOf(withCertainOrder(h), h.Details), allowsStale)
	}
	if j.Picture {
		f.picture = f.drawHistory(h, j.describe)
	}
	return f, nil
}

// withInitialValues returns the mapping that also declares the words of an initial state to be values. No operation
// writes them, so the reader would ask whether a result such as "none" is a placeholder.
func withInitialValues(fields record.Fields, initial string) record.Fields {
	for item := range strings.FieldsSeq(initial) {
		value := item[strings.IndexByte(item, '=')+1:]
		subject := "output." + strings.ToLower(value) + "="
		if strings.ContainsAny(value, "0123456789,") || strings.Contains(fields.String(), subject) {
			continue
		}
		if longer, err := record.ParseFields(fields.String() + "," + subject + "ok"); err == nil {
			fields = longer
		}
	}
	return fields
}

// confirm makes sure that the violation d in h does not rest on the reading of an ambiguous line. It replaces d by a
// violation that holds for all readings, or else returns the question about such lines.
func (o object) confirm(j *job, h *record.History, d *decision) error {
	lenient, question := h.Lenient()
	if lenient == nil {
		return nil
	}
	sure, err := o.decideInOrder(j, lenient)
	if err != nil {
		return err
	}
	if sure.Verdict != checker.Invalid {
		return atLine(j.source, question)
	}
	*d = sure
	return nil
}

// weakerLevel returns the first of the levels that is no ordering and at which a history is valid, or "".
func (o object) weakerLevel(j *job, h *record.History, levels []string) string {
	for _, level := range levels {
		if _, isOrdering := checker.OrderingNamed(level); isOrdering {
			continue
		}
		weaker := *j
		weaker.Level = level
		if d, err := o.decideInOrder(&weaker, h); err == nil && d.Verdict == checker.Valid && weaker.vacuity(h) == "" {
			return level
		}
	}
	return ""
}

// searchOptions returns the options of a search in h. A level that is no ordering counts as linearizable.
func (j *job) searchOptions(h *record.History) checker.Options {
	ordering, _ := checker.OrderingNamed(j.Level)
	return checker.Options{Ordering: ordering, Budget: checker.Budget(j.Steps), Sessions: h.Sessions,
		Callers: h.Callers, Stop: j.step}
}

// byModel is the decider that uses the judges of package model.
func byModel(j *job, h *record.History) (decision, error) {
	m, _ := model.Find(j.Model)
	report, err := m.WithDetails(j.details).JudgeLevel(h.Ops, j.Initial, j.Level, j.searchOptions(h))
	switch {
	case errors.Is(err, direct.ErrOverflow):
		return decision{}, fmt.Errorf("%s: %w", j.source, err)
	case err != nil:
		return decision{}, fmt.Errorf("--init: %w", err)
	case report.Verdict == checker.Invalid && report.By == checker.ByDirect:
		report.Reason = report.Cause
		return decision{Report: report, by: report.By.String()}, nil
	case report.Verdict == checker.Unknown && report.Effort.Searched > 0 && report.Disagreed == 0:
		report.Reason = j.advice(h.Ops, report.Key)
		if h.Callers != nil {
			report.Reason += ", or with a finer clock"
		}
	case report.Verdict == checker.Valid && h.Callers != nil && j.Level == localReads:
		report = checker.NotTold(report.Check, needsFinerClock)
	}
	return decision{Report: report}, nil
}

// judgeBank is byModel for a bank. Without an initial state, a violation of an ordering only shows that the bank was
// not empty.
func judgeBank(j *job, h *record.History) (decision, error) {
	d, err := byModel(j, h)
	_, isOrdering := checker.OrderingNamed(j.Level)
	if err == nil && isOrdering && j.Initial == "" && d.Verdict != checker.Valid {
		err = fmt.Errorf("%s: the initial balances are unknown; use --init 'a=10 b=20', or --level total", j.source)
	}
	return d, err
}

// advice returns the reason of a search on a key that reached its bound, with the remedies that fit the history.
func (j *job) advice(history []sim.Op, key string) string {
	unknown := 0
	repeated := false
	written := make(map[[2]string]bool)
	for i := range history {
		in := history[i].Input.(*model.Request)
		if history[i].Outcome == sim.Failed || in.Do == "read" || key != "" && in.Key != key {
			continue
		}
		if history[i].Outcome == sim.Unknown {
			unknown++
		}
		value := [2]string{in.Key, in.Value}
		if slices.Contains([]string{"write", "cas", "append", "enqueue"}, in.Do) {
			repeated = repeated || written[value]
			written[value] = true
		}
	}
	text := fmt.Sprintf("no answer within %s; raise --steps, or test with fewer clients at once",
		printable.Count(j.Steps, "step"))
	if unknown > 0 {
		text += fmt.Sprintf(", or with fewer than %s", printable.Count(unknown, "unknown outcome"))
	}
	if repeated {
		text += ", or with unique values"
	}
	if key != "" {
		text = fmt.Sprintf("key %.40q: %s", key, text)
	}
	return text
}

// addDecision sets the verdict on the history h.
func (f *Result) addDecision(h *record.History, d *decision, describe func(*sim.Op) string) {
	f.setVerdict(d.Verdict, d.Reason)
	f.By = cmp.Or(d.by, d.By.String())
	f.Agreed = d.Agreed.String()
	f.Steps = d.Effort.Steps
	f.addCore(h, &d.Report, describe)
	holds, fails := "valid at the level "+f.Level, "violates the level "+f.Level
	if f.Level == checker.Linearizable.String() {
		holds = f.Level
		fails = "cannot be linearized"
	}
	switch n := d.Effort.Operations; {
	case d.Verdict == checker.Valid:
		f.Reason = printable.Count(n, "operation")
		if d.Effort.Keys > 0 {
			f.Reason += " on " + printable.Count(d.Effort.Keys, "key")
		}
		f.Reason += printable.Plural(n, " is ", " are ") + holds
	case d.Verdict == checker.Invalid && len(f.Core) > 0 && d.Blocked >= 0:
		blocked := f.Core[d.Blocked]
		f.Reason = fmt.Sprintf("line %d: %s by %s %s", blocked.Line, clip(blocked.Operation), clip(blocked.Client),
			fails)
		f.explain(d)
	}
	if d.also != "" {
		f.Reason += "; " + d.also
	}
}

// explain adds to the reason why the blocked operation is wrong.
func (f *Result) explain(d *decision) {
	if d.by != "" {
		f.Reason += ": " + d.Reason
		return
	}
	f.Reason += fmt.Sprintf("; %d of %s %s it", len(f.Core), printable.Count(f.Operations, "operation"),
		printable.Plural(len(f.Core), "shows", "show"))
	if strings.HasSuffix(d.Reason, checker.Unconfirmed) {
		f.Reason += "; " + checker.Unconfirmed
	}
	if parts := strings.SplitAfterN(d.Explanation, "\n", len(d.Core)+1); len(parts) > len(d.Core) {
		f.Order = strings.TrimSuffix(parts[len(d.Core)], "\n")
	}
}

// describe returns an operation of a model with its reply.
func (j *job) describe(op *sim.Op) string {
	out, _ := op.Output.(*model.Reply)
	return j.details.Describe(op.Input.(*model.Request), out)
}
