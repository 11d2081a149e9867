package files

import (
	"os"
	"testing"
)

// TestLogsNeedNoSearch judges 22 pairs of concurrent appends, which have 2^22 orders, and one read.
func TestLogsNeedNoSearch(t *testing.T) {
	for name, want := range map[string]string{"log-pairs-valid.jsonl": "valid", "log-pairs-lost.jsonl": "invalid"} {
		r, err := Judge(os.DirFS("testdata"), name, Options{Model: "log", Steps: 200_000})
		if err != nil || r.Verdict != want || r.By != "direct" {
			t.Errorf("%s: %+v, %v; want %s by the direct check", name, r, err, want)
		}
	}
}
