//go:build js && wasm && !lessononly

package main

import (
	"encoding/json"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool/recording"
)

func init() { define("schismOpen", open) }

// opening is the argument of schismOpen: the text of a case file, and the schedule with which the case runs instead of
// its own, if it is not null.
type opening struct {
	Case     string  `json:"case"`
	Schedule *string `json:"schedule"`
}

// open runs a case.
func open(text []byte) (any, error) {
	var o opening
	if err := json.Unmarshal(text, &o); err != nil {
		return nil, err
	}
	c, err := scenarios.ParseCase([]byte(o.Case))
	if err != nil {
		return nil, err
	}
	if o.Schedule != nil {
		if err := harness.Reschedule(c, *o.Schedule); err != nil {
			return nil, err
		}
	}
	r, err := recording.Report(c, scenarios.Options{Audit: true})
	return map[string]any{"recording": r}, err
}
