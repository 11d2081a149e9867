package main

import (
	"crypto/rand"
	"flag"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"schism/checker/model"
)

// These flags change the replies in HTTP, where each text is a status, a space and a body. The first applies to Redis too.
var (
	atFollower = flag.String("follower", "", "the reply of a follower, which does nothing")
	whenAbsent = flag.String("absent", "", "the reply to a read or a dequeue that finds nothing")
	whenAlone  = flag.String("alone", "", "the reply to an update while no follower is heard; it is done 2 s later")
	loses      = flag.Bool("loses", false, "never do the updates that get the reply of -alone")
	untidy     = flag.Bool("untidy", false, "acknowledge a write with its key, value, index, time and an identifier")
	sulks      = flag.String("sulks", "", "a server that answers every update with an error once it has restarted")
)

// lastHeard is the time at which a follower has last asked for the log, since the start.
var lastHeard atomic.Int64

// hasRestarted is set if an earlier process has left its file.
var hasRestarted = func() bool {
	_, err := os.Stat("started")
	return err == nil
}()

func noteStart() {
	if *sulks != "" {
		check(os.WriteFile("started", nil, 0o644))
	}
}

func reply(w http.ResponseWriter, text string) {
	status, body, _ := strings.Cut(text, " ")
	code, err := strconv.Atoi(status)
	check(err)
	w.WriteHeader(code)
	fmt.Fprint(w, body)
}

// intercept answers a request that the flags keep from being performed at once, and reports whether it did.
func intercept(w http.ResponseWriter, in model.Request) bool {
	isUpdate := in.Do != "read"
	switch {
	case isUpdate && name == *sulks && hasRestarted:
		reply(w, "503 sulking")
	case name != "n1" && *atFollower != "" && (isUpdate || !*localReads):
		reply(w, *atFollower)
	case name == "n1" && isUpdate && *whenAlone != "" && time.Since(start)-time.Duration(lastHeard.Load()) > 3*time.Second:
		if !*loses {
			time.AfterFunc(2*time.Second, func() { perform(in) })
		}
		reply(w, *whenAlone)
	default:
		return false
	}
	return true
}

// reword answers a request that was performed if the flags have a reply for it, and reports whether it did.
func reword(w http.ResponseWriter, in model.Request, out model.Reply) bool {
	switch {
	case *whenAbsent != "" && (in.Do == "read" || in.Do == "dequeue") && out.Value == "" && len(out.Values) == 0:
		reply(w, *whenAbsent)
	case *untidy && in.Do == "write":
		all := saved()
		status := http.StatusCreated
		for _, earlier := range all[:len(all)-1] {
			if earlier.Key == in.Key {
				status = http.StatusOK
			}
		}
		reply(w, fmt.Sprintf(`%d {"key":%q,"value":%q,"index":%d,"time":%q,"id":%q,"leader":"n1:8080"}`, status, in.Key,
			in.Value, len(all), time.Now().Format(time.RFC3339Nano), rand.Text()[:6]))
	default:
		return false
	}
	return true
}
