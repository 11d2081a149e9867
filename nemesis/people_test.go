package nemesis_test

import (
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/sim"
)

func TestSchedulesAreReadAsPeopleWriteThem(t *testing.T) {
	for text, want := range map[string]string{
		"1S CRASH N1":                                "1s crash n1",
		"\t1s\tCrash  Leader \t":                     "1s crash leader",
		"1s crash n1\r\n":                            "1s crash n1",
		"# by hand\r1s crash n1\r":                   "1s crash n1",
		"\ufeff1s crash n1":                          "1s crash n1",
		"1s\u00a0crash\u202fn1":                      "1s crash n1",
		"1500 ms crash n1":                           "1.5s crash n1",
		"1.5 s crash n1":                             "1.5s crash n1",
		"90s crash n1":                               "1m30s crash n1",
		"2min crash n1":                              "2m0s crash n1",
		"2 minutes crash n1":                         "2m0s crash n1",
		"1m30s crash n1":                             "1m30s crash n1",
		"20us crash n1":                              "20µs crash n1",
		"20μs crash n1":                              "20µs crash n1",
		"1s crash node 2":                            "1s crash n2",
		"1s crash Server 2":                          "1s crash n2",
		"1s crash client 1":                          "1s crash c1",
		"1s crash n1 losing 20 %":                    "1s crash n1 losing 20%",
		"1s split {n1, n2}|{N3,n4} # the minority":   "1s split {n1 n2} | {n3 n4}",
		"1s Split {n1 n2} | REST":                    "1s split {n1 n2} | rest",
		"1s split Leader+1 | rest":                   "1s split leader+1 | rest",
		"1s partition n1 n2 | n3,n4":                 "1s split {n1 n2} | {n3 n4}",
		"1s crash n1 n2":                             "1s crash {n1 n2}",
		"1s bridge":                                  "1s bridge all",
		"1s ring":                                    "1s ring all",
		"1s cut n1<->n2":                             "1s cut n1 <-> n2",
		"1s cut n1->n2":                              "1s cut n1 -> n2",
		"1s cut n1 → n2":                             "1s cut n1 -> n2",
		"1s cut n2":                                  "1s cut n2",
		"1s slow n1 5 ms .. 50 ms":                   "1s slow n1 5ms..50ms",
		"1s slow n1 5ms…50ms":                        "1s slow n1 5ms..50ms",
		"1s AFTER leader-elected #2 Heal":            "1s after leader-elected#2 heal",
		"1s When write-pending ON n1 BEFORE 2s heal": "1s when write-pending on n1 before 2s heal",
		"1s links all LOSS 5% Latency 1MS..2MS":      "1s links all loss 5% latency 1ms..2ms",
	} {
		if s, err := nemesis.ParseSchedule(text); err != nil || s.String() != want+"\n" {
			t.Errorf("%q is read as %q, %v; want %q", text, s, err, want)
		}
	}
	for text, want := range map[string]string{
		"1,5s crash n1":            `want a duration, not "1,5s"; did you mean 1.5s?`,
		"5 crash n1":               `want a duration, not "5"; a unit is missing, such as 5s`,
		"1s crash n1 losing 2,5%":  `want a percentage, not "2,5%"; did you mean 2.5%?`,
		"1s slow n1 5..50ms":       `want a duration, not "5"; a unit is missing`,
		"1s crash 2":               `want a node, not "2"; did you mean n2, 2 servers?`,
		"1s crash n1 x2":           `column 13: unexpected "x2"`,
		"1s KILL n1":               `unknown fault "KILL"; did you mean crash?`,
		"1s netsplit {n1}":         `did you mean split?`,
		"1s before +2s heal":       `want a time from the start of the run, not "+2s"`,
		"1s crash n02":             `want a node, not "n02"`,
		"1s after leader-elected:": `a fault is missing`,
	} {
		if s, err := nemesis.ParseSchedule(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q is read as %q, %v; want the error %q", text, s, err, want)
		}
	}
}

func TestRelativeTimesCountFromTheLineBefore(t *testing.T) {
	for _, test := range []struct{ text, want string }{
		{"+1s heal", "1s heal"},
		{"2s cut n1\n# wait\n\n+1s heal\n+500 ms recover", "2s cut n1\n3s heal\n3.5s recover"},
		{"2s cut n1\n+1s after elected heal", "2s cut n1\n1s after elected heal"},
		{"2s after elected#2 cut n1\n+1s heal", "2s after elected#2 cut n1\n3s after elected#2 heal"},
	} {
		if s, err := nemesis.ParseSchedule(test.text); err != nil || s.String() != test.want+"\n" {
			t.Errorf("%q is read as %q, %v; want %q", test.text, s, err, test.want)
		}
	}
	last := time.Duration(sim.MaxTime).String() + " heal\n"
	for _, text := range []string{last + "+1s heal", "5s restore n1 disk as of +1s"} {
		if s, err := nemesis.ParseSchedule(text); err == nil {
			t.Errorf("%q is read as %q", text, s)
		}
	}
}

// TestTypingErrorsAreNoticed changes each character of each fault in several ways. The result is refused, or it is a
// valid fault: no line becomes nothing.
func TestTypingErrorsAreNoticed(t *testing.T) { testTypingErrors(t, 1, "5s ") }

// testTypingErrors puts each of the beginnings before every nth fault.
func testTypingErrors(t *testing.T, nth int, beginnings ...string) {
	run := names
	run.Marks.Names, run.Messages.More, run.Provocations.More = []string{"leader-elected"}, true, true
	tried, refused, same := 0, 0, 0
	for n := 0; n < len(forms); n += nth {
		for _, begin := range beginnings {
			line := begin + forms[n].text
			if _, err := run.ParseSchedule(line); err != nil {
				continue // with a number of 0, for instance
			}
			for i := range len(line) {
				rest := line[i+1:]
				for _, typed := range []string{"", line[i:i+1] + line[i:i+1], "x", "9", " ", string(line[i] ^ 1), "-"} {
					changed := line[:i] + typed + rest
					if strings.Count(changed, "#") > strings.Count(line, "#") {
						continue // a comment
					}
					tried++
					s, err := run.ParseSchedule(changed)
					switch {
					case err != nil:
						refused++
					case len(s) != 1:
						t.Errorf("%q has %d faults", changed, len(s))
					case s.String() == line+"\n":
						same++
					default:
						if err := run.Check(s); err != nil {
							t.Errorf("%q is read as %q, which is refused: %v", changed, s, err)
						}
					}
				}
			}
		}
	}
	if tried < 10_000 || refused < tried/2 || same == 0 {
		t.Errorf("of %d lines, %d are refused, and %d mean the same", tried, refused, same)
	}
}

// FuzzCheckedSchedule: a schedule prints as text that is read as the same schedule, and that has no other errors.
func FuzzCheckedSchedule(f *testing.F) {
	f.Add(leaderDies)
	for script := range roleScripts {
		f.Add(strings.ReplaceAll(script, ";", "\n"))
	}
	for _, form := range forms {
		f.Add("1s " + form.text)
	}
	for _, e := range nemesis.Examples() {
		f.Add("1s " + e.Text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		first, err := names.ParseSchedule(text)
		if err != nil {
			return
		}
		second, err := names.ParseSchedule(first.String())
		if err != nil || second.String() != first.String() {
			t.Fatalf("%q prints\n%swhich is read as\n%s, %v", text, first, second, err)
		}
	})
}
