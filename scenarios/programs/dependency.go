package programs

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// Dependency is a program that the servers use, such as their database. Host and Program are required.
// [EtcdDependency], [RedisDependency] and [KubernetesDependency] return built-in ones.
//
// The servers start once all dependencies are ready. A dependency is no server: it does not count in Sizes or {peers},
// gets no requests of the clients, and is neither upgraded nor hit by "crash all". Schedules and reports call the
// instances of all dependencies d1, d2 and so on. Their links fail like those between servers: they are part of
// "isolate n1", "cut n1 -> all", and the "rest" of a split.
type Dependency struct {
	// Host is the name under which the servers reach it, such as "db". Several instances share that name, and are also
	// called db-1, db-2 and so on.
	Host string
	// Program runs on each instance. Its placeholders, such as {name} and {peers}, refer to these instances. Of its
	// Log, only Exits, Show and Marks may be set. Reports on a [Lease] quote the last lines that Show matches before
	// each change of the holder.
	Program Program
	// Instances is 1 by default.
	Instances int
	// Ready is a regular expression for the line that an instance logs once it serves. By default it is ready once it
	// listens on a port.
	Ready string
	// Within bounds the time until then, and is 1 s by default. Clients and faults begin after it.
	Within time.Duration
	// Faults adds faults of the instances to the default scenarios, in which otherwise only their links fail:
	// nemesis.TakesSpeed adds pauses, TakesProcesses crashes, and TakesUnsynced with it power losses.
	Faults nemesis.Takes
	// ServerEnv and ServerFiles are defaults for Env and Files of the servers, such as an address and credentials.
	ServerEnv   []string
	ServerFiles map[string]string

	// module, if not nil, holds the files of the module in which Program is built.
	module map[string]string
	// unfit lists the faults in which a stand-in would lose data that the real program keeps.
	unfit nemesis.Takes
	// standsInFor names the real program of a stand-in, which logs "unsupported ..." for each request that it refuses.
	standsInFor string
}

// dependency is a checked Dependency.
type dependency struct {
	Dependency
	program *compiled
	nodes   []sim.NodeID
	ready   *regexp.Regexp
}

// dependencies lists those of a cluster.
type dependencies []*dependency

var hostName = regexp.MustCompile(`^[a-z][a-z0-9-]*(\.[a-z0-9-]+)*$`)

// checkDependencies checks the given dependencies, and numbers their instances.
func checkDependencies(given []Dependency, sample scope) (dependencies, error) {
	var all dependencies
	taken := []string{"localhost"}
	instances := 0
	for i, g := range given {
		d, err := g.check(instances, sample)
		if err != nil {
			return nil, fmt.Errorf("in Dependencies[%d]: %w", i, err)
		}
		names := []string{d.Host}
		for _, id := range d.nodes {
			names = append(names, d.nameOf(id))
		}
		if slices.ContainsFunc(names, func(name string) bool { return slices.Contains(taken, name) }) {
			return nil, fmt.Errorf("in Dependencies[%d]: the Host %q is taken", i, d.Host)
		}
		taken = append(taken, names...)
		instances += len(d.nodes)
		all = append(all, d)
	}
	return all, nil
}

// defaultDependencyWithin is the default of Dependency.Within.
const defaultDependencyWithin = time.Second

// check returns d in checked form. before is the number of instances of the dependencies before it.
func (d Dependency) check(before int, sample scope) (_ *dependency, err error) {
	const possible = nemesis.TakesSpeed | nemesis.TakesProcesses | nemesis.TakesUnsynced
	d.Instances = cmp.Or(d.Instances, 1)
	d.Within = cmp.Or(d.Within, defaultDependencyWithin)
	_, isNode := sim.ParseNodeID(d.Host)
	switch log := d.Program.Log; {
	case isNode || !hostName.MatchString(d.Host):
		return nil, fmt.Errorf(`want a Host such as "db", not %q`, d.Host)
	case d.Instances < 0 || d.Instances > sim.MaxDependencies-before:
		return nil, fmt.Errorf("want from 1 to %d Instances in all dependencies", sim.MaxDependencies)
	case d.Within < time.Second || d.Within > maxWithin:
		return nil, fmt.Errorf("want Within from 1s to %v", maxWithin)
	case d.Faults&^possible != 0 || d.Faults&^nemesis.TakesSpeed == nemesis.TakesUnsynced:
		return nil, fmt.Errorf("want speed, processes, or processes with unsynced in Faults, not %v", d.Faults)
	case d.Faults&d.unfit != 0:
		return nil, fmt.Errorf("want no %v in Faults, since this stand-in would lose all its data", d.unfit)
	case log.Leads+log.Applied+log.Members != "":
		return nil, errors.New("want only Exits, Show and Marks in Log, since a dependency is not judged")
	}
	checked := &dependency{Dependency: d}
	for i := range d.Instances {
		checked.nodes = append(checked.nodes, sim.Dependency(before+i+1))
	}
	if checked.ready, err = compilePattern(d.Ready); err != nil {
		return nil, fmt.Errorf("in Ready: %w", err)
	}
	if d.module != nil {
		if d.Program.Dir, err = build.WriteModule(d.module); err != nil {
			return nil, err
		}
	}
	checked.program, err = compile(d.Program, sample)
	return checked, err
}

// nameOf returns the host name of one instance.
func (d *dependency) nameOf(id sim.NodeID) string {
	if len(d.nodes) == 1 {
		return d.Host
	}
	return fmt.Sprintf("%s-%d", d.Host, slices.Index(d.nodes, id)+1)
}

// of returns the dependency that runs on a node, or nil.
func (all dependencies) of(id sim.NodeID) *dependency {
	for _, d := range all {
		if slices.Contains(d.nodes, id) {
			return d
		}
	}
	return nil
}

// supply returns the program of a server with the variables and files that its dependencies provide.
func (all dependencies) supply(p Program) Program {
	var env []string
	files := map[string]string{}
	for _, d := range all {
		env = append(env, d.ServerEnv...)
		maps.Copy(files, d.ServerFiles)
	}
	maps.Copy(files, p.Files)
	p.Env = append(env, p.Env...)
	p.Files = files
	return p
}

// describe adds the dependencies to the system of their cluster.
func (all dependencies) describe(y *harness.System) {
	p := &y.Protocol
	for _, d := range all {
		y.Startup = max(y.Startup, d.Within)
		p.Deployment.Dependencies = append(p.Deployment.Dependencies,
			harness.Dependency{Nodes: d.nodes, Faults: d.Faults})
		for _, id := range d.nodes {
			p.Notation = append(p.Notation,
				harness.Notation{Pattern: `\b` + id.String() + `\b`, Meaning: "the dependency " + d.nameOf(id)})
		}
	}
}

// instances returns node.Run.Dependencies for a new run.
func (all dependencies) instances() (instances []node.Dependency) {
	for _, d := range all {
		for _, id := range d.nodes {
			instances = append(instances, node.Dependency{Name: d.nameOf(id), Ready: d.ready, Within: d.Within,
				StandsInFor: d.standsInFor})
		}
	}
	return instances
}
