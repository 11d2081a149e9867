// Command schism tests Go programs and protocols by deterministic simulation; see docs/reference/command.md.
//
//	schism list                                   the scenarios
//	schism run raft/kv/update-delete --seed 7     one run, as a story
//	schism hunt all --seeds 1-2000                many runs, up to the first violation
//	schism merge shard-*.json                     the sum of the shards of a hunt
//	schism ci --junit junit.xml                   the saved cases and new seeds, for each commit
//	schism save raft/kv/canary --seed 7           a run as a case file
//	schism replay raft-kv-canary-7.txtar          the same run again, checked event by event
//	schism shrink raft/kv/canary --seed 7         a smaller run with the same violation
//	schism explain raft/kv/canary --seed 7        the causes of a violation, and when it became inevitable
//	schism diverge raft/kv/swarm --seed 7         two runs with one seed, which must be equal
//	schism check history.edn --model register     the verdict on a history from any tool
//	schism test ./...                             existing Go tests, by seed and in virtual time
//	schism init ./cmd/myserver                    a starter test for an unmodified Go server
//	schism hunt .                                 the scenarios of the test TestSchism in or below this folder
//	schism linux go test                          a command in a Linux container, for macOS and Windows
//	schism incidents                              published outages, each as a run
//	schism serve                                  the teaching page, in a browser
//
// The exit code is 0 if all runs are valid, 1 for a violation, 2 for a wrong call or output that cannot be written, 3
// if a run has no verdict, 4 if a run is not the one that was saved, 130 after an interrupt.
package main

import (
	"schism/cmd/schism/command"
	"schism/scenarios"
)

func main() { command.Main(scenarios.All...) }
