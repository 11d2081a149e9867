package txn

import (
	"testing"

	"schism/checker"
)

// The last two transactions of each history are the final reads of two servers.
func TestEachAnomalyOfFinalReads(t *testing.T) {
	for _, test := range []struct{ history, anomaly string }{
		{"ax1 | rx1 rx1", ""},
		{"ax1 | rx rx1", "divergence"},
		{"ax1 | rx rx", "lost-append"},
	} {
		t.Run(test.history, func(t *testing.T) {
			txns := parse(test.history)
			txns[1].Server = "n1"
			txns[2].Server = "n2"
			report, err := Judge(Lists, Serializable, txns, checker.DefaultBudget)
			if err != nil {
				t.Fatal(err)
			}

			got := ""
			if report.Verdict == checker.Invalid {
				got = report.Anomalies[0].Name
			}
			if got != test.anomaly {
				t.Errorf("got %q, want %q", got, test.anomaly)
			}
		})
	}
}
