// Command etcdsim hunts for violations in etcd, and replays, shrinks and explains them.
package main

import (
	"log"

	"hosted/etcd"

	"schism/cmd/schism/command"
)

func main() {
	table, err := etcd.Table()
	if err != nil {
		log.Fatal(err)
	}
	command.Main(table...)
}
