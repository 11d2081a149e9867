package programs

import (
	"strings"
	"testing"

	"schism/scenarios/internal/clients/maintenance"
)

func TestTrialSendsATransferForTwoServers(t *testing.T) {
	requests := maintenance.Requests{{Name: "transfer", Disrupts: true},
		{Name: "remove", Disrupts: true, Removes: true}}
	got := trialRequests(requests, 3).String()
	if !strings.Contains(got, "n1 transfer") || !strings.Contains(got, "n3 transfer") ||
		strings.Contains(got, "n1 remove") {
		t.Error(got)
	}
}
