package harness

import "testing"

func TestHeadOfACaseIsChecked(t *testing.T) {
	for head, want := range map[string]string{
		"schema 1\nscenario rig\nseed 1": "",
		"scenario rig\nschema 2\nseed 1": "",
		"schema 3\nscenario rig\nseed 1": "",
		"schema 4\nscenario rig\nseed 1": "schema:",
		"schema 2\nseed 1\nscenario rig": "the scenario before",

		rigHead + "simulator 99":             "",
		rigHead + "simulator -1":             "simulator:",
		rigHead + "seed 2":                   "a second",
		rigHead + "setting a 1\nsetting b 2": "",
		rigHead + "servers 3":                "",
		rigHead + "servers 0":                "servers:",
		rigHead + "servers 4":                "",
		rigHead + "servers 65":               "servers:",
		rigHead + "with-servers x":           "with-servers:",
		rigHead + "with-faults x":            "with-faults:",
		rigHead + "snapshot-every 1":         "",
		rigHead + "snapshot-every 0":         "snapshot-every:",
		rigHead + "expect lost":              "",
		rigHead + "expect":                   "expect:",
		rigHead + "expect two words":         "expect:",

		rigHead + "snapshot-every 99999999999999999999": "snapshot-every:",
	} {
		_, err := parseRigCase(head, "")
		rigFails(t, head, err, want)
	}
}

func TestOriginalRunHasOnlyParameters(t *testing.T) {
	const files = "-- original/workload --\n-- original/schedule --\n-- original/case --\nseed 2\n"
	for line, want := range map[string]string{"servers 2": "", "expect lost": "the original run"} {
		_, err := parseRigCase(rigHead+"guards lost", files+line)
		rigFails(t, line, err, want)
	}
}
