package result

import (
	"encoding/xml"
	"fmt"
	"strconv"
	"strings"

	"schism/sim/printable"
)

// junitSuites is the root of a JUnit report. It has one suite.
//
// There is no schema that all readers follow. These types have only elements and attributes that are accepted by the
// schema of Jenkins' xUnit plugin (all versions of its junit-10.xsd), by GitLab, and by the GitHub actions
// dorny/test-reporter, mikepenz/action-junit-report and EnricoMi/publish-unit-test-result-action:
//
//	testsuites
//	  testsuite  name tests failures errors skipped time
//	    properties
//	      property  name value
//	    testcase  name classname time
//	      failure, error, skipped  message type, and text
//	      system-out  text
//	    system-out  text
//
// The schema refuses properties and, since version 2.2.4 of the plugin, the file of a test case.
type junitSuites struct {
	XMLName xml.Name   `xml:"testsuites"`
	Suite   junitSuite `xml:"testsuite"`
}

// junitSuite is a run of ci.
type junitSuite struct {
	Name       string          `xml:"name,attr"`
	Tests      int             `xml:"tests,attr"`
	Failures   int             `xml:"failures,attr"`
	Errors     int             `xml:"errors,attr"`
	Skipped    int             `xml:"skipped,attr"`
	Time       string          `xml:"time,attr"`
	Properties []junitProperty `xml:"properties>property"`
	Cases      []junitCase     `xml:"testcase"`
	// Notes has the figures, the remarks, the guarantees, the notices and the gaps of the hunt.
	Notes string `xml:"system-out,omitempty"`
}

// junitCase is a case of the corpus, a scenario, or a fact about the whole hunt.
type junitCase struct {
	Class   string        `xml:"classname,attr"`
	Name    string        `xml:"name,attr"`
	Time    string        `xml:"time,attr"`
	Failure *junitProblem `xml:"failure"`
	Error   *junitProblem `xml:"error"`
	Skipped *junitProblem `xml:"skipped"`
	// Facts has a line for each fact, a word and its value: "seed 7".
	Facts string `xml:"system-out"`
}

type junitProperty struct {
	Name  string `xml:"name,attr"`
	Value string `xml:"value,attr"`
}

// junitProblem describes the problem of a test.
type junitProblem struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr,omitempty"`
	Text    string `xml:",chardata"`
}

// JUnit returns the result in the format of JUnit, with a test for each check. Those that failed, are open or are stale
// count as failures, and those without a verdict as errors. Tests of the class "hunt" concern the hunt as a whole.
//
// Readers merge tests with equal names, so a shard that passes could hide one that fails. Each shard runs every
// scenario, and therefore adds its number to their names. A saved case runs in one shard, and keeps its name.
func (r *Result) JUnit() string {
	shard := ""
	if r.Shard != "" && r.Shard != "1/1" {
		shard = " (shard " + r.Shard + ")"
	}
	s := junitSuite{Name: "schism" + shard, Time: junitSeconds(r.Wall.Seconds()), Properties: []junitProperty{
		{"commit", r.Commit}, {"shard", r.Shard}, {"verdict", r.VerdictWord()}, {"end", r.End.String()},
		{"summary", r.Sentence()}}}
	s.Notes = printable.Text(r.chartsText() + lines("", r.Figures) + lines("", r.remarks()) + r.Notes() +
		lines("not tested: ", r.notTested()))
	for _, check := range r.Checks {
		c := junitCaseOf(check)
		if check.File == "" {
			c.Name += shard
		}
		s.add(c)
	}
	for _, skipped := range r.Skipped {
		if skipped.IsChosen { // another job reports the others, and readers would merge the two tests
			c := junitCaseOf(&Check{File: skipped.File})
			c.Facts += "skipped " + oneLine(skipped.Reason) + "\n"
			c.Skipped = &junitProblem{Message: oneLine(skipped.Reason)}
			s.add(c)
		}
	}
	// Readers show a report as passed unless one of its tests has a failure or an error. A skipped test will not do.
	if r.End.IsPremature() || r.VerdictWord() != "valid" && s.Failures+s.Errors == 0 {
		c := junitCase{Class: "hunt", Name: "verdict" + shard, Time: junitSeconds(0)}
		c.Error = &junitProblem{Message: r.Sentence(), Type: r.End.String(),
			Text: printable.Text(lines("", r.remarks()))}
		s.add(c)
	}
	report, _ := xml.MarshalIndent(junitSuites{Suite: s}, "", "  ") // texts and integers always have an encoding
	return xml.Header + plainLines.Replace(string(report)) + "\n"
}

// add adds a test to the suite, and counts it.
func (s *junitSuite) add(c junitCase) {
	s.Cases = append(s.Cases, c)
	s.Tests++
	switch {
	case c.Failure != nil:
		s.Failures++
	case c.Error != nil:
		s.Errors++
	case c.Skipped != nil:
		s.Skipped++
	}
}

// plainLines replaces the escapes of package xml for line feeds and tabs by the characters. Only attributes need the
// escapes, and no attribute here has such characters.
var plainLines = strings.NewReplacer("&#xA;", "\n", "&#x9;", "\t")

// junitCaseOf returns the element of the report for c.
func junitCaseOf(c *Check) junitCase {
	j := junitCase{Class: "fresh", Name: oneLine(c.Name()), Time: junitSeconds(c.Spent.Seconds())}
	if c.File != "" {
		j.Class = "corpus"
	}
	fact := func(name, value string) {
		if value != "" {
			j.Facts += name + " " + oneLine(value) + "\n"
		}
	}
	fact("scenario", c.Scenario)
	fact("file", c.File)
	fact("seeds", c.Seeds)
	fact("runs", strconv.Itoa(c.Runs))
	problem := &junitProblem{}
	for _, f := range c.Failures {
		if f.Status == Weakened {
			fact("weakened", f.Headline+"\n"+f.Text)
		}
		if f.HasSeed {
			fact("seed", strconv.FormatUint(f.Seed, 10))
		}
		fact("violation", f.ID)
		fact("case", f.Case)
		if f.Status == c.Status() && problem.Message == "" {
			problem.Message = oneLine(Located{c, f}.summary())
			problem.Type = oneLine(f.ID)
		}
		problem.Text += oneLine(Located{c, f}.summary()) + "\n" + printable.Text(Located{c, f}.report().String())
	}
	switch c.Status() {
	case Failed, Open, Stale:
		j.Failure = problem
	case Unknown, Weakened:
		j.Error = problem
	case Unfinished:
		j.Skipped = &junitProblem{Message: "the hunt ended before this test was complete"}
	}
	return j
}

// junitSeconds writes seconds as JUnit does.
func junitSeconds(s float64) string { return fmt.Sprintf("%.3f", s) }
