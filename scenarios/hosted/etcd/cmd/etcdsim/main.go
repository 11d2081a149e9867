// Command etcdsim hunts for violations in etcd, and replays, shrinks and explains them.
package main

import (
	"strings"

	"hosted/etcd"

	"schism/cmd/schism/command"
	"schism/scenarios"
)

func main() {
	const usage = "the `release` of etcd, such as 3.6 or 3.5.4; 3.6,3.7 is a rolling upgrade"
	command.MainWithFlag("release", usage, func(value string) (scenarios.Table, error) {
		release, upgrade, _ := strings.Cut(value, ",")
		return etcd.Config{Release: release, Upgrade: upgrade}.Table()
	})
}
