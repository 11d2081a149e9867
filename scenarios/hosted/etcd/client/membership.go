package main

import (
	"context"
	"log"
	"net"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"schism/scenarios/programs/simclient"
)

// The time for one attempt at a step of a replacement, and the pause before the next.
const attemptTimeout, attemptPause = time.Second, 200 * time.Millisecond

// change is a request that changes the membership. current is the entry of the member to replace, or nil.
type change func(ctx context.Context, m *clientv3.Client, current *pb.Member)

// replace follows etcd's guide to runtime reconfiguration: it removes a member, adds it as a learner, starts it with an
// empty disk, and promotes it.
func (c *client) replace(name string, servers []string) {
	peers := slices.DeleteFunc(slices.Clone(servers), func(s string) bool { return s == name })
	if len(peers) == 0 {
		return // the only member cannot be removed
	}
	// A step ends once every peer lists its result. Otherwise the new process could get the removed member's ID from a
	// peer that is behind.
	step := func(result string, done func(*pb.Member) bool, request change) {
		for _, peer := range peers {
			for !c.attempt(peer, name, done, request) {
				time.Sleep(attemptPause)
			}
		}
		log.Printf("member %s is %s", name, result)
	}
	step("removed", func(m *pb.Member) bool { return m == nil },
		func(ctx context.Context, m *clientv3.Client, old *pb.Member) { m.MemberRemove(ctx, old.ID) })
	step("added as a learner", (*pb.Member).GetIsLearner,
		func(ctx context.Context, m *clientv3.Client, _ *pb.Member) { m.MemberAddAsLearner(ctx, peerURLs(name)) })
	simclient.Replace(name)
	step("promoted", func(m *pb.Member) bool { return m != nil && !m.IsLearner },
		func(ctx context.Context, m *clientv3.Client, learner *pb.Member) {
			m.MemberPromote(ctx, learner.GetID())
		})
}

// attempt reports whether a step is done according to peer, and makes its request if not. Errors of the request do not
// matter, since the next attempt reads the membership again.
func (c *client) attempt(peer, name string, done func(*pb.Member) bool, request change) bool {
	ctx, cancel := context.WithTimeout(context.Background(), attemptTimeout)
	defer cancel()
	m, err := c.connect(ctx, peer)
	if err != nil {
		return false
	}
	current, err := findMember(ctx, m, name)
	if err != nil || done(current) {
		return err == nil
	}
	request(ctx, m, current)
	return false
}

// findMember returns the member on a host, or nil. It compares addresses, since a member has no name until it starts.
func findMember(ctx context.Context, m *clientv3.Client, host string) (*pb.Member, error) {
	list, err := m.MemberList(ctx)
	if err != nil {
		return nil, err
	}
	for _, member := range list.Members {
		if slices.Equal(member.PeerURLs, peerURLs(host)) {
			return member, nil
		}
	}
	return nil, nil
}

// peerURLs returns the addresses of a member, or nil if the run has no such host.
func peerURLs(host string) []string {
	ips, _ := net.LookupHost(host)
	return each(ips, func(ip string) string { return "http://" + ip + ":2380" })
}
