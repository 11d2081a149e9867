package padding

import (
	"testing"

	"schism/checker/model"
)

func expand(value string) string { return Expand(model.Request{Value: value}).Value }

func TestValuesExpandAndContract(t *testing.T) {
	a, b := Short("1.2", 4096), Short("2.10.3", 100)
	damaged := []byte(expand(a))
	damaged[512] = 0
	var memo Memo
	for full, want := range map[string]string{
		expand(a):             a,
		expand(a) + expand(b): a + b,
		expand(a)[:100]:       a + "(differs-at-byte-100)",
		string(damaged):       a + "(differs-at-byte-512)",
		expand(a) + "x":       a + "x",
		"1.2":                 "1.2",
	} {
		if got := Contract(model.Reply{Values: []string{full}}).Values[0]; got != want {
			t.Errorf("got %.60q, want %q", got, want)
		}
		if got := memo.contract(full); got != want {
			t.Errorf("with a memo: got %.60q, want %q", got, want)
		}
	}
	if len(expand(a)) != 4096 || Remove(a) != "1.2" {
		t.Errorf("%s has %d bytes, and is %s without them", a, len(expand(a)), Remove(a))
	}
}

func FuzzContract(f *testing.F) {
	f.Add("1.2~20Babc 1.3~9B")
	f.Fuzz(func(t *testing.T, text string) {
		if len(short.FindAllString(text, 2)) == 0 && new(Memo).contract(text) != text {
			t.Errorf("%q has changed", text)
		}
		new(Memo).contract(text)
	})
}
