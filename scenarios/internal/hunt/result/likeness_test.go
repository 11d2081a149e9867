package result

import "testing"

func TestOnlyCertainNeedsTellAFailureFromASavedOne(t *testing.T) {
	const id = "linearizability"
	needing := func(f Faults) *Shrunk {
		return &Shrunk{Needs: f, Faults: f.count(), HasRestart: f&(Crash|PowerLoss) != 0}
	}
	for _, tt := range []struct {
		name, id     string
		saved, found *Shrunk
		want         Likeness
	}{
		{"a new power loss", id, needing(Crash), needing(PowerLoss), Distinct},
		{"a new crash", id, needing(network), needing(Crash), Distinct},
		{"a new disk error", id, needing(Crash), needing(diskError), Distinct},
		{"a crash that only silences", id, needing(network), &Shrunk{Needs: Crash, HasRestart: true, Avoidable: Crash},
			Alike},
		{"a partition for a crash", id, needing(Crash), needing(network), Related},
		{"a crash for a power loss", id, needing(PowerLoss), needing(Crash), Related},
		{"a delay for a partition", id, needing(network), needing(delay), Alike},
		{"an unshrunk failure", id, needing(0), nil, Alike},
		{"an unshrunk saved failure", id, &Shrunk{Needs: PowerLoss, IsAborted: true}, needing(0), Alike},
		{"another level", "level:local-reads", needing(network), needing(network), Alike},
		{"another check of lost state", "wrong-count", needing(Crash), needing(Crash), Related},
		{"a panic with the same fault", "panic:f", needing(Crash), needing(Crash), SameFaults},
		{"a panic without the fault", "panic:f", needing(network), needing(0), Distinct},
	} {
		t.Run(tt.name, func(t *testing.T) {
			found := &Failure{Kind: Kind{ID: tt.id}, Story: Story{Shrunk: tt.found}}
			if got := ContrastOf(Kind{ID: id}, tt.saved, found).Likeness; got != tt.want {
				t.Errorf("the likeness is %d, want %d", got, tt.want)
			}
		})
	}
}

func TestAPanicInAnotherFunctionMayBeTheSavedOne(t *testing.T) {
	needs := &Shrunk{Needs: network, Faults: 1}
	found := &Failure{Kind: Kind{ID: "panic:renamed"}, Story: Story{Shrunk: needs}}
	if got := ContrastOf(Kind{ID: "panic:f"}, needs, found).Likeness; got != Related {
		t.Errorf("the likeness is %d, want %d", got, Related)
	}
}

func TestWrappedMessageIsTheSameExit(t *testing.T) {
	saved := Kind{ID: "exit:main.main", Subkind: "bad block"}
	isOther := map[string]bool{"bad block": false, "open: bad block": false, "": false, "no lock": true}
	for message, want := range isOther {
		if got := HasOtherMessage(saved, Kind{ID: saved.ID, Subkind: message}); got != want {
			t.Errorf("%q: got %t", message, got)
		}
	}
}
