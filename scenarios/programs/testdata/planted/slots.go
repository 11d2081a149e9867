package main

import (
	"bytes"
	"os"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"
)

const sector = 512

// slots is a shared mapping with one sector for each key.
var slots []byte

func mapSlots() {
	f, err := os.OpenFile("slots", os.O_RDWR|os.O_CREATE, 0o644)
	check(err)
	check(f.Truncate(26 * sector))
	slots, err = syscall.Mmap(int(f.Fd()), 0, 26*sector, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	check(err)
	_, err = f.Write(slices.Clone(slots)) // the last process may have left data whose sync has failed
	check(err)
	check(f.Sync())
	syncPath(".")
	for slot := range slices.Chunk(slots, sector) {
		if slot[0] != 0 {
			apply(string(bytes.TrimRight(slot, "\x00")))
		}
	}
}

func storeSlot(record string) {
	slot := slots[int(record[0]-'a')*sector:][:sector]
	clear(slot)
	if copy(slot, record); mode == "mmap-synced" {
		check(unix.Msync(slots, unix.MS_SYNC))
	}
}
