//go:build !lessononly

package lesson

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
	"schism/sim/printable"
)

// ErrNoStage is wrapped by the error for a run that the stage cannot show.
var ErrNoStage = errors.New("the stage shows only the built-in Raft and ZAB, with at most 9 servers and 500,000 events")

// maxEvents bounds the run of a film, which a browser must hold whole. Five idle servers of ZAB make about 430,000
// events in the half hour that faults may last.
const maxEvents = 500_000

// Watched is a run with its film.
type Watched struct {
	Report *harness.Report
	Film   *film.Film
}

// Watch films the run of a case with the given options. The film has the digest and the verdict of that run.
func Watch(c *harness.Case, o harness.Options) (*Watched, error) {
	protocol := &c.Scenario.System.Protocol
	otherSystem := fmt.Errorf("%w, and %s has other servers", ErrNoStage, c.Scenario.Name)
	switch {
	case protocol.Deployment.Forced == nil: // only the built-in servers show their member lists
		return nil, otherSystem
	case c.Servers > maxServers:
		return nil, fmt.Errorf("%w, and this run has %d servers", ErrNoStage, c.Servers)
	}

	o.MaxEvents = cmp.Or(o.MaxEvents, maxEvents+1) // a longer run is refused without waiting for its end
	report, err := c.Run(o)
	if err != nil {
		return nil, err
	}
	if report.Events > maxEvents {
		return nil, fmt.Errorf("%w, and this run has more after %.0f s", ErrNoStage, report.End.Sub(0).Seconds())
	}

	camera := film.NewCamera(film.Run{IsZAB: protocol.Reign == "epoch", Servers: c.Servers, Result: report.Result,
		Verdict: report.Verdict, Violations: report.Violations, Unwrap: behindDesk, State: harness.StateOf(report),
		HasCalls: classify.HasCalls(report.Schedule)})
	o.Trace = camera
	o.Watch = camera
	o.Story = false
	o.Audit = false
	again, err := c.Run(o)
	if err != nil {
		return nil, err
	}
	if again.Digest != report.Digest {
		return nil, fmt.Errorf("the run has the digest %s, but had %s while it was filmed", report.Digest, again.Digest)
	}

	f := camera.Film()
	if f == nil {
		return nil, otherSystem
	}
	return &Watched{Report: report, Film: f}, nil
}

// behindDesk is film.Run.Unwrap. The page's engine has no calls, so package film does not import theirs.
func behindDesk(m sim.Machine) (client sim.Machine, call int) {
	if desk, ok := m.(*calls.Desk); ok {
		return desk.Client, desk.CallNumber()
	}
	return m, 0
}

// Catalog is [Catalog] for a page that only plays this run. command repeats the run in a terminal.
func (w *Watched) Catalog(command string) any {
	type recorded struct {
		brief.Overview
		Command string `json:"command"`
	}

	x := Experiment{Protocol: strings.ToLower(w.Film.Name), Servers: len(w.Film.Servers), Seed: w.Report.Seed,
		Seconds: int(w.Film.End.Sub(0)/time.Second) + 1, Switches: []string{},
		Work: slices.Repeat([][]string{{}}, len(w.Film.Clients))}
	overview := harness.OverviewOf(w.Report)
	if clients := len(w.Film.Clients); w.Film.End < w.Report.End || clients < w.Report.Scenario.Clients {
		overview.Heading += fmt.Sprintf("; the film shows %s and %.0f s", printable.Count(clients, "client"),
			w.Film.End.Sub(0).Seconds())
	}
	return map[string]any{"chapters": []chapter{}, "challenges": []Challenge{}, "switches": []Switch{}, "opening": x,
		"film": w.Film.Packed(), "recorded": recorded{overview, command}}
}
