package kafka

import "nodes/wire"

// shared keeps each log and each committed offset under one key of a service.
type shared struct {
	service string
	// isBlind makes the node write without comparing, which is wrong.
	isBlind bool
}

// Shared runs a node of a cluster. The mode is the name of the service, or "blind".
func Shared(mode string) {
	s := shared{service: mode}
	if mode == "blind" {
		s = shared{"lin-kv", true}
	}

	wire.Handlers["send"] = s.send
	wire.Handlers["poll"] = s.poll
	wire.Handlers["commit_offsets"] = s.commit
	wire.Handlers["list_committed_offsets"] = s.list
	wire.Run(nil)
}

func (s shared) read(key string) any {
	return wire.Ask(s.service, wire.Body{"type": "read", "key": key}).Body["value"]
}

// update changes the value of a key, and reports success. After a failure, the outcome is unknown.
func (s shared) update(key string, change func(old any) any) bool {
	for {
		old := s.read(key)
		request := wire.Body{"type": "cas", "key": key, "from": old, "to": change(old), "create_if_not_exists": true}
		if s.isBlind {
			request = wire.Body{"type": "write", "key": key, "value": request["to"]}
		}
		if reply := wire.Ask(s.service, request); reply.Int("code") != 22 {
			return !reply.Failed()
		}
	}
}

func (s shared) send(m wire.Msg) {
	reply := wire.Body{}
	add := func(old any) any {
		log, _ := old.([]any)
		reply["offset"] = len(log)
		return append(log, m.Body["msg"])
	}
	if !s.update("log "+m.Body["key"].(string), add) {
		reply = wire.Error(13)
	}
	wire.Reply(m, reply)
}

func (s shared) poll(m wire.Msg) {
	msgs := map[string][][2]any{}
	for key, from := range m.Body["offsets"].(map[string]any) {
		log, _ := s.read("log " + key).([]any)
		for offset := int(from.(float64)); offset < len(log); offset++ {
			msgs[key] = append(msgs[key], [2]any{offset, log[offset]})
		}
	}
	wire.Reply(m, wire.Body{"msgs": msgs})
}

func (s shared) commit(m wire.Msg) {
	reply := wire.Body{}
	for key, offset := range m.Body["offsets"].(map[string]any) {
		raise := func(old any) any {
			committed, _ := old.(float64)
			return max(committed, offset.(float64))
		}
		if !s.update("committed "+key, raise) {
			reply = wire.Error(13)
		}
	}
	wire.Reply(m, reply)
}

func (s shared) list(m wire.Msg) {
	offsets := map[string]any{}
	for _, key := range m.Body["keys"].([]any) {
		if offset := s.read("committed " + key.(string)); offset != nil {
			offsets[key.(string)] = offset
		}
	}
	wire.Reply(m, wire.Body{"offsets": offsets})
}
