package printable

import "testing"

func TestValuesStayOnOneLine(t *testing.T) {
	tests := []struct{ value, word, line string }{
		{"1.2", "1.2", "1.2"},
		{"grün", "grün", "grün"},
		{"", `""`, ""},
		{" a", `" a"`, " a"},
		{`a"`, `"a\""`, `a"`},
		{"a\r\nb", `"a\r\nb"`, `a\r\nb`},
	}
	for _, test := range tests {
		t.Run(test.word, func(t *testing.T) {
			if word, line := Word(test.value), Line(test.value); word != test.word || line != test.line {
				t.Errorf("got %s and %s, want %s and %s", word, line, test.word, test.line)
			}
			if answer := Answer(nil, test.value); answer != test.line {
				t.Errorf("the answer is %s, want %s", answer, test.line)
			}
		})
	}
}
