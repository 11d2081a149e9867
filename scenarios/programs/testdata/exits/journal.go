package main

import (
	"bytes"
	"log"
	"os"
	"syscall"
	"time"
)

// record is the entry that each write adds to the journal, if the server has one.
var record = append(bytes.Repeat([]byte("x"), 999), '\n')

// openJournal removes a torn record at the end of the journal, and exits if another record is damaged.
func openJournal() *os.File {
	data, _ := os.ReadFile("journal")
	whole := data[:bytes.LastIndexByte(data, '\n')+1]
	if len(bytes.ReplaceAll(whole, record, nil)) > 0 {
		log.Fatal("the journal is damaged")
	}
	f, err := os.OpenFile("journal", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	check(err)
	check(f.Truncate(int64(len(whole))))
	return f
}

// appendRecord removes the stored part of a record after an error, unless the server has the bug "short-write".
func appendRecord(f *os.File) error {
	info, err := f.Stat()
	check(err)
	if _, err = f.Write(record); err != nil && *bug != "short-write" {
		check(f.Truncate(info.Size()))
	}
	return err
}

// watchSpace exits once the disk is nearly full, before any write has failed.
func watchSpace() {
	for range time.Tick(10 * time.Millisecond) {
		var disk syscall.Statfs_t
		if syscall.Statfs(".", &disk) == nil && disk.Bfree < 100 {
			log.Fatal("too little space")
		}
	}
}
