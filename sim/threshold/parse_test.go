package threshold

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestRulesAreMetByTheirQuorums(t *testing.T) {
	tests := []struct {
		text       string
		met, unmet uint64
	}{
		{"4", 0b11101, 0b10101},
		{"majority", 0b10101, 0b00101},
		{"all", 0b11111, 0b01111},
		{"any", 0b10000, 0},
		{"ALL of(N1,n2)", 0b00011, 0b11101},
		{"majority of (n1:w3 n2 n3 n4:w0)", 0b00001, 0b11110},
		{"all of (majority, any of (n4 n5))", 0b10011, 0b00111},
	}
	for _, tt := range tests {
		t.Run(tt.text, func(t *testing.T) {
			r, err := Parse(tt.text, 5)
			if err != nil || !r.Spares(^tt.met) || r.Spares(^tt.unmet) || r.IsPlain == strings.Contains(tt.text, "of") {
				t.Errorf("%+v, %v", r, err)
			}
		})
	}
}

func TestWrongRulesNameTheirColumn(t *testing.T) {
	tests := []struct{ text, want string }{
		{"", "column 1: want a number from 1, or majority, all or any, but the rule ends"},
		{"0", "column 1: want a number from 1"},
		{"most", `column 1: want a number from 1, or majority, all or any, not "most"`},
		{"6", "column 1: want at most 5, since a run has 5 servers"},
		{"2 (n1 n2)", `column 3: want the end of the rule, or "of" and a list, not "("`},
		{"2 of n1", `column 6: want "(", not "n1"`},
		{"2 of (n1 n2", `column 12: want ")", but the rule ends`},
		{"2 of (n1 n2))", "column 13: want the end of the rule"},
		{"all of ()", "column 1: the list of this rule has no server"},
		{"any of (3 of (n1 n2))", "column 9: want at most 2, which is the weight of its list"},
		{"2 of (n1 n6)", "column 10: want one of n1 to n5 (--servers"},
		{"2 of (n1 n0)", "column 10: want one of n1 to n5"},
		{"2 of (n1 n1)", "column 10: want each server once"},
		{"2 of (n1:2 n2)", "column 7: want a server such as n1, or n1:w2"},
		{"2 of (n1:w101)", "a weight up to 100"},
		{"2 of (ü c1)", "column 7: want a server"},
		{strings.Repeat("1 of (", 6) + "n1" + strings.Repeat(")", 6), "column 33: lists are nested beyond"},
		{strings.Repeat(" ", MaxBytes) + "1", "limit of 1000 bytes"},
	}
	for _, tt := range tests {
		t.Run(tt.want, func(t *testing.T) {
			if _, err := Parse(tt.text, 5); err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("%.40q: %v", tt.text, err)
			}
		})
	}

	if _, err := Parse("all of (n1)", MaxServers+1); err == nil {
		t.Error("a list is accepted among too many servers")
	}
}

// checkParse requires of an accepted rule that all servers meet it, that none do not, and that its text means the same.
func checkParse(text string) error {
	r, err := Parse(text, 4)
	if err != nil {
		return nil
	}
	again, err := Parse(r.Text, 4)
	if err != nil || !r.Spares(0) || r.Spares(0b1111) {
		return fmt.Errorf("%q: %+v, %v", text, r, err)
	}
	for missing := range uint64(16) {
		if again.Spares(missing) != r.Spares(missing) {
			return fmt.Errorf("%q differs from %q", text, r.Text)
		}
	}
	return nil
}

func TestAnyWordsGiveARuleOrAnError(t *testing.T) {
	words := rapid.SampledFrom([]string{"2", "all of (", "1 of (", "majority", "n1", "n2:w2", "n3:w0", ")", ")", ","})
	rapid.Check(t, func(t *rapid.T) {
		list := strings.Join(rapid.SliceOfN(words, 0, 6).Draw(t, "words"), " ")
		if err := checkParse("any of ( " + list + ")"); err != nil {
			t.Fatal(err)
		}
	})
}

func FuzzParse(f *testing.F) {
	f.Add("all of (majority, any of (n1:w2 n4))")
	f.Fuzz(func(t *testing.T, text string) {
		if err := checkParse(text); err != nil {
			t.Error(err)
		}
	})
}
