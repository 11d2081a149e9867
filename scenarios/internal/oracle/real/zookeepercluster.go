package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
)

const (
	zooKeeperPort = 2181
	// loggerJar makes a server print its log, from which the recorder reads its state.
	loggerJar = "/usr/share/java/slf4j-simple.jar"
)

// zooKeeperCluster is the [store] of ZooKeeper.
type zooKeeperCluster struct {
	*cluster
	members zab.Ensemble
	// isDynamic is set if the script has a reconfig. Only then do reconfigEnabled and standaloneEnabled differ from
	// their defaults, as ZooKeeper's manual advises.
	isDynamic bool
}

// forming lets one ensemble start at a time. Many starting JVMs would delay the servers of the other takes.
var forming sync.Mutex

// form starts one server after the other. The member with the highest number comes first, and so wins the election, as
// it does if all start at the same instant.
func (z *zooKeeperCluster) form(servers []sim.NodeID) (release string, err error) {
	if z.members, err = z.script.Members(z.script.Setting("members")); err != nil {
		return "", err
	}
	z.isDynamic = reconfigCall.MatchString(z.script.Faults)
	servers = slices.DeleteFunc(servers, z.isUnused)
	if err := z.writeHosts(); err != nil {
		return "", err
	}

	forming.Lock()
	for _, n := range slices.Backward(servers) {
		if err == nil {
			err = z.restart([]sim.NodeID{n}, "")
		}
	}
	forming.Unlock()
	if err != nil {
		return "", err
	}
	if err := z.awaitFormed(servers); err != nil {
		return "", err
	}

	leader := zooKeeper{address: fmt.Sprintf("%s:%d", address(z.leader()), zooKeeperPort)}
	err = z.network.router.do(func() error {
		return await(z.ctx, "ZooKeeper's release", func() bool {
			release = leader.release()
			return release != ""
		})
	})
	return "ZooKeeper " + release, err
}

var reconfigCall = regexp.MustCompile(`call (reconfig|member-)`)

func slot(n sim.NodeID) zab.Slot { return zab.Slot(n.Number() - 1) }

func (z *zooKeeperCluster) isSpare(n sim.NodeID) bool {
	return !(z.members.Voters | z.members.Observers).Has(slot(n))
}

// isUnused reports whether n is a spare that no reconfig can add, and that has no zoo.cfg yet. It stands for a server
// that the operator has still to create, so it has no process until its first edited list.
func (z *zooKeeperCluster) isUnused(n sim.NodeID) bool {
	_, err := os.Stat(z.folder(n) + ".cfg")
	return err != nil && z.isSpare(n) && !z.isDynamic
}

// writeHosts writes the file that replaces DNS for the JVMs.
func (z *zooKeeperCluster) writeHosts() error {
	name, err := os.Hostname()
	if err != nil {
		return err
	}
	text := "127.0.0.1 localhost " + name + "\n"
	for n := range z.network.hosts {
		text += fmt.Sprintf("%s %v\n", address(n), n)
	}
	return os.WriteFile(filepath.Join(z.dir, "hosts"), []byte(text), 0o644)
}

// restart stops each server as it begins its election, until all have come that far. Otherwise the faster JVMs would
// elect a leader without the others, although the script starts them at one instant.
func (z *zooKeeperCluster) restart(servers []sim.NodeID, forced string) error {
	if forced == "" {
		servers = slices.DeleteFunc(servers, z.isUnused)
	}
	for _, n := range servers {
		if err := z.configure(n, forced); err != nil {
			return err
		}
		err := z.spawn(n, z.command(n), func(p *process, line string) {
			wasStarting := p.state == starting
			readZooKeeperLog(p, line)
			if wasStarting && p.state != starting && len(servers) > 1 {
				_ = p.Signal(syscall.SIGSTOP) // it may just have ended
			}
		})
		if err != nil {
			return err
		}
	}

	err := z.awaitState(running, servers...)
	for _, n := range servers {
		z.signal(n, syscall.SIGCONT)
	}
	return err
}

