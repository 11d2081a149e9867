package classify

import (
	"testing"
	"time"

	"schism/nemesis"
	"schism/sim"
)

func TestFaultUnwrapsBefore(t *testing.T) {
	for _, tt := range []struct {
		action sim.Action
		fault  nemesis.Fault
		expiry sim.Time
	}{
		{nemesis.Heal{}, nemesis.Heal{}, sim.Never},
		{nemesis.Before{At: time.Second, Do: nemesis.Heal{}}, nemesis.Heal{}, sim.Time(time.Second)},
		{nil, nil, sim.Never},
	} {
		if fault, expiry := Fault(tt.action); fault != tt.fault || expiry != tt.expiry {
			t.Errorf("Fault(%v) = %v, %v, want %v, %v", tt.action, fault, expiry, tt.fault, tt.expiry)
		}
	}
}

func TestOnlyServersAreServers(t *testing.T) {
	for id, want := range map[sim.NodeID]bool{
		sim.Server(1): true, sim.Client(1): false, sim.Dependency(1): false, 0: false,
	} {
		if got := IsServer(id); got != want {
			t.Errorf("IsServer(%v) = %t, want %t", id, got, want)
		}
	}
}
