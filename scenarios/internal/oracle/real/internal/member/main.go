// Command member is the release of etcd that schism models, with the two flags that the recorder needs. The recorder
// builds it for the scripts on etcd, unless it is given an installed one.
package main

import (
	"flag"
	"fmt"
	"os"

	"go.etcd.io/etcd/api/v3/version"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/storage/wal"
)

func main() {
	file := flag.String("config-file", "", "the `file` with the member's configuration")
	printsVersion := flag.Bool("version", false, "print the release")
	flag.Parse()

	if *printsVersion {
		fmt.Println("etcd Version:", version.Version)
		return
	}
	if err := run(*file); err != nil {
		fmt.Fprintln(os.Stderr, "etcd-member:", err)
		os.Exit(2)
	}
}

// run runs a member until it stops by itself.
func run(file string) error {
	wal.SegmentSizeBytes = 1 << 20 // each server would reserve 128 MB
	config, err := embed.ConfigFromFile(file)
	if err != nil {
		return err
	}
	e, err := embed.StartEtcd(config)
	if err != nil {
		return err
	}

	select {
	case <-e.Server.StopNotify():
		return nil
	case err := <-e.Err():
		return err
	}
}
