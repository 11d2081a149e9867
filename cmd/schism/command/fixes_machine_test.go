//go:build expensive

package command_test

import (
	"encoding/json"
	"time"

	"schism/checker/model"
	"schism/nemesis"
	"schism/scenarios"
	"schism/sim"
)

// drawerStore loses unsynced writes. Its other words are half fixes of that bug, and bugs that fail a part of all runs.
var drawerStore = bugStore{
	bugs: []lifeBug{{"unsynced", "linearizability", "2800ms crash n1 losing 100%; 2900ms restart n1", ""}},
	system: func(r revision) scenarios.System {
		y := scenarios.System{Cost: 5, Service: lifeWorkload(r).Service()}
		y.Server = func(sim.NodeID, []sim.NodeID) sim.Machine {
			return &drawer{is: r, values: map[string]string{}}
		}
		if r["exits"] {
			y.Observers = func() []sim.Observer { return []sim.Observer{exitsOfDrawer{}} }
		}
		if r["assumes-power"] {
			y.Assumes = nemesis.TakesUnsynced
		}
		return y
	},
}

// exitsOfDrawer reports the message of a drawer as a whole program's call of log.Fatal would.
type exitsOfDrawer struct{}

func (exitsOfDrawer) Observe(_ sim.View, s *sim.StepInfo) error {
	if d, ok := s.Machine.(*drawer); ok && d.message != "" {
		return &sim.Violation{ID: "exit:main.main", Subkind: d.message, Detail: d.message}
	}
	return nil
}

// drawer is a key-value store on one server.
type drawer struct {
	is     revision
	values map[string]string
	writes int
	// isUnlucky is set in about a third of the incarnations, as the seed decides.
	isUnlucky bool
	// isHasty is set in about half of them, independently.
	isHasty bool
	// message is set once the server has given up.
	message string
}

const (
	luckTimer = iota
	syncTimer
)

func (d *drawer) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	switch {
	case ev.Kind == sim.Start:
		data, _ := ev.Disk.ReadFile("data")
		if json.Unmarshal(data, &d.values) != nil && now > 0 && d.is["panics-instead"] {
			panic("the data is lost")
		}
		if d.is["panics-at-restart"] && data != nil {
			panic("the file exists")
		}
		if d.is["exits-at-restart"] && data != nil {
			d.message = "open: the file exists"
		}
		if d.is["exits-reworded"] && data != nil {
			d.message = "open: there is a file"
		}
		if d.is["panics-instead"] && data == nil {
			out.Replace("data", []byte("{}"))
		}
		out.SetTimer(luckTimer, 0, time.Millisecond)
	case ev.Kind == sim.Timeout && ev.Timer == luckTimer:
		d.isUnlucky = time.Duration(now)%time.Millisecond > 700*time.Microsecond
		d.isHasty = time.Duration(now).Microseconds()%2 == 0
		if d.is["often-exits"] && d.isUnlucky && now > sim.Time(time.Second) {
			d.message = "open: the file is locked"
		}
	case ev.Kind == sim.Timeout:
		out.Sync(0)
	}

	r, isRequest := ev.Msg.(*scenarios.Request[model.Request])
	switch {
	case !isRequest:
	case d.isUnlucky && d.is["often-panics"], d.isHasty && d.is["hasty-panics"], d.is["always-panics"]:
		panic("planted")
	case r.Op.Do != "read":
		d.write(r, out)
	case d.isUnlucky && d.is["often-blind"]:
		out.Send(r.Client, r.Answer(model.Reply{}))
	case d.is["garbles"]:
		out.Send(r.Client, r.Answer(model.Reply{Value: "?"}))
	default:
		out.Send(r.Client, r.Answer(model.Reply{Value: d.values[r.Op.Key]}))
	}
}

func (d *drawer) write(r *scenarios.Request[model.Request], out *sim.Effects) {
	d.writes++
	d.values[r.Op.Key] = r.Op.Value
	data, _ := json.Marshal(d.values)
	if d.is["syncs-before"] {
		out.Sync(0)
	}
	out.Replace("data", data)

	switch {
	case d.is["unsynced"]:
		out.Mark("unsynced")
	case d.is["syncs-later"]:
		out.SetTimer(syncTimer, time.Second, time.Second)
	case d.is["syncs-before"], d.is["panics-instead"]:
	case d.is["syncs-at-first"] && d.writes > 2:
	case d.is["syncs-mostly"] && d.isHasty:
	case d.is["syncs-if-lucky"] && d.isUnlucky:
	default:
		out.Sync(0)
		out.SendSafe(r.Client, r.Answer(model.Reply{}))
		return
	}
	out.Send(r.Client, r.Answer(model.Reply{}))
}