func readZooKeeperLog(p *process, line string) {
	switch {
	case strings.Contains(line, "changed: leading - broadcast"):
		p.state = leading
	case strings.Contains(line, "running in standalone mode"):
		p.isStandalone = true
	case p.isStandalone && strings.Contains(line, "Using checkIntervalMs"): // its last line before it serves
		p.state = leading
	case strings.Contains(line, " - broadcast"):
		p.state = following
	case strings.HasSuffix(line, " - LOOKING\n"):
		p.state = running
	case strings.Contains(line, "Exception: "), strings.HasPrefix(line, "Error"):
		p.complaint = strings.TrimSpace(line)
	}
}

func (z *zooKeeperCluster) command(n sim.NodeID) []string {
	const logger, quorum = "-Dorg.slf4j.simpleLogger.", "org.apache.zookeeper.server.quorum."
	return []string{"java", "-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
		"-Djdk.net.hosts.file=hosts", "-Dzookeeper.jmx.log4j.disable=true",
		logger + "defaultLogLevel=error", logger + "log." + quorum + "QuorumPeer=info",
		logger + "log." + quorum + "QuorumPeerMain=warn",
		logger + "log.org.apache.zookeeper.server.ContainerManager=info",
		"-cp", loggerJar + ":" + cmp.Or(os.Getenv(classPath), debianJar),
		quorum + "QuorumPeerMain", z.folder(n) + ".cfg"}
}

// ensembleConfig is the beginning of a zoo.cfg. A killed process loses no writes, so the servers need not sync.
const ensembleConfig = `dataDir=%s
tickTime=%d
initLimit=%s
syncLimit=%s
reconfigEnabled=%t
standaloneEnabled=%t
skipACL=yes
forceSync=no
preAllocSize=64
admin.enableServer=false
`

// configure writes the zoo.cfg of a server at its first start, and for a forced list. That file survives a wipe.
func (z *zooKeeperCluster) configure(n sim.NodeID, forced string) error {
	dir := z.folder(n)
	err := errors.Join(os.MkdirAll(dir, 0o755),
		os.WriteFile(filepath.Join(dir, "myid"), []byte(strconv.Itoa(n.Number())), 0o644))
	if err != nil {
		return err
	}

	members := z.members
	switch _, err := os.Stat(dir + ".cfg"); {
	case forced != "":
		if members, err = z.script.Members(forced); err != nil {
			return err
		}
	case err == nil:
		return nil
	case z.isSpare(n): // a server must be in its own list, but a spare must not count its own vote
		members.Observers = members.Observers.With(slot(n))
	}

	s := z.script
	text := fmt.Sprintf(ensembleConfig, dir, s.Duration("tick").Milliseconds(), s.Setting("init-limit"),
		s.Setting("sync-limit"), z.isDynamic, !z.isDynamic)
	return os.WriteFile(dir+".cfg", []byte(text+z.memberLines(members)), 0o644)
}

func (z *zooKeeperCluster) memberLines(e zab.Ensemble) (text string) {
	for _, n := range z.script.ServerIDs() {
		if (e.Voters | e.Observers).Has(slot(n)) {
			text += serverLine(zkapi.Member{Server: n, Observer: e.Observers.Has(slot(n))}) + "\n"
		}
	}

	for i, g := range e.Groups {
		var numbers []string
		for _, n := range z.script.ServerIDs() {
			if g.Members.Has(slot(n)) {
				numbers = append(numbers, strconv.Itoa(n.Number()))
				text += fmt.Sprintf("weight.%d=%d\n", n.Number(), g.Weights[slot(n)])
			}
		}
		text += fmt.Sprintf("group.%d=%s\n", i+1, strings.Join(numbers, ":"))
	}
	return text
}

// serverLine returns a member as in zoo.cfg and in a reconfig.
func serverLine(m zkapi.Member) string {
	role := "participant"
	if m.Observer {
		role = "observer"
	}
	return fmt.Sprintf("server.%d=%v:2888:3888:%s;%d", m.Server.Number(), m.Server, role, zooKeeperPort)
}
