//go:build !recorder

package main

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/version"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"schism/scenarios/internal/oracle"
)

// etcdWorkers is the number of lists at once. Each has a new server, and mostly waits: for its election, and for
// watches that catch up.
const etcdWorkers = 24

func compareEtcd(ctx context.Context, dir string) error {
	fmt.Println("etcd: release", version.Version)
	wal.SegmentSizeBytes = 1 << 20 // each server would reserve 128 MB
	err := compareLists(ctx, oracle.Etcd(func() (oracle.EtcdMember, error) {
		s, err := startEtcd(dir, []int{0}, 0)
		if err != nil {
			return nil, err
		}
		if err := await(ctx, "etcd", s.ready); err != nil {
			s.stop()
			return nil, err
		}
		return s.connect(singlePatience, s.stop), nil
	}), etcdWorkers)
	if err != nil || !*quorum {
		return err
	}
	return compareEtcdTrio(ctx, dir)
}

func compareEtcdTrio(ctx context.Context, dir string) error {
	ports, err := freePorts(3)
	if err != nil {
		return err
	}
	var servers []*etcdServer
	for i := range ports {
		s, err := startEtcd(dir, ports, i)
		if err != nil {
			return err
		}
		defer s.stop()
		servers = append(servers, s)
	}
	first := -1
	if err := await(ctx, "a leader", func() bool {
		first = slices.IndexFunc(servers, (*etcdServer).leads)
		return first >= 0 && servers[0].ready() && servers[1].ready() && servers[2].ready()
	}); err != nil {
		return err
	}
	leader, follower, other := servers[first], servers[(first+1)%3], servers[(first+2)%3]
	differs := compareTrios("etcd", oracle.EtcdTable, oracle.SimulatedEtcdTrio(), oracle.Trio[oracle.EtcdMember]{
		Leader:        func() oracle.EtcdMember { return leader.connect(trioPatience, func() {}) },
		Follower:      func() oracle.EtcdMember { return follower.connect(singlePatience, func() {}) },
		Isolate:       func() { follower.stop(); other.stop() },
		AwaitStepDown: func() { err = await(ctx, "the leader to step down", func() bool { return !leader.leads() }) },
	})
	if err != nil {
		return err
	}
	return differs
}

// etcdServer is a member of etcd in this process. stop ends it, and removes its data.
type etcdServer struct {
	*embed.Etcd
	stop func()
}

// startEtcd starts the i-th of the members that have the given ports for their peers; 0 is any port.
func startEtcd(dir string, ports []int, i int) (*etcdServer, error) {
	c := embed.NewConfig()
	var err error
	if c.Dir, err = os.MkdirTemp(dir, "etcd"); err != nil {
		return nil, err
	}
	var members []string
	for k, port := range ports {
		members = append(members, fmt.Sprintf("n%d=http://%s", k+1, loopback(port)))
	}
	at := func(port int) []url.URL { return []url.URL{{Scheme: "http", Host: loopback(port)}} }
	c.Name, c.InitialCluster = fmt.Sprintf("n%d", i+1), strings.Join(members, ",")
	c.ListenPeerUrls, c.AdvertisePeerUrls = at(ports[i]), at(ports[i])
	c.ListenClientUrls, c.AdvertiseClientUrls = at(0), at(0)
	c.ZapLoggerBuilder, c.EnableGRPCGateway = embed.NewZapLoggerBuilder(zap.NewNop()), false
	c.UnsafeNoFsync, c.QuotaBackendBytes = true, oracle.EtcdQuota
	if len(ports) > 1 {
		c.ElectionMs = uint(oracle.EtcdTrioElection / time.Millisecond)
	}
	e, err := embed.StartEtcd(c)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start: %w", err), os.RemoveAll(c.Dir))
	}
	return &etcdServer{e, sync.OnceFunc(func() { e.Close(); os.RemoveAll(c.Dir) })}, nil
}

// ready reports whether s serves clients.
func (s *etcdServer) ready() bool {
	select {
	case <-s.Server.ReadyNotify():
		return true
	default:
		return false
	}
}

// leads reports whether s takes itself for the leader.
func (s *etcdServer) leads() bool { return s.Server.Leader() == s.Server.MemberID() }

// connect returns a client of s that waits for each answer for patience at most. Its Close calls atClose.
func (s *etcdServer) connect(patience time.Duration, atClose func()) *etcdClient {
	conn, err := grpc.NewClient("passthrough:///"+s.Clients[0].Addr().String(), grpc.WithNoProxy(),
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		panic("real: the options of gRPC are wrong: " + err.Error())
	}
	return &etcdClient{server: s, conn: conn, patience: patience, atClose: []func(){atClose}}
}

func (s *etcdServer) memberID() uint64 { return uint64(s.Server.MemberID()) }

func (s *etcdServer) revision() int64 { return s.Server.KV().Rev() }
