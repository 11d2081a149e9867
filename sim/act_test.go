package sim

import (
	"reflect"
	"slices"
	"testing"
)

// TestEverythingThatAFaultMayDoIsNoted calls each method of Control: whatever changes a world has touched something.
func TestEverythingThatAFaultMayDoIsNoted(t *testing.T) {
	asks := []string{"Now", "Servers", "Clients", "Leader", "Leaders", "Up", "Dead", "DefaultLink", "DefaultTaskDelay",
		"DefaultDisk", "DefaultClock", "InFile", "Minority", "Dependencies", "Aim", "Struck", "Undoing",
		"Unaffected", "For", "Preferred", "Shuffle", "Voters"}
	w := NewWorld(Config{Servers: 2, Chooser: NewSeeded(1), Limit: 1,
		NewServer: func(NodeID) Machine { return idle{} }})
	control := reflect.ValueOf(Control{w: w, records: true})
	for m := range control.Type().Methods() {
		// The faults on single messages touch only the links of those; see TestHoldStopsItsNumbersAlone.
		if slices.Contains([]string{"Record", "HoldMessages", "SettleHeld", "EndHolds"}, m.Name) {
			continue
		}
		node := Server(1)
		var args []reflect.Value
		for a := 1; a < m.Type.NumIn(); a++ {
			arg := reflect.New(m.Type.In(a)).Elem()
			if arg.Type() == reflect.TypeFor[NodeID]() {
				arg.Set(reflect.ValueOf(node))
				node = Server(2)
			}
			args = append(args, arg)
		}
		w.acts = w.acts[:0]
		control.Method(m.Index).Call(args)
		if touches := len(w.touched()) > 0; touches == slices.Contains(asks, m.Name) {
			t.Errorf("%s touches %v", m.Name, w.touched())
		}
	}
}

// idle is a machine that does nothing.
type idle struct{}

func (idle) Step(Time, Event, *Effects) {}
