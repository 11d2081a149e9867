package main

import (
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"nodes/wire"
)

var kvRequests = []string{"read", "write", "cas"}

// proxy passes each request on to a service.
func proxy(service string) {
	for _, kind := range kvRequests {
		wire.Handlers[kind] = func(m wire.Msg) { wire.Reply(m, wire.Ask(service, m.Body).Body) }
	}
	wire.Run(nil)
}

// primary passes each request on to n0, which passes it on to lin-kv. That is wrong if a message arrives twice. With
// hangs, n0 first pings n1, and serves no request any more once a ping is lost.
func primary(hangs bool) {
	var mu sync.Mutex
	wire.Handlers["ping"] = func(m wire.Msg) { wire.Reply(m, wire.Body{}) }
	for _, kind := range kvRequests {
		wire.Handlers[kind] = func(m wire.Msg) {
			if wire.Self != "n0" {
				wire.Reply(m, wire.Ask("n0", m.Body).Body)
				return
			}
			mu.Lock()
			if hangs && wire.Ask("n1", wire.Body{"type": "ping"}).Failed() {
				return
			}
			mu.Unlock()
			wire.Reply(m, wire.Ask("lin-kv", m.Body).Body)
		}
	}
	wire.Run(nil)
}

// crdt is a set of additions, which serves the workloads g-set and pn-counter. With gossips, it sends the whole set to
// its peers every second.
func crdt(gossips bool) {
	var mu sync.Mutex
	additions := map[string]any{}
	isSet := false
	wire.Handlers["add"] = func(m wire.Msg) {
		mu.Lock()
		defer mu.Unlock()
		additions[fmt.Sprint(m.Src, "/", m.Int("msg_id"))] = m.Int("delta") + m.Int("element")
		isSet = m.Body["element"] != nil
		wire.Reply(m, wire.Body{})
	}
	wire.Handlers["merge"] = func(m wire.Msg) {
		mu.Lock()
		defer mu.Unlock()
		isSet = isSet || m.Body["is_set"] == true
		for id, n := range m.Body["additions"].(map[string]any) {
			additions[id] = int(n.(float64))
		}
	}
	wire.Handlers["read"] = func(m wire.Msg) {
		mu.Lock()
		defer mu.Unlock()
		var elements []any
		sum := 0
		for _, n := range additions {
			elements = append(elements, n)
			sum += n.(int)
		}
		if isSet {
			wire.Reply(m, wire.Body{"value": elements})
		} else {
			wire.Reply(m, wire.Body{"value": sum})
		}
	}
	wire.Run(func() {
		for range time.Tick(time.Second) {
			mu.Lock()
			for _, p := range wire.Peers {
				if gossips {
					wire.Send(p, wire.Body{"type": "merge", "additions": additions, "is_set": isSet})
				}
			}
			mu.Unlock()
		}
	})
}

// transactions serves both transactional workloads. update applies a change to the whole database atomically, and
// reports whether it has committed.
func transactions(update func(change func(map[string]any)) bool) {
	wire.Handlers["txn"] = func(m wire.Msg) {
		steps := m.Body["txn"].([]any)
		if update(func(db map[string]any) { perform(steps, db) }) {
			wire.Reply(m, wire.Body{"txn": steps})
		} else {
			wire.Reply(m, wire.Error(30))
		}
	}
	wire.Run(nil)
}

func perform(steps []any, db map[string]any) {
	for _, s := range steps {
		step := s.([]any)
		key := fmt.Sprint(step[1])
		switch step[0] {
		case "r":
			step[2] = db[key]
		case "w":
			db[key] = step[2]
		case "append":
			list, _ := db[key].([]any)
			db[key] = append(list[:len(list):len(list)], step[2])
		}
	}
}

// inLinKV keeps the database under one key of lin-kv, which never loses a message.
func inLinKV(change func(map[string]any)) bool {
	old, _ := wire.Ask("lin-kv", wire.Body{"type": "read", "key": "db"}).Body["value"].(string)
	db := map[string]any{}
	json.Unmarshal([]byte(old), &db)
	change(db)
	next, _ := json.Marshal(db)
	cas := wire.Body{"type": "cas", "key": "db", "from": old, "to": string(next), "create_if_not_exists": true}
	return !wire.Ask("lin-kv", cas).Failed()
}

var (
	memoryMu sync.Mutex
	memory   = map[string]any{}
)

// inMemory gives each node a database of its own.
func inMemory(change func(map[string]any)) bool {
	memoryMu.Lock()
	defer memoryMu.Unlock()
	change(memory)
	return true
}

// withoutRollback aborts every third transaction, but keeps its writes.
func withoutRollback(change func(map[string]any)) bool {
	return inMemory(change) && generated.Add(1)%3 != 0
}
