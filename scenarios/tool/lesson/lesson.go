// Package lesson has the chapters and the challenges of the teaching page, and runs its experiments.
//
// The build tag lessononly leaves out the methods that need the harness, so that the engine of the page stays small.
//
// This package serves schism's other packages, and is not stable API.
package lesson

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/cases/scheduletext"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim/printable"
)

// Experiment is one run of a cluster, as the page asks for it.
type Experiment struct {
	// Protocol is "raft" or "zab".
	Protocol string `json:"protocol"`
	// Servers is the number of servers, from 1 to 9.
	Servers int `json:"servers"`
	// Seed draws delays and timeouts.
	Seed uint64 `json:"seed,string"`
	// Schedule has the faults, in the fault language. "provoke n2 timeout" ends an election timeout in Raft.
	Schedule string `json:"schedule"`
	// Work has the operations of each client, in order. Each follows a pause, "970ms", or an earliest time, "at 2s".
	// The keys are color, x, y and z. A store skips the operations of the other store.
	//
	//	create color blue, put color green, delete color
	//	get color            the default read: linearizable in etcd, of one server's copy in ZooKeeper
	//	get color local      read one server's copy
	//	get color synced     read the newest value
	//	watch color
	//	join                 register under workers/, with a lease or as an ephemeral znode
	//	at 2s connect n3     from then on, ask n3 first; this line does not wait for the one before
	//	get color rev 2, swap color blue green, compact 3   (etcd)
	//	lock, store          create the ephemeral znode /lock; write to a storage with its zxid (ZooKeeper)
	Work [][]string `json:"work"`
	// Switches change how the servers work, see [Switches]. "election-quorum=4" and "commit-quorum=2" choose Raft's
	// quorums.
	Switches []string `json:"switches"`
	// Seconds is the length of the run, at most 60.
	Seconds int `json:"seconds"`
	// Classroom makes a run easier to follow: no message is lost by chance, the last server leads first, election
	// timers are recorded, and no client repeats a write. The page sets it, except for links of version 1.
	Classroom bool `json:"classroom,omitempty"`
}

// The bounds of an experiment.
const (
	maxServers = 9
	maxClients = 4
	maxSeconds = 60
	maxLines   = 200
)

// Play answers a request of the page: an experiment as JSON, which may name a challenge or the chapter of an exercise.
// The result is for encoding/json. It holds the facts and sentences of the run, and the grade.
func Play(request []byte) (any, error) {
	var x struct {
		Experiment
		Challenge string `json:"challenge"`
		Exercise  string `json:"exercise"`
	}
	var answer struct {
		Film  *film.Film `json:"film"`
		Grade *result    `json:"grade"`
	}
	err := json.Unmarshal(request, &x)
	if err == nil {
		answer.Film, err = x.film()
	}
	if err != nil {
		return nil, err
	}
	if c := cmp.Or(named(Challenges, x.Challenge), named(exercises, x.Exercise)); c != nil {
		answer.Grade = new(c.grade(&x.Experiment, answer.Film))
	}
	return answer, nil
}

// film runs the experiment.
func (x *Experiment) film() (*film.Film, error) {
	c, err := x.cluster()
	if err != nil {
		return nil, err
	}
	open := nemesis.NameList{More: true}
	names := nemesis.Names{Servers: c.Servers, Clients: c.Clients(), End: c.Length, Marks: open, Messages: open,
		Provocations: nemesis.NameList{Names: []string{cluster.Timeout}}}
	if err := names.Check(c.Schedule); err != nil {
		return nil, err
	}
	return film.Of(c)
}

// cluster checks the experiment and returns its cluster.
func (x *Experiment) cluster() (*cluster.Cluster, error) {
	switch {
	case x.Protocol != "raft" && x.Protocol != "zab":
		return nil, fmt.Errorf("want the protocol raft or zab, not %s", printable.Excerpt(x.Protocol))
	case x.Servers < 1 || x.Servers > maxServers:
		return nil, fmt.Errorf("want 1 to %d servers, not %d", maxServers, x.Servers)
	case len(x.Work) < 1 || len(x.Work) > maxClients:
		return nil, fmt.Errorf("want 1 to %d clients, not %d", maxClients, len(x.Work))
	case x.Seconds < 1 || x.Seconds > maxSeconds:
		return nil, fmt.Errorf("want 1 to %d seconds, not %d", maxSeconds, x.Seconds)
	case x.Classroom && len(slices.Concat(x.Work...)) > maxLines:
		return nil, fmt.Errorf("want at most %d operations", maxLines)
	}
	c := &cluster.Cluster{ZAB: x.Protocol == "zab", Servers: x.Servers, Seed: x.Seed, Classroom: x.Classroom,
		Length: time.Duration(x.Seconds) * time.Second, Work: make([][]cluster.Line, len(x.Work))}
	for i, lines := range x.Work {
		for _, text := range lines {
			l, err := cluster.ParseLine(text)
			if err != nil {
				return nil, err
			}
			if l.Server.Number() > x.Servers {
				return nil, fmt.Errorf("there is no server %s to connect to", l.Server)
			}
			c.Work[i] = append(c.Work[i], l)
		}
	}
	var err error
	if c.Schedule, err = scheduletext.ParseStored(x.Schedule, nil, true, checkFaults); err != nil {
		return nil, err
	}
	return c, turnOn(c, x.Switches)
}

// checkFaults returns an error if a schedule has a line that the page cannot play.
func checkFaults(schedule nemesis.Schedule) error {
	if classify.HasCalls(schedule) {
		return errors.New(`the page's faults cannot have "call" or "end", since each client lists its operations`)
	}
	if slices.ContainsFunc(schedule, func(e nemesis.Entry) bool { return classify.ForcedMembers(e.Do) != "" }) {
		return errors.New("the page cannot restart a server with another member list; the command can")
	}
	return nil
}
