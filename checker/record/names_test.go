package record

import "testing"

// Small integers have a table of their own, which must name values as the map does.
func TestValuesOfOtherKindsGetOtherNames(t *testing.T) {
	var n names
	for _, text := range []string{"0", "7", "4194303", "4194304", "12345678", "-7"} {
		number := &value{kind: kindNumber, text: text}
		quoted := &value{kind: kindText, text: text}
		for range 2 {
			if first, second := n.of(number), n.of(quoted); first != text || second != text+"(text)" {
				t.Errorf("%s: got the names %s and %s", text, first, second)
			}
		}
	}
	for _, text := range []string{"07", "+7", "6"} {
		if got := n.of(&value{kind: kindText, text: text}); got != text {
			t.Errorf("the text %s has the name %s", text, got)
		}
	}
}
