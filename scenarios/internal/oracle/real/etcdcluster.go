package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"schism/raft/kvapi"
	"schism/sim"
)

const (
	etcdPort = 2379
	// healthInterval is the time for which etcd's members must be connected before it changes its membership.
	healthInterval = 5 * time.Second
)

// etcdCluster is the [store] of etcd. A spare has no process until member-add has added it, since etcd does not start
// outside a cluster.
type etcdCluster struct {
	*cluster
	program  etcdProgram
	founders []sim.NodeID
	// ids maps the members in the latest answer about the membership to their IDs. It is replaced under cluster.mu.
	ids map[sim.NodeID]uint64
}

func peerURL(n sim.NodeID) string { return "http://" + address(n) + ":2380" }

// form hands the leadership to the member with the highest number, so that a name has the same role in each take.
func (e *etcdCluster) form(servers []sim.NodeID) (release string, err error) {
	first, err := e.script.Members(e.script.Setting("members"))
	if err != nil {
		return "", err
	}
	for _, n := range e.script.ServerIDs() {
		if first.Voters.Has(slot(n)) {
			e.founders = append(e.founders, n)
		}
	}

	servers = slices.DeleteFunc(servers, func(n sim.NodeID) bool { return !first.Voters.Has(slot(n)) })
	for _, n := range servers {
		if err := e.start(n, false); err != nil {
			return "", err
		}
	}
	if err := e.awaitFormed(servers); err != nil {
		return "", err
	}

	c := e.newClient(sim.Client(1))
	last := slices.Max(servers)
	err = await(e.ctx, last.String()+" to lead", func() bool {
		_, _, err := c.call(order{operation: "member-list", server: last})
		if err == nil && e.leader() != last {
			_, _, err = c.call(order{operation: "move-leader node " + last.String(), server: e.leader()})
		}
		return err == nil && e.leader() == last
	})
	e.sleep(healthInterval + time.Second)
	return e.program.release, err
}

// restart starts the servers with data first. The others ask them about the cluster.
func (e *etcdCluster) restart(servers []sim.NodeID, forced string) error {
	var full, empty []sim.NodeID
	for _, n := range servers {
		_, isMember := e.members()[n]
		if _, err := os.Stat(e.folder(n)); err == nil {
			full = append(full, n)
		} else if isMember {
			empty = append(empty, n)
		}
	}

	for _, group := range [][]sim.NodeID{full, empty} {
		for _, n := range group {
			if err := e.start(n, forced != ""); err != nil {
				return err
			}
		}
		if err := e.awaitState(running, group...); err != nil {
			return err
		}
	}
	return nil
}

// start gives a first member its first flags, also after a wipe. A new member gets those that member-add prints.
func (e *etcdCluster) start(n sim.NodeID, isForced bool) error {
	members := e.founders
	clusterState := "new"
	e.mu.Lock()
	if e.isNew[n] {
		members = slices.Sorted(maps.Keys(e.ids))
		clusterState = "existing"
	}
	e.mu.Unlock()

	peers := each(members, func(m sim.NodeID) string { return m.String() + "=" + peerURL(m) })
	clientURL := fmt.Sprintf("http://%s:%d", address(n), etcdPort)
	config, err := json.Marshal(map[string]any{
		"name":                        n.String(),
		"data-dir":                    e.folder(n),
		"listen-client-urls":          clientURL,
		"advertise-client-urls":       clientURL,
		"listen-peer-urls":            peerURL(n),
		"initial-advertise-peer-urls": peerURL(n),
		"initial-cluster":             strings.Join(peers, ","),
		"initial-cluster-state":       clusterState,
		"force-new-cluster":           isForced,
		"election-timeout":            e.script.Duration("election-timeout").Milliseconds(),
		"heartbeat-interval":          e.script.Duration("heartbeat").Milliseconds(),
		"unsafe-no-fsync":             true,  // a killed process loses no writes
		"logger":                      "zap", // the default since 3.5
		"log-outputs":                 []string{"stderr"},
	})
	if err != nil {
		return err
	}

	file := e.folder(n) + ".json"
	if err := os.WriteFile(file, config, 0o644); err != nil {
		return err
	}
	return e.spawn(n, []string{e.program.path, "--config-file", file}, readEtcdLog)
}

var etcdComplaint = regexp.MustCompile(
	`^panic: .*|^etcd-member: .*|the member has been permanently removed|member \w+ has already been bootstrapped`)

func readEtcdLog(p *process, line string) {
	switch {
	case strings.Contains(line, "became leader at term"):
		p.state = leading
	case strings.Contains(line, "became follower at term") && p.state == leading,
		strings.Contains(line, " lost leader "):
		p.state = running
	case strings.Contains(line, " elected leader "), strings.Contains(line, " changed leader "):
		p.state = max(p.state, following)
	case strings.Contains(line, "serving peer traffic"):
		p.state = max(p.state, running)
	case p.complaint == "":
		p.complaint = etcdComplaint.FindString(line)
	}
}

func (e *etcdCluster) members() map[sim.NodeID]uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.ids
}

// noteMembers keeps the IDs in an answer, and returns its members.
func (e *etcdCluster) noteMembers(list []*pb.Member) (members []kvapi.Member) {
	ids := map[sim.NodeID]uint64{}
	for _, n := range e.script.ServerIDs() {
		for _, m := range list {
			if slices.Contains(m.PeerURLs, peerURL(n)) {
				ids[n] = m.ID
				members = append(members, kvapi.Member{Node: n, Learner: m.IsLearner})
			}
		}
	}

	e.mu.Lock()
	defer e.mu.Unlock()
	e.ids = ids
	return members
}

// join starts a server that has just been added, unless the script keeps it down.
func (e *etcdCluster) join(n sim.NodeID) {
	e.mu.Lock()
	e.isNew[n] = true
	isDown := e.down[n]
	e.mu.Unlock()
	if isDown || e.isUp(n) {
		return
	}
	if err := e.start(n, false); err != nil {
		e.abort(err)
	}
}
