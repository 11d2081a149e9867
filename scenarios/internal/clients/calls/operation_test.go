package calls

import (
	"testing"

	"pgregory.net/rapid"

	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/faults/classify"
)

// checkRoundTrip checks that a key and a value survive the notation of a script.
func checkRoundTrip(t rapid.TB, key, value string) {
	written, err := experiment.Parse("1s call "+Spell(Put, key, value)+"; 2s heal", nil)
	if err != nil {
		t.Fatal(err)
	}
	script, err := experiment.Parse(written.String(), nil)
	if err != nil || len(script) != 2 {
		t.Fatalf("%s is read as %s, %v", written, script, err)
	}

	text, by, isPinned := classify.CallOf(script[0].Do).Call()
	if op, err := Parse(text); err != nil || op != (Operation{text, Put, key, value}) || by != 0 || isPinned {
		t.Fatalf("%s is read as %+v, %v", written, op, err)
	}
}

func TestKeysAndValuesAreNeverNotation(t *testing.T) {
	text := rapid.OneOf(rapid.StringN(1, 8, -1), rapid.StringMatching(`(at|BY|n1|c1|call|->|[ ;#"\\{}|/.-]){1,4}`))
	rapid.Check(t, func(t *rapid.T) { checkRoundTrip(t, text.Draw(t, "key"), text.Draw(t, "value")) })
}

func FuzzSpell(f *testing.F) {
	f.Add("at", "n3")
	f.Add("a...b", "\xff")
	f.Fuzz(func(t *testing.T, key, value string) {
		if key != "" && value != "" && len(key+value) < 1000 {
			checkRoundTrip(t, key, value)
		}
	})
}
