package recording

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"schism/scenarios/internal/cases/brief"
	"schism/sim/printable"
)

// WriteText writes the recording as text: the story, the events that led to a violation, and the results of the checks.
func (r *Recording) WriteText(w io.Writer) error {
	b := bufio.NewWriter(w)
	fmt.Fprintf(b, "%s: %s, %s, %.0f s\n%s\n", r.Name, printable.Count(r.Servers, "server"),
		printable.Count(len(r.Nodes)-1-r.Servers, "client"), r.End.Sub(0).Seconds(), r.Doc)
	for _, setting := range r.Overview.Settings {
		fmt.Fprintf(b, "setting %s\n", setting)
	}
	for _, notice := range r.Overview.Notices {
		fmt.Fprintf(b, "notice  %s\n", notice)
	}
	if r.Headline != "" {
		fmt.Fprintln(b, r.Headline)
	}
	for i, v := range r.Found {
		fmt.Fprintf(b, "VIOLATION %s: %s   step %d  t=%s\n", v.ID, v.Detail, v.Event, v.At)
		if i == 0 {
			r.writeCause(b)
		}
	}
	b.WriteByte('\n')
	for _, m := range r.Moments {
		fmt.Fprintf(b, "  t=%-11s %s\n", m.At, m.Text)
	}
	if len(r.Needed) > 0 {
		b.WriteString("\nWhat led to the violation\n")
	}
	for _, c := range slices.Concat(r.Needed, r.Loop) {
		fmt.Fprintf(b, "  t=%-11s %s\n", c.At, c.Text)
	}
	if r.Summary != "" {
		fmt.Fprintf(b, "  (%s)\n", r.Summary)
	}
	for _, a := range r.Analyses {
		fmt.Fprintf(b, "\n%s\n%s", a[0], a[1])
	}
	fmt.Fprintf(b, "\n%s\nAll checks\n", r.Overview.Summary)
	for _, c := range r.Checks {
		fmt.Fprintf(b, "  %s: %s: %s\n", c.Name, c.Verdict, c.Reason)
	}
	fmt.Fprintf(b, "\nverdict %s   digest %s\n", r.Verdict, r.Digest)
	if r.Again != "" {
		fmt.Fprintf(b, "again   %s\n", r.Again)
	}
	return b.Flush()
}

// writeCause writes the rule of the first violation, the steps that broke it, and the passing run.
func (r *Recording) writeCause(w io.Writer) {
	var report brief.Report
	if r.Rule != nil {
		report.Rule = r.Rule.Rule
	}
	for _, step := range r.Cause {
		report.Steps = append(report.Steps, fmt.Sprintf("at %s %s", step.At, step.Text))
	}
	if r.Passing != nil {
		report.Passing = r.Passing.Text
	}
	io.WriteString(w, report.Cause())
}

// host returns the name of a node, "faults" for the world.
func (r *Recording) host(node int) string {
	if node == 0 {
		return "faults"
	}
	return r.Nodes[node]
}

// told describes the event with the given number, which counts from 1.
func (r *Recording) told(event uint64) string {
	e, i := &r.Events, event-1
	kind, what := r.Words[e.Kind[i]], r.Words[e.What[i]]
	switch {
	case what == "":
		return kind
	case e.From[i] != 0:
		return kind + " from " + r.Nodes[e.From[i]] + ": " + what
	}
	return kind + " " + what
}

// WriteJSON writes the recording as one JSON object.
func (r *Recording) WriteJSON(w io.Writer) error { return json.NewEncoder(w).Encode(r) }
