package command

import (
	"encoding/xml"
	"fmt"
	"io"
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
}

// junitCase is a case of the corpus, or a scenario.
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

// writeJUnit writes the report in the format of JUnit. Cases that failed, are open or are stale count as failures, and
// those without a verdict as errors.
//
// Readers merge tests with equal names, so a shard that passes could hide one that fails. Each shard runs every
// scenario, and therefore adds its number to their names. A saved case runs in one shard, and keeps its name.
func writeJUnit(w io.Writer, g *guard) error {
	shard := ""
	if g.shard.Of > 1 {
		shard = " (shard " + g.shard.String() + ")"
	}
	s := junitSuite{Name: "schism" + shard, Time: junitSeconds(g.wall.Seconds()), Properties: []junitProperty{
		{"commit", g.commit}, {"shard", g.shard.String()}, {"verdict", g.outcome()}}}
	for i := range g.checked {
		c := junitCaseOf(&g.checked[i])
		if g.checked[i].file == "" {
			c.Name += shard
		}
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
	report, err := xml.MarshalIndent(junitSuites{Suite: s}, "", "  ")
	if err != nil {
		return err
	}
	_, err = io.WriteString(w, xml.Header+plainLines.Replace(string(report))+"\n")
	return err
}

// plainLines replaces the escapes of package xml for line feeds and tabs by the characters. Only attributes need the
// escapes, and no attribute here has such characters.
var plainLines = strings.NewReplacer("&#xA;", "\n", "&#x9;", "\t")

// junitCaseOf returns the element of the report for c.
func junitCaseOf(c *checked) junitCase {
	j := junitCase{Class: "fresh", Name: oneLine(c.name()), Time: junitSeconds(c.spent.Seconds())}
	if c.file != "" {
		j.Class = "corpus"
	}
	fact := func(name, value string) {
		if value != "" {
			j.Facts += name + " " + oneLine(value) + "\n"
		}
	}
	fact("scenario", c.scenario)
	fact("file", c.file)
	fact("seeds", c.seeds)
	fact("runs", strconv.Itoa(c.runs))
	problem := &junitProblem{}
	for i := range c.failures {
		f := &c.failures[i]
		if f.result == weakened {
			fact("weakened", f.text)
			continue
		}
		if f.seeded {
			fact("seed", strconv.FormatUint(f.seed, 10))
		}
		fact("violation", f.id)
		fact("case", f.file)
		if f.result == c.result && problem.Message == "" {
			problem.Message, problem.Type = oneLine(f.headline()), oneLine(f.id)
		}
		problem.Text += oneLine(f.headline()) + "\n" + printable.Text(f.block())
	}
	problem.Text += c.rest()
	switch c.result {
	case failed, open, stale:
		j.Failure = problem
	case unknown:
		j.Error = problem
	case skipped:
		j.Skipped = &junitProblem{Message: "the run ended before"}
	}
	return j
}

// junitSeconds writes seconds as JUnit does.
func junitSeconds(s float64) string { return fmt.Sprintf("%.3f", s) }
