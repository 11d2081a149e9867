package script

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Recording holds the behaviour of real servers under one script.
type Recording struct {
	// Script is the text of [Script.String] at the time of the recording.
	Script string
	// Release names the server, as in "etcd 3.7.4".
	Release string
	Takes   [2]Take
}

// Take lists the events of one run, in the order of their times.
type Take []Event

// Kind is the kind of an [Event].
type Kind string

// The kinds of events.
const (
	// Played means that the line in Text has taken effect, for the time Took if it has a duration. A restart has taken
	// effect once its servers run.
	Played Kind = "line"
	// Leads means that Server has begun to lead. The first leader has the time 0.
	Leads Kind = "leads"
	// Answer means that the call in Text has ended.
	Answer Kind = "answer"
	// Notified means that Client has got the watch event in Result.
	Notified Kind = "event"
	// Wrote is the first success of a write that began after a fault, or after the end of one. Only the clients of a
	// script without calls keep writing.
	Wrote Kind = "wrote"
	// Rejoined is the first time after one of [Take.Repairs] at which each running server has a leader. Spares that
	// have never had one do not count.
	Rejoined Kind = "whole"
	// Exits means that Server has ended by itself.
	Exits Kind = "exits"
	// Holds is a read of the key in Text at Server, through its leader and after the recovery.
	Holds Kind = "holds"
)

// Event is one observation. Its Kind decides which fields are set.
type Event struct {
	At, Took       time.Duration
	Kind           Kind
	Client, Server string
	Text, Result   string
	// Side lists the running servers that were linked with Server when it answered, also through others: "n1,n2".
	Side string
	// Note has the error behind the result Unanswered, or the last complaint of a server. It is not compared.
	Note string
}

// field is a text of an event, with its name in a file.
type field struct {
	name  string
	value *string
}

func (e *Event) fields() []field {
	return []field{{"client", &e.Client}, {"text", &e.Text}, {"result", &e.Result}, {"server", &e.Server},
		{"side", &e.Side}, {"note", &e.Note}}
}

// String returns the line of e in a file.
func (e Event) String() string {
	text := fmt.Sprintf("%-9v %-6s", e.At, e.Kind)
	for _, f := range e.fields() {
		if *f.value != "" {
			text += fmt.Sprintf(" %s=%q", f.name, *f.value)
		}
	}
	if e.Took != 0 {
		text += fmt.Sprintf(" took=%q", e.Took)
	}
	return text
}

// String returns one line for each event.
func (t Take) String() string {
	var b strings.Builder
	for _, e := range t {
		fmt.Fprintln(&b, e)
	}
	return b.String()
}

// Of returns the events of one kind.
func (t Take) Of(kind Kind) (events Take) {
	for _, e := range t {
		if e.Kind == kind {
			events = append(events, e)
		}
	}
	return events
}

// Repairs lists the times of the lines heal, mend and recover, and of the ends of durations.
func (t Take) Repairs() (times []time.Duration) {
	for _, e := range t.Of(Played) {
		if verb, _, _ := strings.Cut(e.Text, " "); e.Took > 0 || verb == "heal" || verb == "mend" || verb == "recover" {
			times = append(times, e.At+e.Took)
		}
	}
	return times
}

// Faults returns the script with the measured times.
func (t Take) Faults() string {
	var lines []string
	for _, e := range t.Of(Played) {
		line := fmt.Sprintf("%v %s", e.At, e.Text)
		if e.Took != 0 {
			line += fmt.Sprintf(" for %v", e.Took)
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "; ")
}

// RecordingFile returns the file for the recording of a script in the given list: "a/z-split.txt" for "a.txt".
func RecordingFile(list, name string) string {
	return strings.TrimSuffix(list, path.Ext(list)) + "/" + name + ".txt"
}

const header = "# Written by make record. Do not edit.\nscript %q\nrelease %q\n"

// String returns the text of the file. It ends with a checksum, which reveals an edit but cannot prevent a forgery.
func (r Recording) String() string {
	text := fmt.Sprintf(header, r.Script, r.Release)
	for i, take := range r.Takes {
		text += fmt.Sprintf("\ntake %d\n%v", i+1, take)
	}
	return fmt.Sprintf("%s\nsha256 %x\n", text, sha256.Sum256([]byte(text)))
}

// ErrEdited is the error for a text that the recorder has not written.
var ErrEdited = errors.New("the recording has been edited")

// ParseRecording accepts exactly the texts of [Recording.String].
func ParseRecording(text string) (Recording, error) {
	parts := strings.Split(text, "\n\n")
	head := quotedText.FindAllString(parts[0], -1)
	var r Recording
	if len(head) != 2 || len(parts) != len(r.Takes)+2 {
		return Recording{}, ErrEdited
	}

	r.Script, _ = strconv.Unquote(head[0])
	r.Release, _ = strconv.Unquote(head[1])
	for i := range r.Takes {
		for _, line := range strings.Split(parts[i+1], "\n")[1:] {
			r.Takes[i] = append(r.Takes[i], parseEvent(line))
		}
	}
	if r.String() != text {
		return Recording{}, ErrEdited
	}
	return r, nil
}

var (
	quotedText = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	namedText  = regexp.MustCompile(`(\w+)=(` + quotedText.String() + `)`)
)

// parseEvent skips the parts that it cannot read. The caller notices that, since the event then prints differently.
func parseEvent(line string) (e Event) {
	values := map[string]string{}
	for _, m := range namedText.FindAllStringSubmatch(line, -1) {
		values[m[1]], _ = strconv.Unquote(m[2])
	}
	for _, f := range e.fields() {
		*f.value = values[f.name]
	}

	if words := strings.Fields(line); len(words) >= 2 {
		e.At, _ = time.ParseDuration(words[0])
		e.Kind = Kind(words[1])
	}
	e.Took, _ = time.ParseDuration(values["took"])
	return e
}

// Recording reads a recording, which must be that of s.
func (s Script) Recording(text string) (Recording, error) {
	r, err := ParseRecording(text)
	if err == nil && r.Script != s.String() {
		return Recording{}, fmt.Errorf("the script has changed since it was recorded as %s", r.Script)
	}
	return r, err
}
