//go:build !lessononly

package lesson

// This file reads the links that scenarios/tool/page/web/address.js writes. That file reads them too, and the browser
// test door.test.js requires the same runs from both.

import (
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"schism/sim/printable"
)

// ParseLink returns the experiments that a link of the teaching page shows: one, or those of Raft and of ZAB if the
// link compares both. The link is a URL, which is never fetched, or only its fragment.
//
// ParseLink runs the experiments, and returns an error if the page cannot run one. If the link records another digest,
// notice says so. A link that was cut off often still describes an experiment, and only the digest reveals the damage.
func ParseLink(link string) (all []Experiment, notice string, err error) {
	all, notice, err = parseLink(link)

	// A value may end in punctuation too, so that is blamed only if the link works without it.
	link = strings.TrimSpace(link)
	if bare := strings.TrimRight(link, `.,;:!?)]>'"`+"`"); err != nil && bare != link {
		if _, _, bareErr := parseLink(bare); bareErr == nil {
			return nil, "", fmt.Errorf("it ends in %s, which may come from the text around it; remove that",
				printable.Excerpt(link[len(bare):]))
		}
	}
	return all, notice, err
}

// parseLink is ParseLink without the advice on punctuation.
func parseLink(link string) (all []Experiment, notice string, err error) {
	fields, err := fieldsOf(link)
	if err != nil {
		return nil, "", err
	}
	shown, err := fields.experiment()
	if err != nil {
		return nil, "", err
	}

	all = shown.byProtocol()
	var digests []string
	for _, x := range all {
		f, err := x.film()
		if err != nil {
			return nil, "", err
		}
		digests = append(digests, f.Digest[:linkedDigits])
	}

	got := strings.Join(digests, "-")
	if want := fields.last("run"); want != "" && want != got && fields.last("protocol") != "" {
		notice = fmt.Sprintf("this run has the digest %s, and the shared run had %s: the link was cut off or edited, "+
			"or is from another version of schism", got, printable.Excerpt(want))
	}
	return all, notice, nil
}

// linkedDigits is the number of digits of a digest that a link records.
const linkedDigits = 8

// fieldNames lists the fields that any version of the page has written.
var fieldNames = []string{"v", "protocol", "servers", "seed", "at", "seconds", "schedule", "run", "chapter", "step",
	"challenge", "panel", "messages", "switch", "work"}

// linkFields maps the name of each field of a link to its values.
type linkFields map[string][]string

// fieldsOf decodes the fragment of a link as a browser's URLSearchParams does. url.ParseQuery would refuse a semicolon
// or a lone percent sign, which the page accepts in a handwritten link.
func fieldsOf(link string) (linkFields, error) {
	_, fragment, hasFragment := strings.Cut(link, "#")
	if !hasFragment {
		fragment = link
	}
	if !hasFragment && !strings.Contains(link, "=") {
		return nil, errors.New(`it has no part after "#", which describes the run; press "Share" on the page`)
	}

	fields := linkFields{}
	for field := range strings.SplitSeq(strings.TrimSpace(fragment), "&") {
		if field == "" {
			continue
		}
		name, value, _ := strings.Cut(field, "=")
		name = unescape(name)
		value = unescape(value)
		if !utf8.ValidString(value) {
			return nil, fmt.Errorf("its field %s is not valid UTF-8", printable.Excerpt(name))
		}
		fields[name] = append(fields[name], value)
	}
	return fields, nil
}

var escapedByte = regexp.MustCompile(`%[[:xdigit:]]{2}`)

// unescape decodes the name or the value of a field.
func unescape(text string) string {
	return escapedByte.ReplaceAllStringFunc(strings.ReplaceAll(text, "+", " "), func(escape string) string {
		b, _ := hex.DecodeString(escape[1:]) // the pattern admits only hexadecimal digits
		return string(b)
	})
}

// last returns the value of a field, or "". As on the page, the last of several values counts.
func (f linkFields) last(name string) string { return f.lastOr(name, "") }

