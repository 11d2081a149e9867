// Command real compares schism's services with a real etcd and a real ZooKeeper, which it starts on the loopback
// interface in a temporary folder, and ends again. Run it in its own folder, or by make oracle:
//
//	go run . [-lists 2000] [-steps 50] [-record] [etcd] [zookeeper]
//
// The exit code is 0 if all answers agree, 1 if some differ, and 2 if a server cannot be started or asked.
//
// The subcommand record, which is make record, plays scripts of faults to real clusters in network namespaces, and
// writes their recordings. The tests of package oracle compare the models with those.
//
//	go run -tags recorder . record [-scripts FILE] [-parallel 4] [-missing] [-etcd PROGRAM] [-v] [NAME or PATTERN]...
//	go run -tags recorder . record [-etcd PROGRAM] [-v] -run "ARGUMENTS of schism run"
//
// The tag leaves etcd's server out of the build. With -run, the recorder writes no file, but prints both real runs and
// their differences from the model.
//
// Each script is played twice, with our own clients. The servers have no route outside, and a partition drops packets.
// The recorder's etcd keeps its flags after wipe, and joins as a new member after replace. Its ZooKeeper has
// reconfigEnabled=true, standaloneEnabled=false and running spares only if the script calls a reconfig.
//
// To use another installation of ZooKeeper, set ZOOKEEPER_CLASSPATH. The flag -record stores the real servers' answers,
// so that a plain go test can check the models without starting the servers.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/internal/oracle"
)

var (
	lists  = flag.Int("lists", 2000, "the number of random lists for each server")
	steps  = flag.Int("steps", 50, "the number of operations in a list")
	record = flag.Bool("record", false, "write the answers of the real servers to ../testdata")
	quorum = flag.Bool("quorum", true, "compare three members with and without a quorum, too")
)

// comparisons has the function for each server. It keeps the data of servers in dir.
var comparisons = map[string]func(ctx context.Context, dir string) error{
	"etcd": compareEtcd, "zookeeper": compareZooKeeper,
}

func main() {
	flag.Parse()
	names := flag.Args()
	if len(names) == 0 {
		names = []string{"etcd", "zookeeper"}
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	if names[0] == "record" {
		exit(names[0], recordScripts(ctx, names[1:]))
	}
	code := 0
	for _, name := range names {
		err := compare(ctx, name)
		if _, differs := errors.AsType[*oracle.Difference](err); differs {
			fmt.Printf("%s DIFFERS\n%v\n", name, err)
			code = max(code, 1)
		} else if err != nil {
			fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
			code = 2
		}
	}
	stop()
	os.Exit(code)
}

// exit ends the process with the result of a subcommand.
func exit(subcommand string, err error) {
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", subcommand, err)
		os.Exit(2)
	}
	os.Exit(0)
}

// compare runs the comparison with the given name in a temporary folder.
func compare(ctx context.Context, name string) error {
	switch {
	case comparisons[name] == nil:
		return errors.New("no such server; there are etcd and zookeeper")
	case *lists < 1 || *steps < 1 || *steps > 10_000:
		return errors.New("-lists must be positive, and -steps from 1 to 10000")
	case ctx.Err() != nil:
		return context.Cause(ctx)
	}
	dir, err := os.MkdirTemp("", "schism-oracle-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	return comparisons[name](ctx, dir)
}

// compareLists plays the script of a service and random lists to its single server, workers at once.
func compareLists(ctx context.Context, s oracle.Service, workers int) error {
	script, err := os.ReadFile(recording(s.Name))
	if err != nil {
		return err
	}
	ours, err := oracle.Answered(string(script), s.Simulated)
	if err != nil {
		return err
	}
	theirs, err := oracle.Answered(string(script), func(l oracle.List) (oracle.Transcript, error) {
		expected, _ := s.Simulated(l) // it has just succeeded
		return s.Real(l, expected.Answers)
	})
	if err != nil {
		return err
	}
	if err := agree(s.Name, ours, theirs); err != nil {
		return err
	}
	agreed, err := s.Hunt(ctx, oracle.Sample{Lists: *lists, Steps: *steps, Workers: workers})
	if err == nil {
		fmt.Printf("%s: the script and %d random lists agree, %d answers; the specification accepts all\n", s.Name,
			*lists, agreed)
	}
	return err
}

// compareTrios compares the tables of three simulated and three real members.
func compareTrios[M any](name string, table func(oracle.Trio[M]) (string, error),
	simulated, real oracle.Trio[M]) error {
	ours, err := table(simulated)
	if err != nil {
		return err
	}
	theirs, err := table(real)
	if err != nil {
		return err
	}
	if err := agree(name+"-quorum", ours, theirs); err != nil {
		return err
	}
	fmt.Printf("%s: three members agree\n\n%s\n", name, theirs)
	return nil
}

// agree returns a difference unless both texts are equal. With -record it saves that of the real servers.
func agree(name, ours, theirs string) error {
	if *record {
		if err := os.WriteFile(recording(name), []byte(theirs), 0o644); err != nil {
			return err
		}
	}
	if diff := cmp.Diff(ours, theirs); diff != "" {
		return &oracle.Difference{Why: "-schism +real:\n" + diff}
	}
	return nil
}

// recording returns the file with the answers of the real servers.
func recording(name string) string { return filepath.Join("..", "testdata", name+".txt") }
