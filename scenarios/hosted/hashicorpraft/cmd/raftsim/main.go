// Command raftsim hunts for violations in the server on hashicorp/raft, and replays, shrinks and explains them.
package main

import (
	"hosted/hashicorpraft"

	"schism/cmd/schism/command"
)

func main() {
	command.MainWithFlag("reads", "the `mode` of reads: barrier, verify, or the bug memory", hashicorpraft.Table)
}
