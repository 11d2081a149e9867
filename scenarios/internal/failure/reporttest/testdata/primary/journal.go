package main

import (
	"encoding/json"
	"os"
)

// journal holds the latest values. A test crashes at lines of this file, by their numbers.
var journal = map[string]string{}

func addToJournal(key, value string) {
	journal[key] = value
	save("journal", journal)
	if len(journal) > 1 {
		fold()
	}
}

// fold wrongly empties the journal before it saves the table.
func fold() {
	clear(journal)
	save("journal", journal)
	save("table", values)
}

func save(file string, content map[string]string) {
	data, _ := json.Marshal(content)
	check(os.WriteFile(file+".new", data, 0o644))
	check(os.Rename(file+".new", file))
}

func loadJournal() {
	for _, file := range []string{"table", "journal"} {
		if data, err := os.ReadFile(file); err == nil {
			check(json.Unmarshal(data, &values))
		}
	}
}