// lastOr is last with a default for a field that is missing.
func (f linkFields) lastOr(name, missing string) string {
	if values := f[name]; len(values) > 0 {
		return values[len(values)-1]
	}
	return missing
}

// experiment returns the experiment of the link, whose protocol may be "both". It does not check the bounds.
func (f linkFields) experiment() (Experiment, error) {
	if len(f) == 0 {
		return opening.clone(), nil
	}
	switch version := f.last("v"); version {
	case "1", "2":
	case "":
		return Experiment{}, missingField("v")
	default:
		return Experiment{}, fmt.Errorf("it has the version %s, and this schism reads 1 and 2",
			printable.Excerpt(version))
	}
	// A misspelled "schedule" would give a pass without its faults.
	for _, name := range slices.Sorted(maps.Keys(f)) {
		if !slices.Contains(fieldNames, name) {
			return Experiment{}, fmt.Errorf("it has the unknown field %s; the fields are %s", printable.Excerpt(name),
				strings.Join(fieldNames, ", "))
		}
	}

	if chapter := f.last("chapter"); chapter != "" {
		x, err := linkedStep(chapter, f.lastOr("step", "1"))
		// A link has both a step and an experiment once the reader has changed the run of that step.
		if err != nil || f.last("protocol") == "" {
			return x, err
		}
	}
	return f.spelledOut()
}

// spelledOut returns the experiment of a link that lists all its parts.
func (f linkFields) spelledOut() (Experiment, error) {
	for _, name := range []string{"protocol", "servers", "at", "seconds", "work"} {
		if f[name] == nil {
			return Experiment{}, missingField(name)
		}
	}

	servers, serversErr := strconv.Atoi(f.last("servers"))
	seconds, secondsErr := strconv.Atoi(f.last("seconds"))
	seed, seedErr := strconv.ParseUint(f.lastOr("seed", "1"), 10, 64)
	at, atErr := strconv.ParseFloat(f.last("at"), 64) // the instant that the page shows has no effect on the run
	switch {
	case serversErr != nil:
		return Experiment{}, f.notANumber("servers")
	case secondsErr != nil:
		return Experiment{}, f.notANumber("seconds")
	case seedErr != nil:
		return Experiment{}, f.notANumber("seed")
	case atErr != nil || !(at >= 0):
		return Experiment{}, f.notANumber("at")
	}

	x := Experiment{Protocol: f.last("protocol"), Servers: servers, Seed: seed, Seconds: seconds,
		Schedule: f.last("schedule"), Switches: f["switch"], Classroom: f.last("v") == "2"}
	for _, lines := range f["work"] {
		x.Work = append(x.Work, strings.FieldsFunc(lines, func(r rune) bool { return r == '\n' }))
	}
	return x, nil
}

func missingField(name string) error {
	return fmt.Errorf("its field %q is missing; copy the whole link, and put it in single quotes", name)
}

func (f linkFields) notANumber(name string) error {
	return fmt.Errorf("its field %q: want a number such as 5, not %s", name, printable.Excerpt(f.last(name)))
}

// linkedStep returns the experiment of a step of a chapter. link is the step's name in links.
func linkedStep(name, link string) (Experiment, error) {
	all, err := chapters()
	if err != nil {
		return Experiment{}, err
	}

	i := slices.IndexFunc(all, func(c chapter) bool { return c.Name == name })
	if i < 0 {
		return Experiment{}, fmt.Errorf("there is no chapter %s", printable.Excerpt(name))
	}
	for _, s := range all[i].Steps {
		if s.Link == link {
			return s.Run.clone(), nil
		}
	}
	return Experiment{}, fmt.Errorf("the chapter %s has no step %s", name, printable.Excerpt(link))
}

// clone returns a copy of x that shares no memory with it.
func (x Experiment) clone() Experiment {
	x.Switches = slices.Clone(x.Switches)
	x.Work = slices.Clone(x.Work)
	for i := range x.Work {
		x.Work[i] = slices.Clone(x.Work[i])
	}
	return x
}
