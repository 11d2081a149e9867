//go:build unix

package farm

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"schism/cmd/farm/internal/queue"
	"schism/cmd/farm/internal/worker"
)

func (s site) leafNode() string {
	hub := freeAddress()
	s.write("hub.conf", fmt.Sprintf("listen: %q, leafnodes {listen: %q}", freeAddress(), hub))
	s.start("nats-server hub.conf")
	return s.natsServer(`server_name: edge, leafnodes {remotes: [{url: "nats://` + hub + `"}]}`)
}

// cluster starts a cluster of n servers, and returns them with their URL.
func (s site) cluster(n int) (servers []*process, url string) {
	var routes, clients []string
	for range n {
		routes = append(routes, freeAddress())
		clients = append(clients, freeAddress())
	}
	for _, i := range rand.Perm(n) {
		name := fmt.Sprint("n", i)
		s.write(name+".conf", fmt.Sprintf(`server_name: %s, listen: %q, jetstream {store_dir: %[1]s}
			cluster {name: test, listen: %[3]q, routes: ["nats://%s"]}`,
			name, clients[i], routes[i], strings.Join(routes, `", "nats://`)))
		servers = append(servers, s.start("nats-server", name+".conf"))
	}
	return servers, strings.Join(clients, ",")
}

func TestServeFitsItsServers(t *testing.T) {
	t.Parallel()
	clusterOfTwo := func(s site) string {
		_, url := s.cluster(2)
		return url
	}
	boundedAccount := func(s site) string {
		return s.natsServer(`accounts {A {jetstream {max_bytes_required: true}, users: [{user: a}]}}, no_auth_user: a`)
	}
	for _, tt := range []struct {
		name  string
		start func(site) string
		flags string
		code  int
		want  string
	}{
		{"a leaf node", site.leafNode, "", 0, "no violation in 2 runs"},
		{"a cluster of two", clusterOfTwo, "", 0, "trying 2"},
		{"too many replicas", site.leafNode, "--replicas 3", 2, "leave out --replicas"},
		{"an account that needs bounds", boundedAccount, "", 2, "without max_bytes_required"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, "planted")
			url := tt.start(s)
			s.start("work --slots 1 --url", url)
			// With this patience, a serve that retries a lasting error is killed before it gives up.
			s.start("serve correct --seeds 1-2 --patience 1h --url", url, tt.flags).exits(tt.code, tt.want)
		})
	}
}

func TestCompleteHuntOfAnotherBuildIsPrintedButDoesNotPass(t *testing.T) {
	t.Parallel()
	s := newSite(t, "planted")
	url := s.natsServer("")
	s.start("work --slots 1 --url", url)
	serve := s.start("serve correct --seeds 1-2 --url", url).exits(0)

	conn := s.connect(url)
	l := must(conn.Load(t.Context()))
	l.Build = "earlier"
	must(0, conn.Save(t.Context(), l))
	s.start(serve.args).exits(2, "no violation in 2 runs", "has the build earlier")
}

func TestWorkerFollowsAnotherAckWait(t *testing.T) {
	t.Parallel()
	s := newSite(t, "planted")
	conn := s.connect(s.natsServer(""))
	must(0, conn.Create(t.Context(), 0, time.Minute))

	var heartbeats atomic.Int32
	must(0, conn.HandleHeartbeats(func(h queue.Heartbeat) queue.Terms {
		if heartbeats.Add(1) == 1 {
			return queue.Terms{Build: h.Build, AckWait: time.Millisecond}
		}
		return queue.Terms{Build: h.Build, AckWait: time.Hour}
	}))
	ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer cancel()
	_ = worker.Run(ctx, conn, "w", "build", nil)

	// The last one announces that the worker leaves.
	if n := heartbeats.Load(); n > 3 {
		t.Errorf("%d heartbeats, although the second reply allows an hour", n)
	}
}
