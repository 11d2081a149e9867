package programs

import (
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/sim"
)

func TestBadDependenciesAndLeases(t *testing.T) {
	for want, change := range map[string]func(*Cluster){
		`want a Host`:            func(c *Cluster) { c.Dependencies[0].Host = "n1" },
		`"etcd" is taken`:        func(c *Cluster) { c.Dependencies = append(c.Dependencies, EtcdDependency(1)) },
		`1 to 32 Instances`:      func(c *Cluster) { c.Dependencies[0].Instances = 33 },
		`in Faults, not wall`:    func(c *Cluster) { c.Dependencies[0].Faults = nemesis.TakesWall },
		`in Ready`:               func(c *Cluster) { c.Dependencies[0].Ready = "(" },
		`grants the Lease`:       func(c *Cluster) { c.Dependencies = nil },
		`Lease.Duration`:         func(c *Cluster) { c.Lease.Duration = 15 },
		`in Lease.Acts`:          func(c *Cluster) { c.Lease.Acts = "(" },
		`(?P<token>...)`:         func(c *Cluster) { c.Lease.Accepted = `wrote (\d+)` },
		`(?P<lock>...) in both`:  func(c *Cluster) { c.Lease.Holds = `has (?P<lock>.)` },
		`or in Lease.Done`:       func(c *Cluster) { c.Lease.Acts = "" },
		`Lease.Holds with`:       func(c *Cluster) { c.Lease.Holds = "" },
		`Lease.Done with`:        func(c *Cluster) { c.Lease.Due = `(?P<item>.)` },
		`Clients with Formation`: func(c *Cluster) { c.Formation = new(Formation) },
		`Upgrade with Rollback`:  func(c *Cluster) { c.Rollback = true },
		`no processes in Faults`: func(c *Cluster) {
			c.Dependencies[0] = KubernetesDependency()
			c.Dependencies[0].Faults = nemesis.TakesProcesses
		},
	} {
		c := Cluster{Server: Program{Package: "."}, Dependencies: []Dependency{EtcdDependency(3)},
			Lease: &Lease{Duration: time.Second, Holds: "holds", Acts: "acts"}}
		change(&c)
		if _, err := c.check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestPlaceholdersOfADependencyNameItsInstances(t *testing.T) {
	s := secondOfThree()
	all, err := checkDependencies([]Dependency{KubernetesDependency(), EtcdDependency(2)}, s)
	if err != nil {
		t.Fatal(err)
	}
	s.dependencies = all
	s.id = sim.Dependency(2)
	got, err := s.expand("{name} {number}/{size} {first:first} {peers:{name}={ip}}")
	if want := "etcd-1 1/2 first etcd-2=127.0.1.203"; got != want {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}
