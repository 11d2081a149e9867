package nemesis

import (
	"strings"
	"testing"

	"schism/sim"
)

func TestErrorsGiveAnExampleThatWorks(t *testing.T) {
	for servers := 1; servers <= 5; servers++ {
		open := NameList{More: true}
		names := &Names{Servers: servers, Clients: 2, Marks: open, States: open, Messages: open, Provocations: open}
		for _, e := range Examples() {
			verb, _, _ := strings.Cut(e.Text, " ")
			lines := []string{e.Text, "1s " + e.Text + " }", "1s when } " + e.Text, "1s " + verb + " \x01"}
			for _, line := range lines {
				_, err := names.ParseSchedule(line)
				_, example, found := strings.Cut(err.Error(), "(a valid line: ")
				_, wrong := names.ParseSchedule(strings.TrimSuffix(example, ")"))
				if !found || wrong != nil || (servers == 5 && !strings.Contains(example, verb)) {
					t.Errorf("%q with %d servers: %v; the example: %v", line, servers, err, wrong)
				}
			}
		}
	}
}

func TestExamplesKeepTheirFaultIfServersCountFromZero(t *testing.T) {
	defer sim.Rename(0, nil)()
	names := &Names{Servers: 1, Clients: 2}
	for _, verb := range []string{"jump", "drift", "pause", "isolate", "crash"} {
		_, err := names.ParseSchedule("1s " + verb + " n1")
		if want := "(a valid line: 2s " + verb + " "; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestDriftInPercent(t *testing.T) {
	for _, test := range []struct{ text, want string }{
		{"10%", "100000ppm"}, {"-0.05 %", "-500ppm"}, {"+150%", "1500000ppm"}, {"5 PPM", "5ppm"},
		{"-91%", ""}, {"0.00001%", ""}, {"%", ""}, {"-%", ""}, {"10", ""}, {"1.-5%", ""}, {"999999%", ""},
	} {
		got := ""
		if f, err := ParseFault("drift n1 " + test.text); err == nil {
			got = strings.TrimPrefix(f.String(), "drift n1 ")
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", test.text, got, test.want)
		}
	}
}

func TestExampleForASynonymHasTheSuggestedFault(t *testing.T) {
	for _, s := range synonyms {
		for name := range strings.FieldsSeq(s.names) {
			verb := strings.Fields(faultsMeantBy(name)[0])[0]
			_, err := ParseSchedule("1s " + name + " n1")
			if want := "(a valid line: 2s " + verb; err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got %v, want %s", name, err, want)
			}
		}
	}
}
