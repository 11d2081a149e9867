package services_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/internal/clients/objects"
	"schism/scenarios/services"
	"schism/sim"
)

// variant selects the behaviour of the servers. By default, n1 saves each update before it answers, and the others
// refuse all requests.
type variant struct {
	localReads bool // the others copy the log of n1, and answer reads
	forgets    bool // n1 does not save every third update
	noFinals   bool // all servers refuse final reads
	deaf       bool // n3 ignores the log of n1
	slow       bool // n1 sends its log only every 40 s

	flushes time.Duration // n1 saves its log with this period, and not before each answer
	wipes   bool          // n1 ignores its log at each start
	noSync  bool          // n1 never syncs its log
	dirty   bool          // n1 saves and answers each update after 300 ms, but shows it at once
}

func system(w services.Workload, v variant) scenarios.System {
	service := w.Service()
	w.Model = cmp.Or(w.Model, "kv")
	return scenarios.System{Sizes: []int{3}, Service: service, Server: func(id sim.NodeID, _ []sim.NodeID) sim.Machine {
		return &server{variant: v, id: id, model: w.Model, reads: service.ReadOnly, store: objects.New(w.Model)}
	}}
}

type server struct {
	variant
	id    sim.NodeID
	model string
	reads func(model.Request) bool
	store *objects.Store
	log   []string
	// delayed holds the functions that send the answers of the variant dirty.
	delayed []func(*sim.Effects)
}

const flushTimer, answerTimer = 1, 2

type logMessage struct{ log []string }

func (*logMessage) Kind() string                   { return "Log" }
func (m *logMessage) String() string               { return fmt.Sprint(len(m.log), " entries") }
func (m *logMessage) Fold(d sim.Digest) sim.Digest { return d.Mix(uint64(len(m.log))) }

func (s *server) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch ev.Kind {
	case sim.Start:
		data, err := ev.Disk.ReadFile("log")
		if err != nil && !errors.Is(err, sim.ErrNotExist) {
			out.Exit(err.Error())
		} else if s.id == sim.Server(1) {
			if s.wipes {
				data = nil
			}
			if s.flushes > 0 {
				out.SetTimer(flushTimer, s.flushes, s.flushes)
			}
			s.replay(strings.FieldsFunc(string(data), func(r rune) bool { return r == '\n' }))
			s.save(out)
			out.SetTimer(0, 0, 0)
		}
	case sim.WriteFailed, sim.SyncFailed:
		out.Exit("the disk fails")
	case sim.Timeout:
		if ev.Timer == flushTimer {
			s.save(out)
			out.SetTimer(flushTimer, s.flushes, s.flushes)
		} else if ev.Timer == answerTimer {
			s.save(out)
			for _, send := range s.delayed {
				send(out)
			}
			s.delayed = nil
		} else if s.localReads {
			out.SendSafe(sim.Server(2), &logMessage{slices.Clip(s.log)})
			out.SendSafe(sim.Server(3), &logMessage{slices.Clip(s.log)})
			if s.slow {
				out.SetTimer(0, 40*time.Second, 40*time.Second)
			} else {
				out.SetTimer(0, 100*time.Millisecond, 3*time.Second)
			}
		}
	case sim.Receive:
		switch m := ev.Msg.(type) {
		case *logMessage:
			if !s.deaf || s.id != sim.Server(3) {
				s.store = objects.New(s.model)
				s.replay(m.log)
			}
		case *scenarios.Request[model.Request]:
			s.serve(m, out)
		}
	}
}

func (s *server) replay(log []string) {
	s.log = log
	for _, line := range log {
		client, text, _ := strings.Cut(line, " ")
		r, _ := model.ParseRequest(text)
		r.Client = client
		s.store.Apply(r)
	}
}

func (s *server) serve(r *scenarios.Request[model.Request], out *sim.Effects) {
	op := r.Op
	op.Client = r.Client.String()
	switch reads := s.reads(op); {
	case s.id != sim.Server(1) && !(reads && s.localReads), s.noFinals && op.Server != "":
		out.Send(r.Client, r.Refuse())
		return
	case !reads:
		s.log = append(s.log, fmt.Sprint(r.Client, " ", op))
		if s.dirty {
			if s.delayed == nil {
				out.SetTimer(answerTimer, 300*time.Millisecond, 300*time.Millisecond)
			}
			client, answer := r.Client, r.Answer(s.store.Apply(op))
			s.delayed = append(s.delayed, func(out *sim.Effects) { out.SendSafe(client, answer) })
			return
		}
		if s.flushes == 0 {
			s.save(out)
		}
	}
	if s.noSync {
		out.Send(r.Client, r.Answer(s.store.Apply(op)))
		return
	}
	out.SendSafe(r.Client, r.Answer(s.store.Apply(op)))
}

func (s *server) save(out *sim.Effects) {
	var data []byte
	for i, line := range s.log {
		if !s.forgets || i%3 != 2 {
			data = append(data, line+"\n"...)
		}
	}
	out.Replace("log", data)
	if !s.noSync {
		out.Sync(0)
	}
}
