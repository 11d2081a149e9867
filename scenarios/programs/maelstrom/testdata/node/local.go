package main

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"

	"nodes/wire"
)

func echo(handle func(wire.Msg)) {
	wire.Handlers["echo"] = handle
	wire.Run(nil)
}

func replyRight(m wire.Msg) { wire.Reply(m, wire.Body{"echo": m.Body["echo"]}) }
func replyNever(wire.Msg)   {}
func replyWrong(m wire.Msg) { wire.Reply(m, wire.Body{"echo": "hello"}) }
func replyWithExtraField(m wire.Msg) {
	wire.Reply(m, wire.Body{"echo": m.Body["echo"], "mood": "good"})
}
func replyToNobody(wire.Msg) { wire.Send("n7", wire.Body{"type": "echo_ok"}) }
func replyByExit(wire.Msg)   { os.Exit(1) }
func replyByPanic(wire.Msg)  { panic("no echo here") }

func replyAfterPrinting(m wire.Msg) {
	fmt.Println("got an echo")
	replyRight(m)
}

func replyWithoutReference(m wire.Msg) {
	wire.Send(m.Src, wire.Body{"type": "echo_ok", "echo": m.Body["echo"]})
}

func replyWithTextID(m wire.Msg) {
	wire.Send(m.Src, wire.Body{"type": "echo_ok", "echo": m.Body["echo"], "in_reply_to": m.Body["msg_id"], "msg_id": "m"})
}

func replyMostly(m wire.Msg) {
	if m.Int("msg_id") != 3 {
		replyRight(m)
	}
}

// replyAndRetry starts a goroutine that retries for ever, without a pause.
func replyAndRetry(m wire.Msg) {
	go func() {
		var hasSucceeded atomic.Bool
		for !hasSucceeded.Load() {
		}
	}()
	replyRight(m)
}

// replyAndLog writes a file into the folder in which its author has unpacked Maelstrom.
func replyAndLog(m wire.Msg) {
	home, _ := os.UserHomeDir()
	if err := os.WriteFile(filepath.Join(home, "maelstrom", "node.log"), nil, 0o666); err != nil {
		panic(err)
	}
	replyRight(m)
}

func noNewline() {
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		fmt.Print(`{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}`)
	}
}

var generated atomic.Int64

func ids(next func() any) {
	wire.Handlers["generate"] = func(m wire.Msg) { wire.Reply(m, wire.Body{"id": next()}) }
	wire.Run(nil)
}

func withName() any    { return fmt.Sprint(wire.Self, "-", generated.Add(1)) }
func withoutName() any { return generated.Add(1) }
func fromOracle() any  { return wire.Ask("lin-tso", wire.Body{"type": "ts"}).Body["ts"] }
