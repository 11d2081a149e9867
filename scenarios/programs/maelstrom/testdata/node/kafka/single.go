// Package kafka has nodes for the workload kafka.
package kafka

import (
	"slices"
	"sync"
	"time"

	"nodes/wire"
)

type entry struct {
	offset, message int
	at              time.Time
}

// single keeps its logs in memory. The modes "right", "sparse" and "late" are correct on one node.
type single struct {
	mode      string
	logs      map[string][]entry
	committed map[string]float64
}

// Single runs a node that does not talk to others.
func Single(mode string) {
	s := &single{mode, map[string][]entry{}, map[string]float64{}}
	var mu sync.Mutex
	for kind, handle := range map[string]func(wire.Msg) wire.Body{
		"send": s.send, "poll": s.poll, "commit_offsets": s.commit, "list_committed_offsets": s.list,
	} {
		wire.Handlers[kind] = func(m wire.Msg) {
			mu.Lock()
			defer mu.Unlock()
			if mode == "refuses-"+kind {
				wire.Reply(m, wire.Error(10))
				return
			}
			wire.Reply(m, handle(m))
		}
	}
	wire.Run(nil)
}

func (s *single) send(m wire.Msg) wire.Body {
	key := m.Body["key"].(string)
	e := entry{len(s.logs[key]), m.Int("msg"), time.Now()}
	switch s.mode {
	case "sparse":
		e.offset = 1000 + 7*e.offset
	case "counts-down":
		e.offset = 1000 - e.offset
	}
	s.logs[key] = append(s.logs[key], e)

	switch {
	case s.mode == "appends-twice":
		s.logs[key] = append(s.logs[key], entry{e.offset + 1, e.message, e.at})
	case s.mode == "invents" && e.offset == 1:
		s.logs[key] = append(s.logs[key], entry{offset: 2})
	case s.mode == "denies" && e.offset == 1:
		return wire.Error(11)
	}
	return wire.Body{"offset": e.offset}
}

func (s *single) poll(m wire.Msg) wire.Body {
	msgs := map[string][][2]int{}
	for key, from := range m.Body["offsets"].(map[string]any) {
		for _, e := range s.logs[key] {
			if s.shows(key, e, int(from.(float64))) {
				msgs[key] = append(msgs[key], [2]int{e.offset, e.message})
			}
		}

		switch s.mode {
		case "sparse":
			msgs[key] = msgs[key][:min(len(msgs[key]), 2)]
		case "reverses":
			slices.Reverse(msgs[key])
		}
	}
	return wire.Body{"msgs": msgs}
}

// shows reports whether a poll from an offset returns an entry.
func (s *single) shows(key string, e entry, from int) bool {
	switch {
	case s.mode == "late" && time.Since(e.at) < 12*time.Second,
		s.mode == "hides-first" && e.offset == 0 && len(s.logs[key]) > 1,
		s.mode == "hides-second" && e.offset == 1,
		s.mode == "hides-last" && e.offset == len(s.logs[key])-1,
		s.mode == "starts-after" && e.offset == from && from > 0:
		return false
	}
	return e.offset >= from || s.mode == "starts-at-zero"
}

func (s *single) commit(m wire.Msg) wire.Body {
	for key, offset := range m.Body["offsets"].(map[string]any) {
		s.committed[key] = max(s.committed[key], offset.(float64))
	}
	return wire.Body{}
}

func (s *single) list(m wire.Msg) wire.Body {
	offsets := map[string]float64{}
	for _, key := range m.Body["keys"].([]any) {
		if offset, exists := s.committed[key.(string)]; exists && s.mode != "forgets-commits" {
			offsets[key.(string)] = offset
		}
		if s.mode == "lists-ahead" {
			offsets[key.(string)] += 1000
		}
	}
	return wire.Body{"offsets": offsets}
}
