package main

import (
	"fmt"
	"strconv"
	"sync"
	"time"

	"nodes/wire"
)

// serve handles requests one at a time. If handle returns nil, there is no reply.
func serve(handle func(kind string, m wire.Msg) wire.Body, kinds ...string) {
	var mu sync.Mutex
	for _, kind := range kinds {
		wire.Handlers[kind] = func(m wire.Msg) {
			mu.Lock()
			defer mu.Unlock()
			if reply := handle(kind, m); reply != nil {
				wire.Reply(m, reply)
			}
		}
	}
	wire.Run(nil)
}

// singleKV serves lin-kv on one node.
func singleKV(mode string) {
	store := map[int]any{}
	serve(func(kind string, m wire.Msg) wire.Body {
		key := m.Int("key")
		old, exists := store[key]
		switch {
		case mode == "refuses-"+kind && (exists || kind == "write"):
			return wire.Error(11)
		case kind == "write" && mode == "drops-zero" && m.Int("value") == 0:
		case kind == "write":
			store[key] = m.Body["value"]
		case kind == "read" && !exists && mode == "invents-zero":
			return wire.Body{"value": 0}
		case !exists:
			return wire.Error(20)
		case kind == "read": // this conversion is right for all values below a million
			n, _ := strconv.Atoi(fmt.Sprint(old))
			return wire.Body{"value": n}
		case old != m.Body["from"] && mode == "wrong-code":
			return wire.Error(20)
		case old != m.Body["from"] && mode != "never-compares", mode == "never-matches":
			return wire.Error(22)
		case mode == "mute-cas":
			return nil
		default:
			store[key] = m.Body["to"]
		}
		return wire.Body{}
	}, kvRequests...)
}

// singleSet serves broadcast and g-set on one node.
func singleSet(mode string) {
	var elements []int
	if mode == "invents-zero" {
		elements = []int{0}
	}

	result := "value"
	serve(func(kind string, m wire.Msg) wire.Body {
		element := m.Int("message") + m.Int("element")
		switch {
		case kind == "topology" && mode == "no-topology":
			return nil
		case kind == "topology":
			result = "messages"
		case kind == "read" && mode == "tires" && time.Since(started) > 10*time.Second:
			return nil
		case kind == "read":
			return wire.Body{result: elements}
		case element != 0 || mode != "drops-zero":
			elements = append(elements, element)
			if mode == "denies" && len(elements) == 2 {
				return wire.Error(11)
			}
		}
		return wire.Body{}
	}, "topology", "broadcast", "add", "read")
}

var started = time.Now()

// singleCounter serves both counters on one node.
func singleCounter(mode string) {
	sum := 0
	serve(func(kind string, m wire.Msg) wire.Body {
		switch {
		case kind == "read":
			return wire.Body{"value": sum}
		case mode == "twice":
			sum += 2 * m.Int("delta")
		case mode == "only-grows":
			sum += max(0, m.Int("delta"))
		}
		return wire.Body{}
	}, "add", "read")
}

// slowEcho delays the replies of the named node by a second, or those of "all" nodes by 100 ms.
func slowEcho(slow string) {
	echo(func(m wire.Msg) {
		switch slow {
		case wire.Self:
			time.Sleep(time.Second)
		case "all":
			time.Sleep(100 * time.Millisecond)
		}
		replyRight(m)
	})
}

// echoWaits awaits a result that no goroutine computes.
func echoWaits() {
	wire.Handlers["echo"] = func(m wire.Msg) { wire.Reply(m, <-make(chan wire.Body)) }
	wire.Run(nil)
}
