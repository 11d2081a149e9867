package harness

import "testing"

func TestIDOfAPropertyIsOneWordThatNamesNoOtherResult(t *testing.T) {
	const refusal = "want one word"
	for id, want := range map[string]string{"no-loss": "", "no loss": refusal, Clean: refusal, UnknownID: refusal} {
		rigRefuses(t, id, want, func() { new(Scenario).WithProperty(id, nil) })
	}
}
