// Command nodes is the node for Maelstrom that its first argument names. One program holds them all, so that the tests
// link only once.
package main

import (
	"os"
	"strings"

	"nodes/counter"
	"nodes/gossip"
	"nodes/kafka"
	"nodes/raftkv"
)

var nodes = map[string]func(){
	"echo-right":         func() { echo(replyRight) },
	"echo-prints":        func() { echo(replyAfterPrinting) },
	"echo-silent":        func() { echo(replyNever) },
	"echo-wrong":         func() { echo(replyWrong) },
	"echo-extra-field":   func() { echo(replyWithExtraField) },
	"echo-no-reference":  func() { echo(replyWithoutReference) },
	"echo-no-receiver":   func() { echo(replyToNobody) },
	"echo-text-id":       func() { echo(replyWithTextID) },
	"echo-exits":         func() { echo(replyByExit) },
	"echo-panics":        func() { echo(replyByPanic) },
	"echo-forgets":       func() { echo(replyMostly) },
	"echo-retries":       func() { echo(replyAndRetry) },
	"echo-logs-at-home":  func() { echo(replyAndLog) },
	"no-newline":         noNewline,
	"ids-right":          func() { ids(withName) },
	"ids-no-name":        func() { ids(withoutName) },
	"ids-timestamps":     func() { ids(fromOracle) },
	"broadcast-resends":  func() { gossip.Main(true) },
	"broadcast-once":     func() { gossip.Main(false) },
	"counter-right":      func() { counter.Main(counter.None) },
	"counter-blind":      func() { counter.Main(counter.BlindWrite) },
	"counter-stale-read": func() { counter.Main(counter.StaleRead) },
	"crdt-right":         func() { crdt(true) },
	"crdt-alone":         func() { crdt(false) },
	"proxy-lin":          func() { proxy("lin-kv") },
	"proxy-seq":          func() { proxy("seq-kv") },
	"proxy-lww":          func() { proxy("lww-kv") },
	"echo-waits":         echoWaits,
	"primary":            func() { primary(false) },
	"primary-hangs":      func() { primary(true) },
	"raft-right":         func() { raftkv.Main(raftkv.None) },
	"raft-local-read":    func() { raftkv.Main(raftkv.LocalRead) },
	"raft-any-vote":      func() { raftkv.Main(raftkv.AnyVote) },
	"raft-own-commits":   func() { raftkv.Main(raftkv.OwnCommits) },
	"txn-right":          func() { transactions(inLinKV) },
	"txn-no-rollback":    func() { transactions(withoutRollback) },
	"txn-alone":          func() { transactions(inMemory) },
}

// families holds the nodes whose names have the form FAMILY:MODE.
var families = map[string]func(mode string){
	"kv":           singleKV,
	"set":          singleSet,
	"counter":      singleCounter,
	"kafka":        kafka.Single,
	"kafka-shared": kafka.Shared,
	"slow":         slowEcho,
}

func main() {
	if family, mode, ok := strings.Cut(os.Args[1], ":"); ok {
		families[family](mode)
		return
	}
	nodes[os.Args[1]]()
}
