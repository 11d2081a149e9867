package main

import (
	"os"
	"strings"
)

// appendRecord writes a record in two parts, and syncs it.
func appendRecord(key, value string) {
	f, err := os.OpenFile("records", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	check(err)
	defer f.Close()
	_, err = f.WriteString(key + " ")
	check(err)
	_, err = f.WriteString(value + "\n") // a test crashes at this line, by its number
	check(err)
	check(f.Sync())
}

// readRecords stops at a torn record, but does not remove it.
func readRecords() {
	data, _ := os.ReadFile("records")
	for line := range strings.Lines(string(data)) {
		fields := strings.Fields(line)
		if len(fields) != 2 {
			return
		}
		values[fields[0]] = fields[1]
	}
}
