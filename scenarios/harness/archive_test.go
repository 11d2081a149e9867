package harness

import "testing"

func TestFileThatMisspellsAMissingInputIsRefused(t *testing.T) {
	for name, want := range map[string]string{
		"pin": "unknown file", "schedul": "unknown file", "notes": "", "story": "", "pins.": "", "pi": "",
	} {
		rigFails(t, name, archive{name: {}}.checkNames(), want)
	}
}

func TestOnlyTheMarkerOfAKnownFileIsRespelled(t *testing.T) {
	rigWant(t, "spaces and capitals", respellMarker(" --  Schedule\t--"), "-- schedule --")
	for _, line := range []string{"-- Notes --", "-- Schedule -- x", "--- Schedule --", "-- Schedule ---", "--"} {
		rigWant(t, line, respellMarker(line), line)
	}
}
