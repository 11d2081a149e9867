package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"schism/scenarios/internal/oracle"
)

// debianJar is the server of Debian's package, whose manifest names its libraries. The variable classPath names the
// jars of another one.
const debianJar, classPath = "/usr/share/java/zookeeper.jar", "ZOOKEEPER_CLASSPATH"

// findZooKeeper returns an error if Java or the server is missing.
func findZooKeeper() error {
	if _, err := exec.LookPath("java"); err != nil {
		return errors.New("there is no java on the PATH; on Debian, apt install zookeeper brings it")
	}
	if _, err := os.Stat(debianJar); err != nil && os.Getenv(classPath) == "" {
		return fmt.Errorf("there is no %s; apt install zookeeper, or set %s to its jars", debianJar, classPath)
	}
	return nil
}

func compareZooKeeper(ctx context.Context, dir string) error {
	if err := findZooKeeper(); err != nil {
		return err
	}
	servers, err := startZooKeepers(ctx, dir, 1, "extendedTypesEnabled=true")
	if err != nil {
		return err
	}
	fmt.Println("zookeeper: release", servers[0].release())
	err = compareLists(ctx, oracle.ZooKeeper(servers[0].dialer(singlePatience)), 1)
	if servers.stop(); err != nil || !*quorum {
		return err
	}
	return compareZooKeeperTrio(ctx, dir)
}

func compareZooKeeperTrio(ctx context.Context, dir string) error {
	servers, err := startZooKeepers(ctx, dir, 3, "reconfigEnabled=true\nskipACL=yes")
	if err != nil {
		return err
	}
	defer servers.stop()
	first := slices.IndexFunc(servers, (*zooKeeper).leads)
	if first < 0 {
		return errors.New("three members have lost their leader")
	}
	leader, follower, other := servers[first], servers[(first+1)%3], servers[(first+2)%3]
	real := oracle.Trio[oracle.ZooKeeperServer]{
		Leader:   func() oracle.ZooKeeperServer { return leader.dialer(trioPatience) },
		Follower: func() oracle.ZooKeeperServer { return follower.dialer(singlePatience) },
		Isolate: func() { // a process that ends would close its connections, which the leader notices at once
			err = errors.Join(follower.process.Signal(syscall.SIGSTOP), other.process.Signal(syscall.SIGSTOP))
		},
		AwaitStepDown: func() {
			err = errors.Join(err, await(ctx, "the leader to step down", func() bool { return !leader.leads() }))
		},
	}
	differs := compareTrios("zookeeper", oracle.ZooKeeperTable, oracle.SimulatedZooKeeperTrio(), real)
	return cmp.Or(err, differs)
}

// zooKeeper is a server in a process of its own. ended is done once that has ended, with its output as the cause.
type zooKeeper struct {
	address string
	process *os.Process
	ended   context.Context
}

// zooKeepers are the members of an ensemble.
type zooKeepers []*zooKeeper

// startZooKeepers starts an ensemble of n members with further settings, and waits until all of them serve.
func startZooKeepers(ctx context.Context, dir string, n int, settings string) (all zooKeepers, err error) {
	defer func() {
		if err != nil {
			all.stop()
		}
	}()
	ports, err := freePorts(3 * n)
	if err != nil {
		return nil, err
	}
	for i := 0; i < n && n > 1; i++ {
		settings += fmt.Sprintf("\nserver.%d=%s:%d;%s", i+1, loopback(ports[n+i]), ports[2*n+i], loopback(ports[i]))
	}
	for i := range n {
		z, err := startZooKeeper(dir, i+1, ports[i], settings)
		if err != nil {
			return all, err
		}
		all = append(all, z)
	}
	for _, z := range all {
		err := await(ctx, "ZooKeeper", func() bool { return z.ended.Err() != nil || z.status("Mode") != "" })
		if err := cmp.Or(err, context.Cause(z.ended)); err != nil {
			return all, err
		}
	}
	return all, nil
}

// zooKeeperConfig is the configuration of a server, with its folder, port, tick, longest session and other settings.
const zooKeeperConfig = `dataDir=%s
clientPortAddress=127.0.0.1
clientPort=%d
tickTime=%d
maxSessionTimeout=%d
initLimit=10
syncLimit=5
forceSync=no
preAllocSize=1024
admin.enableServer=false
%s
`

// startZooKeeper starts the member with the number id.
func startZooKeeper(dir string, id, port int, settings string) (*zooKeeper, error) {
	dir, err := os.MkdirTemp(dir, "zookeeper")
	if err != nil {
		return nil, err
	}
	config, tick := filepath.Join(dir, "zoo.cfg"), oracle.ZooKeeperTick.Milliseconds()
	if err := errors.Join(
		os.WriteFile(config, fmt.Appendf(nil, zooKeeperConfig, dir, port, tick, 100*tick, settings), 0o644),
		os.WriteFile(filepath.Join(dir, "myid"), []byte(strconv.Itoa(id)), 0o644),
	); err != nil {
		return nil, err
	}
	java := exec.Command("java", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
		"-Dznode.container.checkIntervalMs=2000000000", "-cp", cmp.Or(os.Getenv(classPath), debianJar),
		"org.apache.zookeeper.server.quorum.QuorumPeerMain", config)
	var output bytes.Buffer
	java.Stdout, java.Stderr = &output, &output
	if err := java.Start(); err != nil {
		return nil, err
	}
	ended, end := context.WithCancelCause(context.Background())
	go func() {
		err := java.Wait()
		end(fmt.Errorf("the server has ended (%v): %.2000s", err, &output))
	}()
	return &zooKeeper{loopback(port), java.Process, ended}, nil
}

// stop ends all members.
func (all zooKeepers) stop() {
	for _, z := range all {
		_ = z.process.Kill() // it may have ended already
		<-z.ended.Done()
	}
}

// status returns a field of the server's answer to the command srvr, "" if it does not serve.
func (z *zooKeeper) status(field string) string {
	conn, err := net.Dial("tcp", z.address)
	if err != nil {
		return ""
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(5 * time.Second))
	io.WriteString(conn, "srvr")
	text, _ := io.ReadAll(conn) // after an error, the field is missing
	_, rest, _ := strings.Cut(string(text), field+": ")
	value, _, _ := strings.Cut(rest, "\n")
	return value
}

// release returns a number such as "3.8.0", or "" if z does not serve.
func (z *zooKeeper) release() string {
	number, _, _ := strings.Cut(z.status("Zookeeper version"), "-")
	return number
}

// leads reports whether z takes itself for the leader.
func (z *zooKeeper) leads() bool { return z.status("Mode") == "leader" }
