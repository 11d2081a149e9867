package sites

import "testing"

func TestDeclarationsWithoutAUniqueNameHaveThatOfTheirFile(t *testing.T) {
	for source, want := range map[string]string{
		"func f() {}": "f", "func init() {}": "a.go", "var v int": "a.go",
		"func (t *T) init() {}": "T.init", "func () f() {}": "f",
	} {
		if got := parseLines("a.go", []byte("package m\n"+source), "")[0].Function; got != want {
			t.Errorf("%s: got %s, want %s", source, got, want)
		}
	}
}
