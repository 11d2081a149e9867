// Command schism-farm is the command schism with subcommands for hunts on many machines; see [farm.Main].
package main

import (
	"schism/cmd/farm"
	"schism/scenarios"
)

func main() { farm.Main(scenarios.All...) }
