package inflight

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"sync"
)

// This file carries the messages of a worker that decide the verdict. They take a pipe and not the files of the record,
// which may be on a full disk.

// pipeVariable holds the descriptor, or on Windows the handle, of a worker's end of the pipe.
const pipeVariable = "SCHISM_INTERNAL_PIPE"

// message is a line of JSON in the pipe. One of its fields is set.
type message struct {
	// Tally is a new line of talliesFile.
	Tally *tally `json:",omitempty"`
	// State is the value of a [Checkpoint].
	State json.RawMessage `json:",omitempty"`
	// Exit is the code of [Exit].
	Exit *int `json:",omitempty"`
}

// endOfMessages is the line that the supervisor itself writes once its worker has ended. It cannot wait for the end of
// the pipe, which a child of the worker may hold open.
const endOfMessages = "end\n"

// supervisor is the worker's end of the pipe. Its file is nil in other processes.
var supervisor struct {
	sync.Mutex
	file *os.File
}

// connect opens the worker's end of the pipe, if it has one.
func connect() {
	if descriptor, err := strconv.ParseUint(os.Getenv(pipeVariable), 10, 64); err == nil {
		keepFromChildren(uintptr(descriptor))
		supervisor.file = os.NewFile(uintptr(descriptor), "supervisor")
	}
	os.Unsetenv(pipeVariable)
}

// send sends m to the supervisor, if there is one.
func send(m message) {
	supervisor.Lock()
	defer supervisor.Unlock()
	if supervisor.file != nil {
		_ = json.NewEncoder(supervisor.file).Encode(m) // it fails only if the supervisor has died
	}
}

// inbox holds the messages of a worker: all tallies, and the latest of the others.
type inbox struct {
	tallies []tally
	state   []byte
	exit    *int
}

// listen gives a worker that is not started yet its pipe. The caller must call end once the worker has ended, or has
// failed to start.
func (c *child) listen() (end func() inbox, err error) {
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	c.Env = append(c.Env, fmt.Sprint(pipeVariable, "=", passTo(c.Cmd, w)))

	received := make(chan inbox)
	go func() { received <- receive(bufio.NewReader(r)) }()
	return func() inbox {
		defer r.Close()
		_, _ = w.WriteString("\n" + endOfMessages) // the worker may have died in the middle of a line
		w.Close()
		return <-received
	}, nil
}

// receive reads the pipe up to endOfMessages.
func receive(pipe *bufio.Reader) (all inbox) {
	for {
		line, err := pipe.ReadBytes('\n')
		if err != nil || string(line) == endOfMessages {
			return all
		}

		var m message
		switch err := json.Unmarshal(line, &m); {
		case err != nil: // the line is empty or incomplete
		case m.Tally != nil:
			all.tallies = append(all.tallies, *m.Tally)
		case m.State != nil:
			all.state = m.State
		default:
			all.exit = m.Exit
		}
	}
}
